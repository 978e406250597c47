package bellwether

import (
	"context"
	"time"

	"bellwether/internal/platform"
)

const defaultWait = time.Minute // Of a scheduled job.

// A timedWait is the context in which a call waits. Unlike a deadline, its end can move.
type timedWait struct {
	context.Context
	caller context.Context
	cancel context.CancelFunc
	timer  *time.Timer // Nil without a timeout.
}

func waitWithin(ctx context.Context) timedWait {
	waiting, cancel := context.WithCancel(ctx)
	return timedWait{Context: waiting, caller: ctx, cancel: cancel}
}

// Err tells the timeout from a cancellation, because only the latter is a clean stop.
func (w *timedWait) Err() error {
	if err := w.caller.Err(); err != nil || w.Context.Err() == nil {
		return err
	}
	return context.DeadlineExceeded
}

func (w *timedWait) close() {
	if w.timer != nil {
		w.timer.Stop()
	}
	w.cancel()
}

// renew lets the default wait begin anew while the daemon says that it stops.
func (w *timedWait) renew(heard event, since time.Duration) {
	if heard.WaitUpTo == 0 || w.timer == nil {
		return
	}
	left := longer(time.Duration(heard.WaitUpTo)*time.Second, defaultWait) - (platform.Now() - since)
	if left > defaultWait {
		left = defaultWait
	}
	w.timer.Reset(left)
}
