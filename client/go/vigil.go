package bellwether

import "time"

// stepMargin is how long the next holder waits after a lost lease, unless half a lease is less.
const stepMargin = 500 * time.Millisecond

// A vigil decides when a job or a lock has expired. The daemon holds new deadlines back while a line is unread, so a
// process that has stalled has an old deadline although its daemon may have led throughout. The work therefore ends
// only after the process has listened in vain, and the time of a stall does not count as listening.
//
// The zero value has no patience, and ends the work at its deadline.
type vigil struct {
	patience time.Duration // For how long the process listens.
	rest     time.Duration // Until the work ends, as of lookedAt.
	lookedAt time.Duration
	sentAt   time.Duration // Of the last deadline.
}

// hear takes a deadline. The next one comes with the next heartbeat, which may take longer than the margin.
func (v *vigil) hear(deadline event, now time.Duration) {
	lease := deadline.ValidUntil - deadline.SentAt
	heartbeat := lease / 4 // The slowest that a daemon allows.
	if v.sentAt != 0 {
		heartbeat = shorter(heartbeat, deadline.SentAt-v.sentAt)
	}
	v.patience = longer(shorter(lease/2, stepMargin), heartbeat*3/2)
	v.rest, v.lookedAt, v.sentAt = v.patience, now, deadline.SentAt
}

// look takes the time that the deadline leaves, and returns the time until the next look. With zero, the work ends.
func (v *vigil) look(left, now time.Duration) time.Duration {
	step := v.patience / 10
	listened := shorter(now-v.lookedAt, 2*step) // A longer gap between two looks is a stall.
	v.rest, v.lookedAt = longer(left, shorter(v.patience, v.rest-listened)), now
	if v.rest > v.patience {
		return v.rest - v.patience
	}
	return shorter(v.rest, step)
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}
