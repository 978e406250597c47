package bellwether

import (
	"context"
	"sync/atomic"
	"time"

	"bellwether/internal/platform"
)

// A Leadership is the right of this process to act, under one token. Any goroutine may ask it.
type Leadership struct {
	// Token is the fencing token. Send it with each write to a resource that can reject older tokens.
	Token uint64

	// Slot is when the slot of Once began. It is zero under Lead and Lock.
	Slot time.Time

	// Under LeadShards, this is the leadership of Shard, from 0, of so many Shards. Otherwise both are zero.
	Shard, Shards int

	ctx        context.Context
	cancel     context.CancelFunc
	stopAt     atomic.Int64
	validUntil atomic.Int64 // The last deadline that the work was shown.
	askedAt    atomic.Int64
	reason     atomic.Value
	hasVigil   bool // A vigil decides when it expires.

	hasAsked    atomic.Bool
	onFirstSign func() // It runs in a goroutine of its own, and may be nil.
}

func newLeadership(ctx context.Context, grant event, slot int64) *Leadership {
	l := &Leadership{Token: grant.Token}
	if slot != 0 {
		l.Slot = time.Unix(slot, 0)
	}
	l.ctx, l.cancel = context.WithCancel(ctx)
	l.show(grant)
	l.askedAt.Store(int64(platform.Now()))
	return l
}

// MayAct reports whether the next step may begin. Ask it right before each step: it reads the clock, while the
// context can end late after a pause. Once false, it stays false. If a job or a lock has stalled beyond its deadline,
// MayAct waits a moment for the next one.
func (l *Leadership) MayAct() bool {
	l.askedAt.Store(int64(platform.Now()))
	if l.onFirstSign != nil && !l.hasAsked.Swap(true) {
		go l.onFirstSign()
	}
	return l.lasts()
}

// lasts is MayAct without the sign of life.
func (l *Leadership) lasts() bool {
	if l.TimeLeft() == 0 {
		l.end("expired")
	}
	return l.ctx.Err() == nil
}

// TimeLeft is how long a step that has begun may go on. The daemon moves the deadline on while it can. After a stall,
// TimeLeft waits as MayAct does.
func (l *Leadership) TimeLeft() time.Duration {
	for {
		if left := l.timeShown(); left > 0 || !l.hasVigil || l.ctx.Err() != nil {
			return left
		}
		time.Sleep(time.Millisecond)
	}
}

// timeShown is TimeLeft without the wait.
func (l *Leadership) timeShown() time.Duration {
	stopAt := time.Duration(l.stopAt.Load()) // Before the clock: a pause between the two must not give a late yes.
	if left := stopAt - platform.Now(); left > 0 {
		return left
	}
	return 0
}

// Reason says why the leadership has ended, such as "stepdown" or "expired". It is empty until then.
func (l *Leadership) Reason() string {
	reason, _ := l.reason.Load().(string)
	return reason
}

// silence is for how long the work has not called MayAct.
func (l *Leadership) silence() time.Duration { return platform.Now() - time.Duration(l.askedAt.Load()) }

func (l *Leadership) show(deadline event) {
	l.validUntil.Store(int64(deadline.ValidUntil))
	l.stopAt.Store(int64(deadline.stopAt()))
}

// drop ends the leadership, and leaves no time for a step that has begun.
func (l *Leadership) drop(reason string) {
	l.reason.CompareAndSwap(nil, reason) // First, or MayAct could name another one.
	l.stopAt.Store(0)
	l.cancel()
}

func (l *Leadership) end(reason string) {
	l.reason.CompareAndSwap(nil, reason)
	l.cancel()
}
