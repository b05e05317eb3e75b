interface Timer {
  readonly at: number;
  readonly happen: () => void;
}

/** Simulated time. One event happens at a time, and everything that it has woken runs before the next. */
export class Scheduler {
  public now = 0;
  /** The latest first. */
  readonly #timers: Timer[] = [];

  public after(seconds: number, happen: () => void): void {
    const timer = { at: this.now + seconds, happen };
    let place = this.#timers.length;
    while (place > 0 && (this.#timers[place - 1]?.at ?? 0) <= timer.at) place--;
    this.#timers.splice(place, 0, timer);
  }

  public sleep(seconds: number): Promise<void> {
    return new Promise((wake) => {
      this.after(seconds, wake);
    });
  }

  /** Lets time pass until a task has ended, or until `isOver`. */
  public run(task: Promise<unknown>, isOver: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      let hasEnded = false;
      task.then(() => (hasEnded = true), reject);
      // A tick that a promise has queued runs after all promises, without the cost of the event loop.
      const next = () => {
        process.nextTick(step);
      };
      const step = () => {
        const timer = hasEnded || isOver() ? undefined : this.#timers.pop();
        if (timer === undefined) {
          if (hasEnded || isOver()) resolve();
          else reject(new Error("the simulation waits for nothing"));
          return;
        }
        this.now = timer.at;
        timer.happen();
        void Promise.resolve().then(next);
      };
      void Promise.resolve().then(next);
    });
  }
}
