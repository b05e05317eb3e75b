import { dirname, join, relative } from "node:path";
import * as ts from "typescript";

const CONSTRUCTS = join(__dirname, "..", "..", "constructs");

/** A page of the reference, and the modules of `constructs` whose exports it describes. */
interface Page {
  readonly name: string;
  readonly title: string;
  readonly about: string;
  readonly modules: RegExp;
}

const PAGES: readonly Page[] = [
  {
    name: "cluster",
    title: "A whole cluster",
    about: "A cluster as a stack, or in a stack of your own, and the functions that read its file.",
    modules: /^(cluster-stack|talos-cluster|talos\/cloud-provider|load|config\/(cluster|reader\/errors))$/,
  },
  {
    name: "parts",
    title: "Parts of a cluster",
    about: "Constructs that also work alone: networks, security groups, load balancers, names and servers.",
    modules: /^(openstack|dns)\//,
  },
  {
    name: "contracts",
    title: "Contracts between the parts",
    about: "Values that the parts of a cluster pass to each other. A network or an image of your own implements one.",
    modules: /^(contracts|config\/sections\/pool)$/,
  },
  {
    name: "review",
    title: "The review of a plan",
    about: "What an apply of a saved plan changes, and policies that refuse changes.",
    modules: /^review\//,
  },
];

/** An export, with the page that describes it. */
interface Entry {
  readonly name: string;
  readonly symbol: ts.Symbol;
  readonly page: string;
}

/** Pages of `docs/reference`, by file name: every export of `constructs/index.ts` that is not deprecated. */
export function renderApiReference(): ReadonlyMap<string, string> {
  const { options } = ts.parseJsonConfigFileContent(
    ts.readConfigFile(join(CONSTRUCTS, "..", "tsconfig.json"), (path) => ts.sys.readFile(path)).config,
    ts.sys,
    join(CONSTRUCTS, ".."),
  );
  const index = join(CONSTRUCTS, "index.ts");
  const program = ts.createProgram([index], options);
  const source = program.getSourceFile(index);
  if (source === undefined) throw new Error(`${index} cannot be read`);
  const entries = listEntries(source, program.getTypeChecker());
  const writer = new Writer(program.getTypeChecker(), entries);
  const rows = PAGES.map(({ name, title, about }) => [`[${title}](${name}.md)`, about]);
  return new Map([
    ["README.md", `${NOTE}\n\n# Reference\n\n${INTRODUCTION}\n\n${renderTable(["Page", "Describes"], rows)}`],
    ...PAGES.map(({ name, title, about }) => {
      const texts = entries.filter(({ page }) => page === name).map((entry) => writer.describe(entry));
      return [`${name}.md`, [`${NOTE}\n\n# ${title}\n\n${about}\n`, ...texts].join("\n")] as const;
    }),
  ]);
}

const NOTE = '<!-- Written by "npm run api" from the comments in constructs; do not edit. -->';

const INTRODUCTION = `The exports of the package for stacks of your own; [Compose](../compose.md) shows them in use. All properties are read-only. A token is
a value that only the apply knows: pass it on, and do not parse it. Other exports keep working, and their \`@deprecated\` comments name
the replacement. The types of [the cluster file](../cluster-file.md) are \`ClusterFile\` and one for each section, such as \`DnsSection\`.`;

/** The exports that are documented, in the order of the index. Those of whole modules and other packages are not. */
function listEntries(source: ts.SourceFile, checker: ts.TypeChecker): readonly Entry[] {
  return source.statements.filter(ts.isExportDeclaration).flatMap(({ exportClause, moduleSpecifier }) => {
    const from = moduleSpecifier !== undefined && ts.isStringLiteral(moduleSpecifier) ? moduleSpecifier.text : "";
    if (exportClause === undefined || !ts.isNamedExports(exportClause) || !from.startsWith("./")) return [];
    return exportClause.elements
      .filter((element) => ts.getJSDocDeprecatedTag(element) === undefined)
      .map(({ name }) => {
        const alias = checker.getSymbolAtLocation(name);
        if (alias === undefined) throw new Error(`${from} does not export ${name.text}`);
        return { name: name.text, symbol: checker.getAliasedSymbol(alias), page: findPage(from) };
      });
  });
}

