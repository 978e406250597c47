/// <reference lib="esnext.disposable" />
import { Announcement, Code, Reason } from './index.js';

/**
 * A fake node to test programs that lead or follow. It has no mesh, does what the test tells it to do, and works on
 * macOS and Windows, too. It knows one election, whatever the program calls it, and speaks to the process that asked
 * last to lead. Each call of once() has a slot of its own. Times are in milliseconds. Like a daemon, it refuses a bad
 * name, a bad period, and a fraction in the metadata.
 *
 * Calls of lock() get their turns in the order in which they have asked, one for each grant(). While one of them holds
 * its lock, the node speaks to that call, and tells the other calls for that name that the lock is held. After
 * announce({ leader: 'b' }) it tells all calls so, as if the host b held their locks.
 */
export class FakeNode {
  /** `patience` is how long the test waits for the program: 5 s by default. */
  static start(options?: { patience?: number }): Promise<FakeNode>;
  private constructor();

  /** Pass it to the program as `runDir` or in BELLWETHER_RUN_DIR. */
  readonly runDir: string;

  /**
   * Waits until a process wants to lead, or until a call waits for a free lock, and lets it. leadShards() needs
   * `shard`. The process reports a shard that has failed, or work that is stuck, when its deadline has passed. Without
   * `lease` that deadline is a minute away, and the process reports at once.
   */
  grant(options?: { shard?: number; lease?: number }): Promise<number>;
  /** Moves the deadline of a token to `lease` from now. */
  extend(token: number, lease?: number): void;
  /** Asks the process to stop. As with a real node, the process may finish what it has begun. */
  revoke(token: number, reason?: Reason): void;
  /** Ends the session of the process, which must stop at once. */
  lose(reason?: Code, text?: string): Promise<void>;
  /** Tells a call of once() that the job of its slot has started on another host. */
  skip(): Promise<void>;

  /** Waits until the process says that it has stopped. Resolves to the status of its work, if it gave one. */
  stopped(token: number): Promise<number | undefined>;
  hasStopped(token: number): boolean;
  /** Whether the process has given up this token because of `stuckAfter`. Its status is 1 then. */
  wasStuck(token: number): boolean;
  /** Whether a call of once() has begun its job with this token. */
  hasStarted(token: number): boolean;

  /** Tells all that ask which node leads, or owns that shard. */
  announce(news: Pick<Announcement, 'leader'> & Partial<Announcement>, options?: { shard?: number }): void;

  /** Ends like a daemon that was killed. */
  vanish(): Promise<void>;
  /** Starts again after vanish(). */
  appear(): Promise<void>;
  /** Ends for good, and removes its folder. */
  close(): Promise<void>;
  /** For `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}
