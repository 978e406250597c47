package bellwether

// How long the work may take for a step, and to stop.

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"time"

	"bellwether/internal/platform"
)

const (
	statusOfStuck = 121                    // As of "bellwether run".
	lastWord      = 500 * time.Millisecond // A standard error that blocks holds up the exit so long.
	tooLate       = 100 * time.Millisecond // Work that waits for the end of its leadership returns sooner.
)

var errNoGrace = &RefusedError{"bad_request", "this daemon is too old for a grace: upgrade bellwetherd"}

func (e Election) checkPace() error {
	switch {
	case e.StuckAfter < 0:
		return &RefusedError{"bad_request", "StuckAfter must be positive, or zero for no limit"}
	case e.ExitWhenStuck && e.StuckAfter == 0:
		return &RefusedError{"bad_request", "ExitWhenStuck needs StuckAfter, which says when the work is stuck"}
	case e.Grace != 0 && e.Grace < time.Millisecond:
		return &RefusedError{"bad_request", fmt.Sprintf("Grace must be zero or at least 1ms, such as "+
			"30*time.Second, not %v", e.Grace)}
	}
	return nil
}

// checkGrace is for a daemon up to 0.4.0, which takes no grace, and waits for the handover_timeout of its file.
func (e Election) checkGrace(ctx context.Context, socket string) error {
	body, err := ask(ctx, socket, http.MethodGet, "/mesh", nil)
	if err != nil { // Not wrapped: a daemon that hangs refuses this request, but not for good.
		return fmt.Errorf("the daemon does not tell its handover_timeout now: %v", err)
	}
	defer body.Close()
	var mesh struct {
		Status struct {
			Elections []struct {
				Name      string
				TimeoutMs int64 `json:"handover_timeout_ms"`
			}
		}
	}
	if err := json.NewDecoder(body).Decode(&mesh); err != nil {
		return fmt.Errorf("the daemon does not tell its handover_timeout now: %v", err)
	}
	var timeoutMs int64
	for _, each := range mesh.Status.Elections {
		if each.Name == e.Name || each.Name == "default" && timeoutMs == 0 {
			timeoutMs = each.TimeoutMs
		}
	}
	if timeoutMs == 0 {
		return errNoGrace
	}
	if e.Grace.Milliseconds() >= timeoutMs-1000 {
		return &RefusedError{"bad_request", fmt.Sprintf("the grace must be more than 1 s below handover_timeout, "+
			"which is %d ms, or a hand-over never succeeds; raise that in the file, or upgrade the daemon",
			timeoutMs)}
	}
	return nil
}

// watch calls giveUp in another goroutine if the work gets stuck before it has returned, or else ends the process.
func (e Election) watch(lead *Leadership, returned <-chan struct{}, giveUp func()) {
	if e.StuckAfter == 0 {
		return
	}
	go func() {
		if !e.getsStuck(lead, returned) {
			return
		}
		if e.ExitWhenStuck {
			e.exitAsStuck(lead)
		}
		giveUp()
	}()
}

// Work that stops has no reason to ask any more, so it is not stuck within its grace.
func (e Election) getsStuck(lead *Leadership, returned <-chan struct{}) bool {
	var graceEndsAt time.Duration
	for ending := lead.ctx.Done(); ; {
		left := e.StuckAfter - lead.silence()
		if ofGrace := graceEndsAt - platform.Now(); ofGrace > left {
			left = ofGrace
		}
		if left <= 0 {
			return true
		}
		timer := time.NewTimer(left)
		select {
		case <-returned:
			timer.Stop()
			return false
		case <-ending:
			timer.Stop()
			if ending = nil; lead.TimeLeft() > 0 { // A lease that is lost allows no grace.
				graceEndsAt = platform.Now() + e.Grace
			}
		case <-timer.C:
		}
	}
}

// exitAsStuck does not use the logger, as the work may hold its lock.
func (e Election) exitAsStuck(lead *Leadership) {
	time.AfterFunc(lastWord, func() { os.Exit(statusOfStuck) })
	fmt.Fprintf(os.Stderr, "bellwether: %s: ending the process: %s has not called MayAct for %v\n", e.Name,
		lead.nameOfWork(), e.StuckAfter)
	os.Exit(statusOfStuck)
}

// noteReturn logs work that has outlasted its leadership.
func (e Election) noteReturn(lead *Leadership) {
	if late := platform.Now() - time.Duration(lead.validUntil.Load()); lead.Reason() != "" && late > tooLate {
		e.logf("%s has returned %.1f s after its last deadline (%s), so it may have run beside the next leader",
			lead.nameOfWork(), late.Seconds(), lead.Reason())
	}
}

func (l *Leadership) nameOfWork() string {
	if l.Shards == 0 {
		return "the work"
	}
	return fmt.Sprint("the work of shard ", l.Shard)
}