/** The page that describes the exports of a module, as `constructs/index.ts` names it. */
export function findPage(module: string): string {
  const page = PAGES.find(({ modules }) => modules.test(module.replace("./", "")));
  if (page === undefined) throw new Error(`${module} is on no page of the reference: add it to tools/api/reference.ts`);
  return page.name;
}

/** A row of a table: name, type and meaning. */
type Row = readonly [name: string, type: string, meaning: string];

class Writer {
  private readonly pages: ReadonlyMap<string, string>;

  public constructor(
    private readonly checker: ts.TypeChecker,
    entries: readonly Entry[],
  ) {
    this.pages = new Map(entries.map(({ name, page }) => [name, page]));
  }

  /** The section of an export. */
  public describe({ name, symbol, page }: Entry): string {
    const [declaration] = symbol.declarations ?? [];
    const type = this.checker.getDeclaredTypeOfSymbol(symbol);
    const parts = [`## ${name}`, this.getComment(symbol)];
    let members: readonly ts.Symbol[] = [];
    if (declaration === undefined) throw new Error(`${name} has no declaration`);
    if (ts.isClassDeclaration(declaration)) {
      const callable = declaration.members.find(ts.isConstructorDeclaration);
      const parameters = callable === undefined ? "" : formatParameters(callable);
      if (parameters.startsWith("scope: "))
        parts.push(renderCode(`new ${name}(${parameters})`), formatThrows(callable));
      members = type.getProperties().filter(isOwn);
    } else if (ts.isInterfaceDeclaration(declaration)) {
      members = type.getProperties();
    } else if (ts.isTypeAliasDeclaration(declaration)) {
      const { literals, isMixed } = splitType(declaration.type);
      const text = printType(declaration.type);
      if (!isMixed) members = literals.flatMap((literal) => this.checker.getTypeFromTypeNode(literal).getProperties());
      else if (!text.includes("Omit<")) parts.push(this.renderLink(text, page));
    } else {
      parts.push(renderCode(`${name}${this.formatSignature(symbol, declaration)}`), formatThrows(declaration));
    }
    const helpers = new Map<ts.Symbol, string>();
    const rows = members.flatMap((member) => this.listRows(member, page, helpers));
    return [
      ...parts.filter((part) => part !== ""),
      ...(rows.length === 0 ? [] : [renderTable(["Name", "Type", "Meaning"], rows).trimEnd()]),
    ]
      .join("\n\n")
      .concat("\n");
  }

  /** The row of a member, and rows for the members of a type that has no section: once, where it is used first. */
  private listRows(member: ts.Symbol, page: string, helpers: Map<ts.Symbol, string>, path = ""): readonly Row[] {
    const [declaration] = member.declarations ?? [];
    const written = declaration === undefined ? "" : this.formatMemberType(member, declaration);
    // Derived types have no text of their own.
    if (written === "") return [];
    const type = this.checker.getNonNullableType(this.checker.getTypeOfSymbol(member));
    const [item] = this.checker.isArrayType(type) ? this.checker.getTypeArguments(type as ts.TypeReference) : [];
    const name = `${path}${member.name}`;
    const place = `${name}${item === undefined ? "" : "[]"}`;
    const helper = written.includes("ClusterFile") ? undefined : this.findHelper(item ?? type);
    const described = helper && helpers.get(helper);
    if (helper !== undefined && described === undefined) helpers.set(helper, place);
    const object = item === undefined ? "object" : "list of objects";
    const row: Row = [
      renderCode(`${name}${(member.flags & ts.SymbolFlags.Optional) === 0 ? "" : "?"}`),
      helper === undefined
        ? this.renderLink(written, page)
        : `${object}${described === undefined ? "" : `, as ${renderCode(described)}`}`,
      [this.getComment(member) || this.describeType(item ?? type, item !== undefined), formatDefault(member)]
        .filter((text) => text !== "")
        .join(" ")
        .replace(/\s+/g, " "),
    ];
    if (helper === undefined || described !== undefined) return [row];
    const inner = (item ?? type).getProperties();
    return [row, ...inner.flatMap((one) => this.listRows(one, page, helpers, `${place}.`))];
  }

