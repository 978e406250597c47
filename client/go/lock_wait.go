package bellwether

import (
	"context"
	"fmt"
	"time"

	"bellwether/internal/platform"
)

const (
	lateNews          = 200 * time.Millisecond // A host may hear so late that another host has released the lock.
	leastWait         = time.Second            // A free lock needs an election, which may outlast a short timeout.
	longestTry        = 5 * time.Second        // A try-lock waits so long while the daemon names no obstacle.
	longestLimitPause = 2 * time.Second
)

// A lockWait is the context in which a call waits for a lock. Its end moves with what the daemon says, because a short
// timeout holds only while an obstacle stands. Only the goroutine of the call uses a lockWait.
type lockWait struct {
	timedWait
	nest nest

	since, timeout  time.Duration
	obstacle        string // The text of the last one.
	stands          bool
	firstObstacleAt time.Duration
}

func newLockWait(ctx context.Context, timeout time.Duration, hasTimeout bool) *lockWait {
	w := &lockWait{timedWait: waitWithin(ctx), since: platform.Now(), timeout: longer(timeout, 0)}
	if hasTimeout {
		w.timer = time.AfterFunc(w.left(), w.cancel)
	}
	return w
}

func (w *lockWait) isEndless() bool {
	_, hasDeadline := w.caller.Deadline()
	return w.timer == nil && !hasDeadline
}

func (w *lockWait) left() time.Duration { return w.length() - (platform.Now() - w.since) }

func (w *lockWait) length() time.Duration {
	least := leastWait
	if w.stands {
		least = w.firstObstacleAt - w.since + lateNews
	} else if w.timeout == 0 {
		least = longestTry
	}
	return longer(w.timeout, least)
}

func (w *lockWait) hear(heard event) { w.hearAt(heard, platform.Now()) }

func (w *lockWait) hearAt(heard event, now time.Duration) {
	switch {
	case heard.Event == "lost" && heard.Reason == atLimit: // The lock may be free, so a try-lock goes on.
		w.obstacle = heard.Text
		w.clear()
	case heard.Event == "pending" && heard.Reason != "not_leading":
		if w.firstObstacleAt == 0 {
			w.firstObstacleAt = now
		}
		w.obstacle, w.stands = heard.Text, true
		w.moveEnd()
	case heard.Event == "pending", heard.Event == "joined", heard.Event == "granted":
		w.clear()
	}
}

func (w *lockWait) clear() {
	w.stands = false
	w.moveEnd()
}

func (w *lockWait) moveEnd() {
	if w.timer != nil {
		w.timer.Reset(w.left())
	}
}

// pauseAfterLimit grows with the wait, because thousands of calls may wait so.
func pauseAfterLimit(waited time.Duration) time.Duration {
	if waited/2 > longestLimitPause {
		return longestLimitPause
	}
	return longer(waited/2, retryAfter)
}

// pause follows a refusal at a limit. It reports whether the wait goes on.
func (w *lockWait) pause() bool {
	span := pauseAfterLimit(platform.Now() - w.since)
	timer := time.NewTimer(span)
	defer timer.Stop()
	var passed <-chan time.Time
	if w.timer == nil || span < w.left() {
		passed = timer.C
	}
	select {
	case <-w.Done():
		return false
	case <-passed:
		return true
	}
}

// failure is the error of a wait that has ended. reason and why say what the last attempt has met, and may be empty.
func (w *lockWait) failure(reason, why string) error {
	if err := w.caller.Err(); err != nil {
		return err
	}
	if w.stands || why == "" && reason != "" {
		why = w.obstacle
	}
	if why != "" {
		why = ": " + why
	}
	return &TimeoutError{reason, fmt.Sprintf("this call did not get the lock in time (%v)%s", w.timeout, why)}
}

func longer(a, b time.Duration) time.Duration {
	if a > b {
		return a
	}
	return b
}
