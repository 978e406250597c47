package bellwethertest_test

// Work that has begun never gives the result of a wait that gave up.

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"
	"testing"
	"time"

	"bellwether"
	"bellwether/bellwethertest"
)

type call func(bellwether.Election, context.Context, bellwether.Work) error

var callsThatWorkOnce = map[string]call{
	"Lock": bellwether.Election.Lock,
	"Once": func(e bellwether.Election, ctx context.Context, job bellwether.Work) error {
		_, err := e.Once(ctx, time.Hour, job)
		return err
	},
}

// A timedOut is a context whose deadline passes when the test cancels it.
type timedOut struct{ context.Context }

func (c timedOut) Value(any) any { return nil } // Or a child would copy the error of the inner context.

func (c timedOut) Err() error {
	if c.Context.Err() == nil {
		return nil
	}
	return context.DeadlineExceeded
}

// resultAfter ends the context of the work in that way, and the work then returns what finish gives.
func resultAfter(t *testing.T, take call, way string, finish func(context.Context) error) error {
	node, election, ctx, cancel := setUp(t)
	if way == "deadline" {
		ctx = timedOut{ctx}
	}
	begun := make(chan struct{})
	result := aside(func() error {
		return take(election, ctx, func(ctx context.Context, _ *bellwether.Leadership) error {
			close(begun)
			<-ctx.Done()
			return finish(ctx)
		})
	})
	token := node.Grant()
	<-begun
	if way == "loss" {
		node.Revoke(token, "shutdown")
	} else {
		cancel()
	}
	expect(t, node.AwaitStopped(token), bellwethertest.NoStatus)
	return <-result
}

func forEachEnd(t *testing.T, test func(t *testing.T, take call, way string)) {
	for name, take := range callsThatWorkOnce {
		for _, way := range []string{"cancel", "deadline", "loss"} {
			t.Run(name+" after "+way, func(t *testing.T) { test(t, take, way) })
		}
	}
}

func isOfContext(err error) bool {
	return errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

func TestWorkThatEndsWithItsContextIsInterrupted(t *testing.T) {
	forEachEnd(t, func(t *testing.T, take call, way string) {
		for _, finish := range []func(context.Context) error{
			func(context.Context) error { return nil },
			context.Context.Err,
			func(ctx context.Context) error { return fmt.Errorf("the payment: %w", ctx.Err()) },
		} {
			err := resultAfter(t, take, way, finish)
			expectError(t, err, bellwether.ErrInterrupted, "")
			expect(t, strings.Contains(err.Error(), "the context ended"), way != "loss")
			expect(t, isOfContext(err) || errors.Is(err, bellwether.ErrTimeout), false)
			expect(t, errors.As(err, new(net.Error)), false)
		}
	})
}

func TestAnyOtherErrorOfTheWorkStaysVisible(t *testing.T) {
	forEachEnd(t, func(t *testing.T, take call, way string) {
		failure := &fs.PathError{Op: "open", Path: "ledger", Err: fs.ErrNotExist}
		err := resultAfter(t, take, way, func(context.Context) error { return failure })
		var found *fs.PathError
		expect(t, errors.Is(err, fs.ErrNotExist) && errors.As(err, &found) && found == failure, true)
		expect(t, errors.Is(err, bellwether.ErrInterrupted), way == "loss")
		expect(t, isOfContext(err), false)
	})
}

func expectInterruptedAndNoTimeout(t *testing.T, err error, timeout *bellwether.TimeoutError) {
	t.Helper()
	expectError(t, err, bellwether.ErrInterrupted, timeout.Text)
	expect(t, errors.Is(err, bellwether.ErrTimeout) || errors.Is(err, timeout), false)
	expect(t, errors.As(err, new(*bellwether.TimeoutError)), false)
}

func TestAnInterruptedCallHidesTheTimeoutOfAnInnerLock(t *testing.T) {
	for _, take := range callsThatWorkOnce {
		timeout := &bellwether.TimeoutError{Reason: "held", Text: "the inner lock is held"}
		err := resultAfter(t, take, "loss", func(context.Context) error { return fmt.Errorf("the step: %w", timeout) })
		expectInterruptedAndNoTimeout(t, err, timeout)
	}
}

// An overdue is a context whose deadline has passed, and whose timer has not fired yet.
type overdue struct{ context.Context }

func (overdue) Deadline() (time.Time, bool) { return time.Unix(0, 0), true }

func TestWorkThatNoticesTheDeadlineBeforeItsContextIsInterrupted(t *testing.T) {
	for _, take := range callsThatWorkOnce {
		node, election, ctx, _ := setUp(t)
		result := aside(func() error {
			return take(election, overdue{ctx}, func(context.Context, *bellwether.Leadership) error {
				return context.DeadlineExceeded
			})
		})
		node.Grant()
		expectError(t, <-result, bellwether.ErrInterrupted, "")
	}
}

func TestAWaitThatEndsWithItsContextGivesThatErrorBare(t *testing.T) {
	for _, take := range callsThatWorkOnce {
		_, election, ctx, _ := setUp(t)
		ctx, cancel := context.WithTimeout(ctx, 50*time.Millisecond)
		expect(t, take(election, ctx, nothing) == context.DeadlineExceeded, true)
		cancel()
	}
}
