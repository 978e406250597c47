package bellwether

import (
	"testing"
	"time"
)

const ms = time.Millisecond

// A watched is a vigil with a clock that the test moves.
type watched struct {
	vigil
	now, lease time.Duration
	shown      event
}

// afterHeartbeats has heard so many deadlines in time.
func afterHeartbeats(count int, heartbeat, lease time.Duration) *watched {
	w := &watched{now: time.Hour, lease: lease}
	for i := 0; i < count; i++ {
		w.now += heartbeat
		w.read(w.now)
	}
	return w
}

func (w *watched) read(sentAt time.Duration) {
	w.shown = event{SentAt: sentAt, ValidUntil: sentAt + w.lease}
	w.hear(w.shown, w.now)
}

func (w *watched) lookNow() time.Duration { return w.look(longer(w.shown.stopAt()-w.now, 0), w.now) }

// untilEnd is how long the work goes on if the daemon says nothing.
func (w *watched) untilEnd() time.Duration {
	start := w.now
	for wait := w.lookNow(); wait > 0; wait = w.lookNow() {
		w.now += wait
	}
	return w.now - start
}

func TestWithoutAStallTheWorkEndsATenthOfTheLeaseBeforeItsDeadline(t *testing.T) {
	for _, lease := range []time.Duration{300 * ms, time.Second, 18 * time.Second} {
		if got := afterHeartbeats(3, 50*ms, lease).untilEnd(); got != lease*9/10 {
			t.Errorf("with a lease of %v, the work has ended after %v", lease, got)
		}
	}
}

func TestAfterAStallTheWorkGoesOnForTheMarginOrAHeartbeatAndAHalf(t *testing.T) {
	for _, each := range []struct {
		heard                    int
		heartbeat, lease, wanted time.Duration
	}{
		{3, 50 * ms, 300 * ms, 150 * ms},
		{3, 100 * ms, 1100 * ms, 500 * ms},
		{3, 250 * ms, 18000 * ms, 500 * ms},
		{3, 1000 * ms, 10000 * ms, 1500 * ms},
		{0, 1000 * ms, 10000 * ms, 3750 * ms}, // The heartbeat is not known yet.
	} {
		w := afterHeartbeats(each.heard, each.heartbeat, each.lease)
		sentAt := w.now + each.heartbeat
		w.now += time.Minute
		if each.heard > 0 && w.lookNow() == 0 {
			t.Errorf("%v: the work has ended before the line that waits was read", each)
		}
		w.read(sentAt)
		if got := w.untilEnd(); got != each.wanted {
			t.Errorf("%v: the work has ended after %v", each, got)
		}
	}
}

func TestAProcessThatStallsAgainAndAgainStillEndsItsWork(t *testing.T) {
	w, stalls := afterHeartbeats(3, 50*ms, time.Second), 0
	for ; w.lookNow() > 0 && stalls < 100; stalls++ {
		w.now += time.Minute
	}
	if stalls != 6 {
		t.Errorf("the work has ended after %d stalls", stalls)
	}
}
