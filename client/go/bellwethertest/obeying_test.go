package bellwethertest_test

// Work that only passes on its cancellation has not failed, also if that error comes from an inner Lock or Once.

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"
	"testing"
	"time"

	"bellwether"
	"bellwether/bellwethertest"
)

// An outerWork is a service or a shard that leads. The test plays its work: it reads ctx, and then calls end.
type outerWork struct {
	ctx    context.Context
	asked  string // How the line begins that logs a result which is no sure failure.
	revoke func()
	end    func(result error) (logged string)
}

func startOuterWork(t *testing.T, ctx context.Context, isShard bool) outerWork {
	node, election, _, _ := setUp(t)
	var logged strings.Builder
	election.Log = log.New(&logged, "", 0)
	ctx, cancel := context.WithCancel(ctx)
	t.Cleanup(cancel)
	contexts, results := make(chan context.Context), make(chan error)
	work := func(ctx context.Context, _ *bellwether.Leadership) error {
		contexts <- ctx
		return <-results
	}
	var token uint64
	var ended <-chan error
	name := "the work"
	if isShard {
		name += " of shard 0"
		ended = aside(func() error { return election.LeadShards(ctx, 1, work) })
		token = node.GrantShard(0)
	} else {
		ended = aside(func() error { return election.Lead(ctx, work) })
		token = node.Grant()
	}
	asked := "bellwether: orders: " + name + " was asked to stop, and has returned: "
	return outerWork{<-contexts, asked, func() { node.Revoke(token, "drain") }, func(result error) string {
		results <- result
		if node.AwaitStopped(token) == 1 {
			election.Log.Print("the mesh was told of a failure")
		}
		cancel()
		<-ended
		return logged.String()
	}}
}

// innerResult makes a call under ctx, and calls stop while its work runs. That work then returns what finish gives.
func innerResult(
	t *testing.T, ctx context.Context, take call, stop func(*bellwethertest.Node, uint64),
	finish func(context.Context) error,
) error {
	node, election, _, _ := setUp(t)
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
	stop(node, token)
	return <-result
}

func forEachOuterWork(t *testing.T, test func(t *testing.T, isShard bool, take call)) {
	for name, take := range callsThatWorkOnce {
		t.Run(name+" in a service", func(t *testing.T) { test(t, false, take) })
		t.Run(name+" in a shard", func(t *testing.T) { test(t, true, take) })
	}
}

func TestWorkThatPassesOnItsCancellationThroughAnInnerCallHasNotFailed(t *testing.T) {
	forEachOuterWork(t, func(t *testing.T, isShard bool, take call) {
		for _, finish := range []func(context.Context) error{
			func(context.Context) error { return nil },
			func(ctx context.Context) error { return fmt.Errorf("the payment: %w", ctx.Err()) },
		} {
			for _, way := range []string{"cancel", "drain", "shutdown"} {
				ctx, cancel := context.WithCancel(context.Background())
				outer := startOuterWork(t, ctx, isShard)
				err := innerResult(t, outer.ctx, take, func(node *bellwethertest.Node, token uint64) {
					if way == "cancel" {
						cancel()
					} else if way == "drain" {
						outer.revoke()
					} else {
						node.Revoke(token, "shutdown")
					}
				}, finish)
				if way == "shutdown" { // The inner call has heard of that first.
					outer.revoke()
					<-outer.ctx.Done()
				}
				expectError(t, err, bellwether.ErrInterrupted, "")
				expect(t, outer.end(fmt.Errorf("the step: %w", err)), outer.asked+"the step: "+err.Error()+"\n")
				cancel()
			}
		}
	})
}

// A joined matches two errors, as that of errors.Join does since Go 1.20.
type joined []error

func (j joined) Error() string        { return fmt.Sprint(j[0], "; ", j[1]) }
func (j joined) Is(target error) bool { return errors.Is(j[0], target) || errors.Is(j[1], target) }

func TestAFailureAtAStopIsLoggedInEachShapeAndTheBareCancellationIsNot(t *testing.T) {
	full := errors.New("disk full")
	for _, result := range []error{
		nil, context.Canceled, full, joined{context.Canceled, full},
		fmt.Errorf("%w; the last batch: %v", context.Canceled, full), fmt.Errorf("%v: %w", full, context.Canceled),
	} {
		for _, isShard := range []bool{false, true} {
			for _, isDrained := range []bool{false, true} {
				ctx, cancel := context.WithCancel(context.Background())
				outer := startOuterWork(t, ctx, isShard)
				if isDrained {
					outer.revoke()
				} else {
					cancel()
				}
				<-outer.ctx.Done()
				logged := outer.end(result)
				expect(t, logged == "", result == nil || result == context.Canceled)
				expect(t, strings.Count(logged, "disk full"), strings.Count(logged, "\n"))
				cancel()
			}
		}
	}
}

func TestAStopOfTheDaemonIsNoFailureIfTheOuterWorkHearsOfItAfterItsReturn(t *testing.T) {
	forEachOuterWork(t, func(t *testing.T, isShard bool, take call) {
		for try := 0; try < 5; try++ { // The best try counts, because the host may stall.
			outer := startOuterWork(t, context.Background(), isShard)
			err := innerResult(t, outer.ctx, take, func(node *bellwethertest.Node, token uint64) {
				node.Revoke(token, "shutdown")
			}, context.Context.Err)
			revoked := aside(func() error { time.Sleep(100 * time.Millisecond); outer.revoke(); return nil })
			logged := outer.end(err)
			if <-revoked; logged == "" {
				return
			}
		}
		t.Error("the mesh or the log was told of a failure")
	})
}

func TestAFailureInsideAnInnerCallIsLoggedAlsoAtAHandOver(t *testing.T) {
	forEachOuterWork(t, func(t *testing.T, isShard bool, take call) {
		outer := startOuterWork(t, context.Background(), isShard)
		err := innerResult(t, outer.ctx, take, func(node *bellwethertest.Node, token uint64) {
			node.Revoke(token, "shutdown")
		}, func(context.Context) error { return errors.New("no ledger") })
		outer.revoke()
		<-outer.ctx.Done()
		expect(t, strings.Contains(outer.end(err), "no ledger"), true)
	})
}

func TestAShardThatEndsItsProgramBecauseItHasLostALockIsLogged(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	outer := startOuterWork(t, ctx, true)
	err := innerResult(t, outer.ctx, bellwether.Election.Lock, func(node *bellwethertest.Node, token uint64) {
		node.Revoke(token, "expired")
	}, context.Context.Err)
	cancel()
	expect(t, strings.Contains(outer.end(err), "the lock was lost"), true)
}
