package bellwether

import (
	"sync/atomic"
	"time"
)

const (
	quiet          = time.Minute     // Most causes pass sooner, as at the start of a mesh.
	quietAfterJoin = 5 * time.Second // A daemon that has just started has not heard its peers yet.
	longestGap     = time.Second     // A busy lock is free for a moment between two holders, and still counts as held.
)

// A cause is why a process does not lead yet. It follows the lines of one stream. The daemon sends one every second,
// so it needs no timer.
type cause struct {
	isJob      bool
	isLock     bool
	waitsSince time.Duration
	joinedAt   time.Duration
	logf       func(format string, values ...any)
	said       atomic.Value
	named      atomic.Value // A namedCause.
	heardAt    atomic.Int64
	logged     string
	isUrgent   bool // The call is or was in a circle.
}

// A namedCause is the last cause that the daemon has named.
type namedCause struct {
	word   string
	endsAt time.Duration // Zero until the daemon says that the lock is free.
}

// text is empty if the daemon names nothing that is wrong, as for a held lock. Any goroutine may ask.
func (c *cause) text() string {
	if said, hasJoined := c.said.Load().(string); hasJoined {
		return said
	}
	return "the daemon does not answer"
}

// word is the cause that stands now. Any goroutine may ask.
func (c *cause) word(now time.Duration) string {
	if named, _ := c.named.Load().(namedCause); named.endsAt == 0 || now < named.endsAt {
		return named.word
	}
	return ""
}

// name takes a line that names a cause or ends one.
func (c *cause) name(heard event, now time.Duration) {
	last, _ := c.named.Load().(namedCause)
	if heard.cause() != "" || heard.Event == "lost" || last.word != held {
		c.named.Store(namedCause{word: heard.cause()})
	} else if last.endsAt == 0 {
		c.named.Store(namedCause{held, now + longestGap})
	}
}

// isSilent reports whether the daemon hangs, so that its last word is out of date. Any goroutine may ask.
func (c *cause) isSilent(now time.Duration) bool {
	heardAt := time.Duration(c.heardAt.Load())
	return heardAt == 0 || now-heardAt >= silence
}

// cause is the word for TimeoutError.Reason that this line names.
func (e event) cause() string {
	switch {
	case e.Event == "pending" && e.Reason != "not_leading":
	case e.Event == "lost" && (e.Reason == atLimit || e.Reason == "paused"):
	default:
		return ""
	}
	return e.Reason
}

func (c *cause) hear(heard event, now time.Duration) {
	c.heardAt.Store(int64(now))
	if heard.Event == "pending" || heard.Event == "granted" || heard.Event == "lost" {
		c.name(heard, now)
	}
	switch {
	case heard.Event == "lost":
		if heard.cause() != "" { // A call may give up in the moment of this refusal, which is then its only line.
			c.said.Store(heard.Text)
		}
		return
	case heard.Event == "pending" && (c.isJob || heard.Circle || heard.Reason != "not_leading" && heard.Reason != held):
		c.isUrgent = c.isUrgent || heard.Circle
		c.said.Store(heard.Text)
	case heard.Event == "joined":
		c.said.Store("")
		c.joinedAt = now
	case heard.Event == "pending" || heard.Event == "granted":
		c.said.Store("")
	}
	// A job is silent until it gives up, because cron mails each line.
	isQuiet := !c.isUrgent && (now < c.waitsSince+quiet || now < c.joinedAt+quietAfterJoin)
	if c.text() == c.logged || c.isJob || isQuiet {
		return
	}
	if c.logged = c.text(); c.logged == "" {
		c.logf("the cause of the wait has ended")
	} else if c.isLock {
		c.logf("waiting for the lock: %s", c.logged)
	} else {
		c.logf("waiting to lead: %s", c.logged)
	}
}
