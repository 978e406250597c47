package bellwether

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"
)

// ErrInterrupted means that the leadership or the context ended while the job of Once or the work of Lock ran. The work
// may be half done or complete, and no host repeats the job in this slot. Such an error never matches the error of a
// context, ErrTimeout or a *TimeoutError, which are left to calls whose work has not begun. errors.Is and errors.As
// find any other error of the work, also if that error is the cause of the context.
var ErrInterrupted = errors.New("the leadership ended while the job ran")

const (
	notBegun = "this process has claimed the slot, but could not begin"
	early    = 250 * time.Millisecond // A timer that fires so much too early still means the next slot.
)

// Once calls job unless another call, on any host, has started it in the present slot of the length per. It reports
// whether the job ran here. Without an error, the job has succeeded here or has started elsewhere. The mesh
// records a job that returns while its daemon stops as interrupted, even if Once returns no error.
func (e Election) Once(ctx context.Context, per time.Duration, job Work) (ran bool, err error) {
	return e.OnceAt(ctx, time.Now().Add(early), per, job)
}

// OnceAt is Once for the slot of the time for which the run was planned. Days begin in the location of that time.
func (e Election) OnceAt(ctx context.Context, planned time.Time, per time.Duration, job Work) (ran bool, err error) {
	return e.call(ctx, planned, per, url.Values{}, job)
}

// MakeUp calls job for the past slot of the planned time, if that slot has failed or never started. Otherwise it
// returns a RefusedError. Without an error, the job has succeeded here.
func (e Election) MakeUp(ctx context.Context, planned time.Time, per time.Duration, job Work) error {
	_, err := e.call(ctx, planned, per, url.Values{"make_up": {"1"}, "time_form": {"planned"}}, job)
	return err
}

// MakeUpAgain is MakeUp that also takes a run that was interrupted or has no known end.
func (e Election) MakeUpAgain(ctx context.Context, planned time.Time, per time.Duration, job Work) error {
	_, err := e.call(ctx, planned, per, url.Values{"make_up": {"1"}, "time_form": {"planned"}, "again": {"1"}}, job)
	return err
}

func (e Election) call(
	ctx context.Context, planned time.Time, per time.Duration, query url.Values, job Work,
) (ran bool, err error) {
	_, offset := planned.Zone()
	query.Set("once_per", strconv.FormatFloat(per.Seconds(), 'f', -1, 64))
	query.Set("time", fmt.Sprint(planned.Unix()))
	query.Set("utc_offset", fmt.Sprint(offset))
	if timeout := e.timeoutOf(query); timeout > 0 {
		query.Set("wait_ms", fmt.Sprint(timeout.Milliseconds()))
	}
	s, grant, err := e.campaign(ctx, query)
	if refused := new(RefusedError); errors.As(err, &refused) && refused.Reason == "done" {
		return false, nil
	} else if err != nil {
		return false, err
	}
	defer s.close()
	reason, err := s.hold(ctx, e, grant, func(ctx context.Context, lead *Leadership) error {
		s.report("started", lead.Token, url.Values{})
		if ran = lead.MayAct(); !ran { // The report may have outlasted the deadline.
			return errors.New(notBegun)
		}
		return job(ctx, lead)
	})
	outcome, end := url.Values{}, endOf(ctx)
	if !ran {
		outcome.Set("unused", "1")
	}
	switch {
	case reason != "":
		err = interrupted(ctx, ErrInterrupted.Error(), reason, err)
	case end != nil && !ran:
		err = end
	case end != nil:
		err = cutShort(ctx, end, err)
	case err != nil:
		outcome.Set("status", "1")
	default:
		outcome.Set("status", "0")
	}
	if s.isStuck {
		return ran, err
	}
	if isAccepted := s.report("stopped", s.token, outcome); err == nil && !isAccepted {
		err = fmt.Errorf("%w: the daemon has not accepted its success", ErrInterrupted)
	}
	return ran, err
}
