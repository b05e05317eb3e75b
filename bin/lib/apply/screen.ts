import { toPrintable } from "../../../constructs/config/reader/characters";

/** Where a screen writes. */
export interface Output {
  readonly isTTY?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  write: (text: string) => unknown;
}

/** Lines that stay, and in a terminal a status below them that is drawn again in place. */
export class Screen {
  /** False in a log, which gets plain lines only. */
  public readonly isLive: boolean;
  private status: readonly string[] = [];

  public constructor(
    private readonly output: Output = process.stdout,
    { TERM, CI = "" }: NodeJS.ProcessEnv = process.env,
  ) {
    // Some runners of pipelines provide a terminal, and store all that it gets.
    this.isLive = output.isTTY === true && TERM !== "dumb" && ["", "0", "false"].includes(CI);
  }

  public print(text: string): void {
    this.draw(text.split("\n").map(toPrintable), this.status);
  }

  public setStatus(lines: readonly string[]): void {
    if (!this.isLive) return;
    // A line that wraps or scrolls away could not be erased. A terminal without a size reports 0.
    const [width, height] = [(this.output.columns || 80) - 1, Math.max(1, (this.output.rows || 24) - 2)];
    this.draw(
      [],
      lines.slice(0, height).map((line) => toPrintable(line).slice(0, width)),
    );
  }

  private draw(lines: readonly string[], status: readonly string[]): void {
    const erase = this.status.length === 0 ? "" : `\r\x1b[${this.status.length}A\x1b[J`;
    this.status = status;
    this.output.write(`${erase}${[...lines, ...status].map((line) => `${line}\n`).join("")}`);
  }
}