  /** The meaning of a member that has no comment: the first line of its type's, if that type is one of ours. */
  private describeType(type: ts.Type, isList: boolean): string {
    const symbol = type.aliasSymbol ?? type.getSymbol();
    const [text = ""] = symbol !== undefined && isOwn(symbol) ? this.getComment(symbol).split("\n") : [];
    return isList && text !== "" ? `Each item: ${text}` : text;
  }

  /** The interface of a type, if it has members and no section. */
  private findHelper(type: ts.Type): ts.Symbol | undefined {
    const symbol = type.getSymbol();
    const [declaration] = symbol?.declarations ?? [];
    if (symbol === undefined || declaration === undefined || !ts.isInterfaceDeclaration(declaration)) return undefined;
    return isOwn(symbol) && declaration.members.length > 0 && !this.pages.has(symbol.name) ? symbol : undefined;
  }

  /** The type of a member as it is written, with the definitions of types that have no section. */
  private formatMemberType(member: ts.Symbol, declaration: ts.Declaration): string {
    const { parent } = declaration;
    const parameters = ts.isInterfaceDeclaration(parent) ? (parent.typeParameters ?? []) : [];
    const text = parameters.reduce(
      (type, { name, default: defaultType }) =>
        defaultType === undefined ? type : type.replace(new RegExp(`\\b${name.text}\\b`, "g"), printType(defaultType)),
      getTypeText(declaration),
    );
    const { type } = declaration as { readonly type?: ts.TypeNode };
    if (type === undefined || !this.hasHiddenAlias(type)) return text;
    const resolvedType = this.checker.getNonNullableType(this.checker.getTypeOfSymbol(member));
    return this.checker
      .typeToString(resolvedType, undefined, ts.TypeFormatFlags.InTypeAlias)
      .replace(/\breadonly |;(?= \})/g, "");
  }

  private hasHiddenAlias(node: ts.Node): boolean {
    if (ts.isTypeReferenceNode(node)) {
      const symbol = this.checker.getSymbolAtLocation(node.typeName);
      const target =
        symbol !== undefined && (symbol.flags & ts.SymbolFlags.Alias) !== 0
          ? this.checker.getAliasedSymbol(symbol)
          : symbol;
      const isAlias = target !== undefined && (target.flags & ts.SymbolFlags.TypeAlias) !== 0;
      if (isAlias && isOwn(target) && !this.pages.has(target.name)) return true;
    }
    return ts.forEachChild(node, (child) => this.hasHiddenAlias(child) || undefined) ?? false;
  }

  /** The comment of a symbol: a line for each paragraph. */
  private getComment = (symbol: ts.Symbol): string =>
    ts
      .displayPartsToString(symbol.getDocumentationComment(this.checker))
      .trim()
      .replace(/(?<!\n)\n(?!\n)/g, " ");

  private formatSignature(symbol: ts.Symbol, declaration: ts.Declaration): string {
    const [signature] = this.checker.getTypeOfSymbolAtLocation(symbol, declaration).getCallSignatures();
    const callable = signature?.getDeclaration();
    if (signature === undefined || callable === undefined) return `: ${getTypeText(declaration)}`;
    return `(${formatParameters(callable)}): ${callable.type === undefined ? "" : printType(callable.type)}`;
  }

  /** A type as code, with a link to the first type in it that the reference describes. */
  private renderLink(text: string, from: string): string {
    const [, section] = /\bClusterFile\["(\w+)"\]/.exec(text) ?? [];
    if (section !== undefined) return `[${renderCode(text)}](../cluster-file.md#${section.toLowerCase()})`;
    const name = (text.match(/\w+/g) ?? []).find((word) => this.pages.has(word));
    if (name === undefined) return renderCode(text);
    const page = this.pages.get(name) ?? "";
    return `[${renderCode(text)}](${page === from ? "" : `${page}.md`}#${name.toLowerCase()})`;
  }
}

