package bellwether

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strconv"
	"time"
)

var (
	// ErrTimeout means that the wait for the leadership took longer than Election.Timeout.
	ErrTimeout = errors.New("this process did not lead in time")

	// ErrInterrupted means that the leadership ended while the job of Once ran. No host repeats it in this slot.
	ErrInterrupted = errors.New("the leadership ended while the job ran")
)

const notBegun = "this process has claimed the slot, but could not begin"

// Work is what the leader does. Its context ends when the process shall stop, at the latest shortly before its
// deadline. Work must return only when all its goroutines and child processes have stopped, because the next leader
// may then begin at once. If it panics, the next leader waits for the last deadline or the end of this process.
type Work func(ctx context.Context, lead *Leadership) error

// Lead calls work each time that this process becomes the leader, also after a restart of the daemon.
//
// If work returns while it still leads, Lead gives up the leadership and returns its result. Otherwise Lead returns
// the error of ctx, ErrTimeout or a *RefusedError, and logs the errors of work that had lost the leadership.
func (e Election) Lead(ctx context.Context, work Work) error {
	for ctx.Err() == nil {
		if again, err := e.serveTerm(ctx, work); !again {
			return err
		}
	}
	return ctx.Err()
}

func (e Election) serveTerm(ctx context.Context, work Work) (again bool, err error) {
	s, grant, err := e.campaign(ctx, url.Values{})
	if err != nil {
		return false, err
	}
	defer s.close()
	reason, err := s.hold(ctx, grant, work)
	s.report("stopped", s.token, url.Values{})
	if reason == "" && err == nil {
		return false, ctx.Err()
	}
	if reason != "" && err != nil && !errors.Is(err, context.Canceled) {
		e.logf("the work failed after its leadership had ended (%s): %v", reason, err)
	}
	return reason != "", err
}

// Once calls job unless another call, on any host, has started it in the present slot of the length per. It reports
// whether the job ran here. Without an error, the job has succeeded here or has started elsewhere.
func (e Election) Once(ctx context.Context, per time.Duration, job Work) (ran bool, err error) {
	if e.Timeout == 0 {
		e.Timeout = time.Minute
	}
	now := time.Now() // Read once, so that a second connection asks for the same slot.
	_, offset := now.Zone()
	s, grant, err := e.campaign(ctx, url.Values{
		"once_per":   {strconv.FormatFloat(per.Seconds(), 'f', -1, 64)},
		"time":       {fmt.Sprint(now.Unix())},
		"utc_offset": {fmt.Sprint(offset)},
	})
	if err != nil {
		return false, e.unlessTaken(err)
	}
	defer s.close()
	reason, err := s.hold(ctx, grant, func(ctx context.Context, lead *Leadership) error {
		s.report("started", lead.Token, url.Values{})
		if ran = lead.MayAct(); !ran { // The report may have outlasted the deadline.
			return errors.New(notBegun)
		}
		return job(ctx, lead)
	})
	outcome := url.Values{}
	switch {
	case reason != "" && err != nil:
		err = fmt.Errorf("%w: %s: %v", ErrInterrupted, reason, err)
	case reason != "":
		err = fmt.Errorf("%w: %s", ErrInterrupted, reason)
	case ctx.Err() != nil:
		err = ctx.Err()
	case err != nil:
		outcome.Set("status", "1")
	default:
		outcome.Set("status", "0")
	}
	s.report("stopped", s.token, outcome)
	return ran, err
}

// unlessTaken returns nil if err only says that another call has the slot.
func (e Election) unlessTaken(err error) error {
	var refused *RefusedError
	if !errors.As(err, &refused) || refused.Reason != "done" && refused.Reason != "overlap" {
		return err
	}
	if refused.Reason == "overlap" {
		e.logf("skipping the job: %v", err)
	}
	return nil
}

// campaign opens one session after the other, until one leads.
func (e Election) campaign(ctx context.Context, query url.Values) (s *session, grant event, err error) {
	metadata, err := e.wishes(query)
	if err != nil {
		return nil, event{}, err
	}
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	if e.Timeout != 0 {
		defer time.AfterFunc(e.Timeout, cancel).Stop()
	}
	err = e.retry(waiting, func() error {
		socket, err := find(e.RunDir)
		if err != nil {
			return err
		}
		s = open(socket, e.path("/lead/"), query, metadata)
		if grant, err = s.awaitGrant(waiting); err == nil {
			return nil
		}
		s.close()
		if s.token != 0 && s.joined.Slot != 0 {
			return &RefusedError{"interrupted", notBegun + ": " + err.Error()}
		}
		return err
	})
	if err != nil && ctx.Err() != nil {
		err = ctx.Err()
	} else if err != nil && !errors.As(err, new(*RefusedError)) {
		err = fmt.Errorf("%w (%v): %v", ErrTimeout, e.Timeout, err)
	}
	return s, grant, err
}

// wishes adds the parameters of a session to query, and returns the body of its request.
func (e Election) wishes(query url.Values) ([]byte, error) {
	if e.Priority != 0 {
		query.Set("priority", fmt.Sprint(e.Priority))
	}
	if e.Forks {
		query.Set("forks", "1")
	}
	if e.Metadata == nil {
		return nil, nil
	}
	return json.Marshal(e.Metadata)
}
