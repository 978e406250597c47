/** One of these words, or one that a later release adds. */
type OneOf<Word extends string> = Word | (string & {});

/** Why a node leads, or why none does: docs/announcements.md. */
export type Reason = OneOf<'unknown' | 'elected' | 'renewed' | 'stepdown' | 'transfer' | 'drain' | 'shutdown' | 'health'
  | 'preempted' | 'session_ended' | 'lease_lost' | 'no_quorum'>;

/** Why a call has failed, as in docs/sessions.md, or why the signal of a leadership has aborted. */
export type Code = Reason | 'timeout' | 'interrupted' | 'cancelled' | 'expired' | 'stuck' | 'left' | 'silent'
  | 'stopped' | 'leaving' | 'limit' | 'bad_request' | 'forbidden' | 'exists' | 'node_stands' | 'observer' | 'clock'
  | 'overlap' | 'other_command' | 'running' | 'succeeded' | 'not_known' | 'not_past' | 'ambiguous' | 'no_run';

/** What a call was waiting for when it gave up: docs/sessions.md. It is '' if no cause is known. */
export type Cause = OneOf<'' | 'held' | 'deadlock' | 'paused' | 'no_majority' | 'drained' | 'check_fails'
  | 'other_count' | 'other_mesh' | 'claimed' | 'earlier_job' | 'recording' | 'clock' | 'limit' | 'no_daemon'>;

/** A Temporal.Instant, in words that also compile without the types of Temporal. */
interface Instant {
  readonly [Symbol.toStringTag]: 'Temporal.Instant';
  readonly epochMilliseconds: number;
}

/** The right of this process to act, under one token. Its members may be destructured. */
export interface Leadership {
  /** The fencing token. Send it with each write to a resource that can reject older tokens. */
  readonly token: number;
  /**
   * Aborts when the work shall stop, at the latest shortly before the deadline. Its `reason` is a BellwetherError whose
   * `code` says why, such as 'stepdown' or 'expired'.
   */
  readonly signal: AbortSignal;
  /**
   * Ask this right before each step: it reads the clock, while the signal can come late. Once false, it stays so. After
   * a stall or a long block of the event loop, it waits for the next deadline, for half a lease at most.
   */
  readonly mayAct: () => boolean;
  /** For how many milliseconds a step that has begun may go on. The daemon moves the deadline on while it can. */
  readonly timeLeft: () => number;
}

export interface Job extends Leadership {
  /** When the slot began. */
  readonly slot: Date;
}

export interface Shard extends Leadership {
  /** Which shard this is, from 0. */
  readonly shard: number;
  readonly shards: number;
}

export interface Options {
  /** The run directory of the daemon. The default is $BELLWETHER_RUN_DIR, or the only node of this host. */
  runDir?: string;
  /** Ends the call. Work that runs is aborted and waited for. */
  signal?: AbortSignal;
  /** Is told why a call waits, if something is wrong. The default is console.warn. */
  log?: (text: string) => void;
}

export interface LeadOptions extends Options {
  /** All hosts see it while this process leads, for example the address of its service. */
  metadata?: Record<string, unknown>;
  /** Can only lower that of the node. With 0 the process never leads. */
  priority?: number;
  /**
   * Child processes do the work. If this process dies, the next one waits for the last deadline. So does the next owner
   * of a shard, however its work has ended.
   */
  forks?: boolean;
  /**
   * How many milliseconds the work may need to settle after its signal has aborted. A hand-over waits so long, and
   * `stuckAfter` does not cut it short. Without it, a hand-over waits for handover_timeout, by default 10 s.
   */
  grace?: number;
  /**
   * Ends a leadership, with the code 'stuck', whose work has not called mayAct() for so many milliseconds. The next
   * leader begins when the last deadline has passed, and a step that is only slow goes on beside it. By default there
   * is no limit, except that a service or a shard may block the event loop for five minutes at most.
   */
  stuckAfter?: number;
  /**
   * Ends the process after `stuckAfter`, before the leadership is given up, with status 121 and without any clean-up.
   * It uses SIGKILL in a worker thread, while the event loop is blocked, under `--permission`, and without `/bin/sh`,
   * because an exit may not end the process then.
   */
  exitWhenStuck?: boolean;
  /**
   * Says that an exception of the work leaves nothing running, so the next leader begins at once, and not after the
   * last deadline. That is wrong for Promise.all() and Promise.race(). It covers no cancellation and no stuck work, and
   * is refused with `forks`. It also saves the half second for which work keeps the lead after it has thrown its abort.
   * once() needs it only for that.
   */
  releaseOnError?: boolean;
  /** Limits each wait for the leadership, in milliseconds. By default lead() waits for ever, and once() a minute. */
  timeout?: number;
}

