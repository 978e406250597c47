package bellwether

import (
	"context"
	"testing"
	"time"
)

func TestTheEndOfTheWaitForALockMovesWithWhatTheDaemonSays(t *testing.T) {
	const ms = time.Millisecond
	held, free := event{Event: "pending", Reason: "held"}, event{Event: "pending", Reason: "not_leading"}
	limit, joined := event{Event: "lost", Reason: "limit"}, event{Event: "joined"}
	for i, each := range []struct {
		timeout, end time.Duration
		lines        []event // One every 300 ms, from the start on.
	}{
		{0, 5000 * ms, nil},
		{0, 200 * ms, []event{held}},
		{0, 500 * ms, []event{joined, {Event: "pending", Reason: "of_a_later_version"}, {Event: "alive"}}},
		{0, 5000 * ms, []event{held, free}},
		{0, 200 * ms, []event{held, free, held}},
		{0, 5000 * ms, []event{limit}},
		{0, 800 * ms, []event{limit, joined, held}},
		{400 * ms, 1000 * ms, []event{limit, joined}},
		{400 * ms, 400 * ms, []event{held}},
		{3000 * ms, 3000 * ms, []event{held, free}},
	} {
		wait := newLockWait(context.Background(), each.timeout, false)
		for n, line := range each.lines {
			wait.hearAt(line, wait.since+time.Duration(n)*300*ms)
		}
		if got := wait.length(); got != each.end {
			t.Errorf("wait %d ends after %v, and not after %v", i, got, each.end)
		}
		wait.close()
	}
}

func TestThePauseAfterALimitGrowsWithTheWait(t *testing.T) {
	const ms = time.Millisecond
	for waited, wanted := range map[time.Duration]time.Duration{0: 200 * ms, 1000 * ms: 500 * ms, time.Hour: 2000 * ms} {
		if got := pauseAfterLimit(waited); got != wanted {
			t.Errorf("after %v the pause is %v, and not %v", waited, got, wanted)
		}
	}
}
