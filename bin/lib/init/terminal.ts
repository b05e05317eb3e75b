import { createInterface } from "node:readline";
import { Failure } from "../../../runtime/result";
import { INTERRUPTED } from "../cli/exit-status";

/** Asks questions on stderr and reads answers from stdin, one line each; stdin may be a file. */
export class Terminal {
  private readonly reader = createInterface({ input: process.stdin, output: process.stderr });
  private readonly lines = this.reader[Symbol.asyncIterator]();
  private isOpen = true;

  public constructor() {
    this.reader.on("close", () => {
      this.isOpen = false;
    });
    // readline receives Ctrl-C as a key and not as a signal; by default it would only cancel the question.
    this.reader.on("SIGINT", () => {
      this.print("");
      process.exit(INTERRUPTED);
    });
  }

  /** Prints a message to stderr; results of a command go to stdout. */
  public print(text: string): void {
    console.error(text);
  }

  /**
   * Returns the answer to a question, without surrounding spaces.
   *
   * @throws at the end of the input
   */
  public async prompt(question: string): Promise<string> {
    if (this.isOpen) {
      this.reader.setPrompt(`${question} `);
      this.reader.prompt();
    }
    const line = await this.lines.next();
    if (line.done !== true) return line.value.trim();
    this.print("");
    throw new Failure("the input has ended before the last answer, so nothing is written; --yes accepts all defaults");
  }

  public close(): void {
    this.reader.close();
  }
}