export interface OnceOptions extends LeadOptions {
  /** The time for which the run was planned. The default is 250 ms from now, as a timer may fire early. */
  at?: Date | Instant;
  /** Where days begin, such as 'Europe/London'. The default is the zone of this process. */
  timeZone?: string;
  /** Runs the past slot of `at` if that has failed or never started, and otherwise rejects. */
  makeUp?: boolean;
  /** With `makeUp`: also takes a run that was interrupted or has no known end. */
  again?: boolean;
}

export interface LockOptions extends Omit<LeadOptions, 'priority'> {
  /**
   * Limits the wait for the lock, in milliseconds; by default there is no limit. A free lock gets at least 1 s. With 0
   * the call is a try-lock: it gives up 0.2 s after the daemon has named an obstacle, and otherwise after 5 s. A
   * limit of the daemon is no such obstacle.
   */
  timeout?: number;
}

/** What the node of this host knows about the leader. Use it to find the leader, never to act as it. */
export interface Announcement {
  /** Null if there is no leader, or none is known. */
  leader: string | null;
  /** Whether this host leads, through whichever process. */
  isLeader: boolean;
  token: number;
  reason: Reason;
  metadata: Record<string, unknown>;
}

export class BellwetherError extends Error {
  constructor(code: Code, message: string);
  readonly code: Code;
  /**
   * Only with the code 'timeout'. 'held' does not say that the holder gets its work done. That word lasts for up to a
   * second after the lock is free, so that it also covers the moment between two holders.
   */
  readonly reason?: Cause;
}

/**
 * Calls `work` each time that this process becomes the leader, also after a restart of the daemon. `work` must settle
 * only when all that it began has stopped, because the next leader may then begin at once.
 *
 * Resolves when `work` returns while it still leads, or after `options.signal`. Rejects if `work` fails while it
 * leads, or with a BellwetherError. Failures of work that had lost the leadership are logged.
 */
export function lead(election: string, work: (lead: Leadership) => unknown, options?: LeadOptions): Promise<void>;

/**
 * Waits for the lock, calls `work` once, and gives its value or its error. No other call for this name, on any host or
 * in this process, runs meanwhile. The lock is not re-entrant, and the daemon only names such a deadlock.
 * `work` must settle only when all that it began has stopped.
 *
 * If the work has not begun, the call rejects with the code 'timeout', or with the reason of `options.signal`. If the
 * lock is lost or that signal aborts during the work, the code is 'interrupted', although the work may be complete.
 */
export function lock<T>(name: string, work: (lock: Leadership) => T | PromiseLike<T>,
                        options?: LockOptions): Promise<T>;

/**
 * Calls `job` unless another call, on any host, has started it in the present slot of the length `per`, such as '5m'.
 * Resolves to true if the job has succeeded here, and to false if it has started elsewhere. Otherwise it rejects.
 */
export function once(election: string, per: string, job: (job: Job) => unknown,
                     options?: OnceOptions): Promise<boolean>;

/**
 * Calls `work` each time that this process gets one of the shards, also after a restart of the daemon. If `work`
 * settles while it still leads, another host takes that shard; a failure is logged.
 *
 * Resolves after `options.signal`, or rejects with a BellwetherError. In both cases all work that is not stuck has
 * settled. Each shard moves as soon as its own work has.
 */
export function leadShards(election: string, shards: number, work: (lead: Shard) => unknown,
                           options?: Omit<LeadOptions, 'priority' | 'timeout'>): Promise<void>;

/**
 * Asks which node owns a shard. In a failover there is no owner for a moment, and its metadata may arrive after its
 * name. The call waits up to `wait` milliseconds for both, and then resolves to what is known.
 */
export function owner(election: string, shard: number, options?: Options & { wait?: number }): Promise<Announcement>;

/** Asks once which node leads. */
export function leader(election: string, options?: Options): Promise<Announcement>;

/** Yields the present state, and then each change. While the daemon is away, the leader is unknown. */
export function watch(election: string, options?: Options): AsyncGenerator<Announcement, void, void>;