/** Whether a symbol is declared in `constructs`, and is public. */
const isOwn = ({ declarations = [] }: ts.Symbol): boolean =>
  declarations.some(
    (one) =>
      !relative(CONSTRUCTS, dirname(one.getSourceFile().fileName)).startsWith("..") &&
      (ts.getCombinedModifierFlags(one) & (ts.ModifierFlags.Private | ts.ModifierFlags.Protected)) === 0,
  );

/** Object types that a type consists of, and whether there is anything else in it. */
function splitType(type: ts.TypeNode): { readonly literals: readonly ts.TypeLiteralNode[]; readonly isMixed: boolean } {
  if (ts.isTypeLiteralNode(type)) return { literals: [type], isMixed: false };
  if (ts.isParenthesizedTypeNode(type)) return splitType(type.type);
  if (!ts.isUnionTypeNode(type) && !ts.isIntersectionTypeNode(type)) return { literals: [], isMixed: true };
  const parts = type.types.map(splitType);
  return { literals: parts.flatMap(({ literals }) => literals), isMixed: parts.some(({ isMixed }) => isMixed) };
}

const PRINTER = ts.createPrinter({ removeComments: true });

/** A type in one line, without comments and `readonly`. */
const printType = (node: ts.Node): string =>
  PRINTER.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile())
    .replace(/\s+/g, " ")
    .replace(/\breadonly /g, "")
    .replace(/; \}/g, " }")
    .replace(/\[ (.*?) \]/g, "[$1]")
    .replace(/^\| /, "");

function getTypeText(declaration: ts.Declaration): string {
  if (ts.isMethodDeclaration(declaration)) {
    return `(${formatParameters(declaration)}) => ${declaration.type === undefined ? "void" : printType(declaration.type)}`;
  }
  const { type } = declaration as { readonly type?: ts.TypeNode };
  return type === undefined ? "" : printType(type).replace(/ \| undefined$/, "");
}

const formatParameters = ({ parameters }: ts.SignatureDeclaration | ts.JSDocSignature): string =>
  parameters
    .map((parameter) => {
      if (!ts.isParameter(parameter)) return "";
      const name = ts.isIdentifier(parameter.name) ? parameter.name.text : "options";
      const isOptional = parameter.initializer !== undefined || parameter.questionToken !== undefined;
      return `${name}${isOptional ? "?" : ""}: ${parameter.type === undefined ? "" : printType(parameter.type)}`;
    })
    .join(", ");

const formatThrows = (declaration: ts.Node | undefined): string =>
  (declaration === undefined ? [] : ts.getJSDocTags(declaration))
    .filter(({ tagName }) => tagName.text === "throws")
    .map(({ comment }) => `Throws ${ts.getTextOfJSDocComment(comment) ?? ""}`)
    .join("\n\n");

/** `@default - text`, or a value. */
function formatDefault(symbol: ts.Symbol): string {
  const text = ts.displayPartsToString(symbol.getJsDocTags().find(({ name }) => name === "default")?.text).trim();
  if (text === "") return "";
  return `Default: ${text.startsWith("- ") ? text.slice(2) : /^("[^"]*"|\S+)$/.test(text) ? renderCode(text) : text}.`;
}

const renderCode = (text: string): string => (text.includes("`") ? `\`\` ${text} \`\`` : `\`${text}\``);

const renderTable = (head: readonly string[], rows: readonly (readonly string[])[]): string =>
  [head, head.map(() => "---"), ...rows.map((cells) => cells.map((cell) => cell.replace(/\|/g, "\\|")))]
    .map((cells) => `| ${cells.join(" | ")} |\n`)
    .join("");
