package bellwether

import (
	"sync/atomic"
	"time"
)

const (
	quiet          = time.Minute     // Most causes pass sooner, as at the start of a mesh.
	quietAfterJoin = 5 * time.Second // A daemon that has just started has not heard its peers yet.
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
	logged     string
}

// text is empty if the daemon names nothing that is wrong, as for a held lock. Any goroutine may ask.
func (c *cause) text() string {
	if said, hasJoined := c.said.Load().(string); hasJoined {
		return said
	}
	return "the daemon does not answer"
}

func (c *cause) hear(heard event, now time.Duration) {
	switch {
	case heard.Event == "lost":
		return
	case heard.Event == "pending" && (c.isJob || heard.Reason != "not_leading" && heard.Reason != "held"):
		c.said.Store(heard.Text)
	case heard.Event == "joined":
		c.said.Store("")
		c.joinedAt = now
	case heard.Event == "pending" || heard.Event == "granted":
		c.said.Store("")
	}
	// A job is silent until it gives up, because cron mails each line.
	if c.text() == c.logged || c.isJob || now < c.waitsSince+quiet || now < c.joinedAt+quietAfterJoin {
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
