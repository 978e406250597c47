package bellwether

import (
	"fmt"
	"testing"
	"time"
)

func logOf(isJob bool) (logged string) {
	story := []struct {
		second        time.Duration
		event, reason string
	}{
		{0, "joined", ""}, {1, "pending", "no_majority"}, {2, "pending", "drained"}, {59, "alive", ""},
		{60, "alive", ""}, {61, "alive", ""}, {62, "pending", "of_a_later_version"}, {63, "pending", "not_leading"},
		{64, "pending", "drained"}, {65, "granted", ""}, {66, "pending", "held"},
	}
	c := cause{isJob: isJob}
	for _, line := range story {
		c.logf = func(format string, values ...any) {
			logged += fmt.Sprintf("%d %s\n", line.second, fmt.Sprintf(format, values...))
		}
		c.hear(event{Event: line.event, Reason: line.reason, Text: line.reason}, line.second*time.Second)
	}
	return logged
}

func TestACauseIsLoggedAfterAMinuteAndWhenItChangesButNotByAJob(t *testing.T) {
	const wanted = `60 waiting to lead: drained
62 waiting to lead: of_a_later_version
63 the cause of the wait has ended
64 waiting to lead: drained
65 the cause of the wait has ended
`
	if ofService, ofJob := logOf(false), logOf(true); ofService != wanted || ofJob != "" {
		t.Errorf("a service has logged %q, and a job %q", ofService, ofJob)
	}
}
