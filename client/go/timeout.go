package bellwether

// Why a wait has given up.

import "errors"

const (
	atLimit  = "limit"
	held     = "held"
	noDaemon = "no_daemon"
)

// A TimeoutError is the error of each wait that has given up, so the work has not begun. It matches ErrTimeout.
type TimeoutError struct {
	// Reason is the cause that stood when the wait gave up: a reason of "pending" in docs/sessions.md, such as "held",
	// "paused", "no_majority" or "drained", or else "limit" or "no_daemon". It is empty if no cause is known, and later
	// releases may add words. "held" does not say that the holder gets its work done. That word lasts for up to a
	// second after the lock is free, so that it also covers the moment between two holders.
	Reason string

	Text string // The same for people.
}

func (e *TimeoutError) Error() string { return e.Text }
func (e *TimeoutError) Unwrap() error { return ErrTimeout }

// A causeError has ended one session of a wait, and has the word for TimeoutError.Reason.
type causeError struct{ reason, text string }

func (e causeError) Error() string { return e.text }

// reasonOf returns the word for the error of an attempt.
func reasonOf(err error) string {
	var cause causeError
	switch {
	case errors.As(err, &cause):
		return cause.reason
	case errors.Is(err, errLate), lacksDescriptor(err): // The trouble lies in this process.
		return ""
	}
	return noDaemon // No daemon was found, or the connection has ended.
}
