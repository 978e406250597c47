package bellwether

import (
	"context"
	"errors"
	"fmt"
	"net/url"
)

// A lockError is ErrTimeout or ErrInterrupted, with a text that speaks of a lock.
type lockError struct {
	kind error
	text string
}

func (e lockError) Error() string { return e.text }
func (e lockError) Unwrap() error { return e.kind }

// Lock waits for the lock of this name, and calls work once, in this goroutine. No other call holds the lock meanwhile,
// on any host. The lock is not re-entrant, and takes no Priority. Timeout limits only the wait, and a free lock gets at
// least a second.
//
// Lock returns the error of work, the error of ctx, ErrTimeout or a *RefusedError. It returns ErrInterrupted if the
// lock was lost or the daemon has stopped before the lock was given back. The work may be complete even then.
func (e Election) Lock(ctx context.Context, work Work) error {
	return e.lock(ctx, e.Timeout != 0, work)
}

// TryLock is Lock with a timeout of zero. It returns ErrTimeout 0.2 s after the daemon has named an obstacle, such as
// another holder or a drain, and otherwise after 5 s.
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
	defer wait.close()
	for wait.Err() == nil {
		s, grant, err := e.awaitLock(wait, query, metadata)
		if errors.As(err, new(*RefusedError)) {
			return err
		} else if err != nil {
			return wait.failure(err.Error())
		}
		if hasRun, err := e.holdLock(ctx, s, grant, work); hasRun {
			return err
		}
	}
	return wait.failure("")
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
			if !errors.As(err, new(limitError)) {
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
func (e Election) holdLock(ctx context.Context, s *session, grant event, work Work) (hasRun bool, err error) {
	defer s.close()
	reason, err := s.hold(ctx, e, grant, func(ctx context.Context, lead *Leadership) error {
		if hasRun = lead.lasts(); !hasRun {
			return nil
		}
		err := work(ctx, lead)
		lead.lasts() // After a stall, the work may return before the timer of its deadline fires.
		return err
	})
	isAccepted := s.giveBack(ctx, reason, err)
	switch {
	case reason != "" && err != nil:
		err = interruptedLock(fmt.Sprintf("%s: %v", reason, err))
	case reason != "":
		err = interruptedLock(reason)
	case err != nil:
	case ctx.Err() != nil:
		err = ctx.Err()
	case !isAccepted:
		err = interruptedLock("the daemon has not accepted its release")
	}
	return hasRun, err
}

func interruptedLock(why string) error {
	return lockError{ErrInterrupted, "the lock was lost while the work ran: " + why}
}
