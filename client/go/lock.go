package bellwether

import (
	"context"
	"net/url"
)

const lockWasLost = "the lock was lost while the work ran"

// Lock waits for the lock of this name, and calls work once, in this goroutine. No other call holds the lock meanwhile,
// on any host. The lock is not re-entrant, and takes no Priority. Timeout limits only the wait, and a free lock gets at
// least a second. For a lock inside another, pass the context of the outer work, so that a drain lets both end.
// In a deadlock, one call without a Timeout or a deadline ends with a *TimeoutError whose Reason is "deadlock".
//
// If work has not begun, Lock returns the error of ctx, a *TimeoutError or a *RefusedError. Otherwise it returns the
// error of work, or ErrInterrupted in these cases, in which the work may be complete:
//   - The lock was lost, or the daemon has stopped before the lock was given back.
//   - ctx has ended, and work has then returned nil, the error of a context, or the cause of ctx.
func (e Election) Lock(ctx context.Context, work Work) error {
	return e.lock(ctx, e.Timeout != 0, work)
}

// TryLock is Lock with a timeout of zero. It returns ErrTimeout 0.2 s after the daemon has named an obstacle, such as
// another holder or a drain, and otherwise after 5 s. A limit of the daemon is no such obstacle.
func (e Election) TryLock(ctx context.Context, work Work) error {
	e.Timeout = 0
	return e.lock(ctx, true, work)
}

func (e Election) lock(ctx context.Context, hasTimeout bool, work Work) error {
	if e.Priority != 0 {
		return &RefusedError{"bad_request", "all calls of a lock are equal: leave Priority out"}
	}
	query := e.promises()
	query.Set("lock", "1")
	metadata, err := e.wishes(query)
	if err != nil {
		return err
	}
	wait := newLockWait(ctx, e.Timeout, hasTimeout)
	wait.nest = nestOf(ctx)
	work = wait.nest.asHolder(e.Name, work)
	defer wait.close()
	for wait.Err() == nil {
		s, grant, err := e.awaitLock(wait, query, metadata)
		if isFinal(err) {
			return err
		} else if err != nil {
			return wait.failure(reasonOf(err), err.Error())
		}
		if hasRun, err := e.holdLock(ctx, s, grant, work); hasRun {
			return err
		}
	}
	return wait.failure("", "")
}

// awaitLock opens one session after the other, until one has the lock.
func (e Election) awaitLock(wait *lockWait, query url.Values, body []byte) (s *session, grant event, err error) {
	err = e.retry(wait, func() error {
		for {
			var socket string
			if socket, err = find(e.RunDir); err == nil {
				s, grant, err = e.takePart(wait, socket, query, body, wait.since, wait.hear)
			}
			if err == nil || wait.Err() != nil {
				return err
			}
			if reasonOf(err) != atLimit {
				wait.clear() // No daemon names the obstacle any more.
				return err
			}
			if !wait.pause() {
				return err
			}
		}
	})
	return s, grant, err
}

// holdLock calls work, unless the grant has ended before that.
func (e Election) holdLock(ctx context.Context, s *session, grant event, work Work) (hasRun bool, result error) {
	defer s.close()
	reason, err := s.hold(ctx, e, grant, func(ofWork context.Context, lead *Leadership) error {
		if hasRun = lead.lasts(); !hasRun {
			return nil
		}
		err := work(ofWork, lead)
		result = cutShort(ctx, endOf(ctx), err)
		lead.lasts() // After a stall, the work may return before the timer of its deadline fires.
		return err
	})
	isAccepted := s.giveBack(ctx, reason, err)
	switch {
	case reason != "":
		result = interrupted(ctx, lockWasLost, reason, err)
	case result == nil && !isAccepted:
		result = interrupted(ctx, lockWasLost, "the daemon has not accepted its release", nil)
	}
	return hasRun, result
}
