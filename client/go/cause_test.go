package bellwether

import (
	"fmt"
	"testing"
	"time"
)

type storyLine struct {
	second        time.Duration
	event, reason string
}

func logOf(c *cause, story []storyLine) (logged string) {
	for _, line := range story {
		c.logf = func(format string, values ...any) {
			logged += fmt.Sprintf("%d %s\n", line.second, fmt.Sprintf(format, values...))
		}
		c.hear(event{Event: line.event, Reason: line.reason, Text: line.reason}, line.second*time.Second)
	}
	return logged
}

func TestACauseIsLoggedAfterAMinuteAndWhenItChangesButNotByAJob(t *testing.T) {
	story := []storyLine{
		{0, "joined", ""}, {1, "pending", "no_majority"}, {2, "pending", "drained"}, {59, "alive", ""},
		{60, "alive", ""}, {61, "alive", ""}, {62, "pending", "of_a_later_version"}, {63, "pending", "not_leading"},
		{64, "pending", "drained"}, {65, "granted", ""}, {66, "pending", "held"},
	}
	const wanted = `60 waiting to lead: drained
62 waiting to lead: of_a_later_version
63 the cause of the wait has ended
64 waiting to lead: drained
65 the cause of the wait has ended
`
	if ofService, ofJob := logOf(&cause{}, story), logOf(&cause{isJob: true}, story); ofService != wanted || ofJob != "" {
		t.Errorf("a service has logged %q, and a job %q", ofService, ofJob)
	}
}

func TestNoCauseIsLoggedInTheFirstFiveSecondsOfAStream(t *testing.T) {
	story := []storyLine{
		{100, "joined", ""}, {100, "pending", "no_majority"}, {104, "pending", "drained"}, {105, "alive", ""},
	}
	ofService, ofLock := logOf(&cause{}, story), logOf(&cause{isLock: true}, story)
	if ofService != "105 waiting to lead: drained\n" || ofLock != "105 waiting for the lock: drained\n" {
		t.Errorf("a service has logged %q, and a lock %q", ofService, ofLock)
	}
}

func TestHeldLastsForASecondAfterTheLockIsFreeAndAnyLaterCauseReplacesIt(t *testing.T) {
	const ms = time.Millisecond
	busy, free := event{Event: "pending", Reason: "held"}, event{Event: "pending", Reason: "not_leading"}
	drained, granted := event{Event: "pending", Reason: "drained"}, event{Event: "granted"}
	for i, story := range []struct {
		at    time.Duration
		word  string
		lines []event // One every 100 ms, from 0 on.
	}{
		{1099 * ms, "held", []event{busy, free}},
		{1100 * ms, "", []event{busy, free}},
		{1099 * ms, "held", []event{busy, granted}},
		{1100 * ms, "", []event{busy, free, free, granted}},
		{2000 * ms, "held", []event{busy, free, busy}},
		{2000 * ms, "drained", []event{busy, free, drained}},
		{300 * ms, "", []event{busy, free, drained, free}},
		{300 * ms, "limit", []event{busy, free, {Event: "lost", Reason: "limit"}}},
		{300 * ms, "", []event{busy, free, {Event: "lost", Reason: "unknown"}}},
	} {
		c := cause{isLock: true}
		for n, line := range story.lines {
			c.hear(line, time.Duration(n)*100*ms)
		}
		if got := c.word(story.at); got != story.word {
			t.Errorf("story %d gives %q, and not %q", i, got, story.word)
		}
	}
}
