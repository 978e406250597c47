//go:build go1.20

package bellwethertest_test

// The cause of a context, which net/http returns in place of the error of that context since Go 1.23.

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"bellwether"
	"bellwether/bellwethertest"
)

func cutOffRequest(ctx context.Context) error {
	return &url.Error{Op: "Post", URL: "/payments", Err: context.Cause(ctx)}
}

func resultAfterCause(t *testing.T, take call, cause error, finish func(context.Context) error) error {
	ctx, cancel := context.WithCancelCause(context.Background())
	defer cancel(nil)
	return innerResult(t, ctx, take, func(*bellwethertest.Node, uint64) { cancel(cause) }, finish)
}

func TestWorkThatReturnsTheCauseOfItsContextIsInterruptedAndShowsThatCause(t *testing.T) {
	for _, take := range callsThatWorkOnce {
		for _, finish := range []func(context.Context) error{context.Cause, cutOffRequest} {
			cause := errors.New("a sibling has failed")
			err := resultAfterCause(t, take, cause, finish)
			expectError(t, err, bellwether.ErrInterrupted, "a sibling has failed")
			expect(t, errors.Is(err, cause), true)
		}
	}
}

func TestTheTimeoutOfASiblingDoesNotSayThatTheWorkHasNotBegun(t *testing.T) {
	for _, take := range callsThatWorkOnce {
		timeout := &bellwether.TimeoutError{Reason: "held", Text: "a sibling did not get its lock"}
		expectInterruptedAndNoTimeout(t, resultAfterCause(t, take, timeout, cutOffRequest), timeout)
	}
}

func TestAnotherErrorOfTheWorkIsNotTakenForTheCause(t *testing.T) {
	for _, take := range callsThatWorkOnce {
		failure := errors.New("no ledger")
		err := resultAfterCause(t, take, errors.New("a sibling has failed"), func(context.Context) error { return failure })
		expect(t, err == failure, true)
	}
}

func TestAShardWhoseRequestIsCutOffByACauseLogsNothing(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	outer := startOuterWork(t, ctx, true)
	cancel(errors.New("the program ends"))
	expect(t, outer.end(cutOffRequest(outer.ctx)), "")
}

func TestAShardThatMakesItsOwnFailureTheCauseIsLogged(t *testing.T) {
	failure := &url.Error{Op: "Post", URL: "/payments", Err: errors.New("connection refused")}
	ctx, cancel := context.WithCancelCause(context.Background())
	outer := startOuterWork(t, ctx, true)
	cancel(failure)
	expect(t, strings.Contains(outer.end(failure), "connection refused"), true)
}

func TestAFailureBesideARequestThatIsCutOffIsLogged(t *testing.T) {
	ctx, cancel := context.WithCancelCause(context.Background())
	outer := startOuterWork(t, ctx, true)
	cancel(errors.New("the program ends"))
	logged := outer.end(errors.Join(cutOffRequest(outer.ctx), errors.New("disk full")))
	expect(t, strings.Contains(logged, "disk full"), true)
}

func TestAFailureThatIsJoinedToTheCancellationIsLogged(t *testing.T) {
	failure := errors.New("disk full")
	forEachOuterWork(t, func(t *testing.T, isShard bool, take call) {
		for _, isInside := range []bool{false, true} {
			outer := startOuterWork(t, context.Background(), isShard)
			err := innerResult(t, outer.ctx, take, func(*bellwethertest.Node, uint64) { outer.revoke() },
				func(ctx context.Context) error {
					if isInside {
						return errors.Join(ctx.Err(), failure)
					}
					return ctx.Err()
				})
			if !isInside {
				err = errors.Join(err, failure)
			}
			expect(t, strings.Contains(outer.end(fmt.Errorf("the step: %w", err)), "disk full"), true)
		}
	})
}
