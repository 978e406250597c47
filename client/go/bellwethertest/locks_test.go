package bellwethertest_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"bellwether"
	"bellwether/bellwethertest"
)

func aside(call func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- call() }()
	return result
}

func nothing(context.Context, *bellwether.Leadership) error { return nil }

func expectError(t *testing.T, err, kind error, text string) {
	t.Helper()
	if !errors.Is(err, kind) || !strings.Contains(fmt.Sprint(err), text) {
		t.Fatalf("got %v, wanted %q of the kind %v", err, text, kind)
	}
}

func TestCallsOfALockRunOneAfterTheOtherAndLeaveNoGoroutine(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	before := runtime.NumGoroutine()
	var inside, runs atomic.Int32
	var results []<-chan error
	for i := 0; i < 32; i++ {
		results = append(results, aside(func() error {
			return election.Lock(ctx, func(_ context.Context, lock *bellwether.Leadership) error {
				defer inside.Add(-1)
				runs.Add(1)
				isAlone := inside.Add(1) == 1
				time.Sleep(5 * time.Millisecond)
				if !isAlone || !lock.MayAct() {
					return errors.New("the work does not have the lock to itself")
				}
				return nil
			})
		}))
	}
	for range results {
		node.Grant()
	}
	for _, result := range results {
		expectError(t, <-result, nil, "")
	}
	expect(t, runs.Load(), 32)
	for end := time.Now().Add(time.Minute); runtime.NumGoroutine() > before; time.Sleep(time.Millisecond) {
		expect(t, time.Now().Before(end), true)
	}
}

func TestALockGivesTheErrorOfItsWorkAndIsFreeThen(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	failure := errors.New("no data")
	result := aside(func() error {
		return election.Lock(ctx, func(context.Context, *bellwether.Leadership) error { return failure })
	})
	token := node.Grant()
	expect(t, <-result == failure, true)
	expect(t, node.HasStopped(token), true)
	expect(t, node.AwaitStopped(token), 1)
}

func TestWorkThatLosesItsLockIsToldAndFailsThoughItReturnsNil(t *testing.T) {
	for reason, end := range map[string]func(*bellwethertest.Node, uint64){
		"shutdown": func(node *bellwethertest.Node, token uint64) { node.Revoke(token, "shutdown") },
		"silent":   func(node *bellwethertest.Node, _ uint64) { node.Lose("silent", "nothing was heard") },
		"expired":  func(node *bellwethertest.Node, token uint64) { node.Lease = time.Millisecond; node.Extend(token) },
	} {
		node, election, ctx, _ := setUp(t)
		begun := make(chan struct{})
		result := aside(func() error {
			return election.Lock(ctx, func(ctx context.Context, _ *bellwether.Leadership) error {
				close(begun)
				<-ctx.Done()
				return nil
			})
		})
		token := node.Grant()
		<-begun
		end(node, token)
		expectError(t, <-result, bellwether.ErrInterrupted, "the lock was lost while the work ran: "+reason)
	}
}

func TestALockIsInterruptedIfItsDaemonHasDied(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	turn := make(chan struct{})
	result := aside(func() error {
		return election.Lock(ctx, func(context.Context, *bellwether.Leadership) error { <-turn; <-turn; return nil })
	})
	node.Grant()
	turn <- struct{}{}
	node.Vanish()
	turn <- struct{}{}
	expectError(t, <-result, bellwether.ErrInterrupted, "has not accepted")
}

func TestAGrantThatHasRunOutIsNoRunOfALock(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	var tokens []uint64
	result := aside(func() error {
		return election.Lock(ctx, func(_ context.Context, lock *bellwether.Leadership) error {
			tokens = append(tokens, lock.Token)
			return nil
		})
	})
	node.Lease = 0
	node.Revoke(node.Grant(), "shutdown")
	node.Lease = time.Hour
	token := node.Grant()
	expectError(t, <-result, nil, "")
	expect(t, fmt.Sprint(tokens), fmt.Sprint([]uint64{token}))
}

func TestANestedCallWaitsForItselfAndItsTimeoutLeavesTheOuterLockAlone(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	var logged strings.Builder
	election.Log = log.New(&logged, "", 0)
	inner := make(chan error, 1)
	result := aside(func() error {
		return election.Lock(ctx, func(ctx context.Context, _ *bellwether.Leadership) error {
			inner <- election.TryLock(ctx, nothing)
			return nil
		})
	})
	node.Grant()
	expectError(t, <-inner, bellwether.ErrTimeout, `the lock in time (0s): another call holds the lock "orders"`)
	expectError(t, <-result, nil, "")
	expect(t, logged.String(), "")
}

func TestALockThatAnotherNodeHoldsTimesOutOrIsCancelled(t *testing.T) {
	node, election, ctx, cancel := setUp(t)
	node.Announce(bellwether.Announcement{Leader: "b"})
	endless := aside(func() error { return election.Lock(ctx, nothing) })
	hasty := election
	hasty.Timeout = 300 * time.Millisecond
	start := time.Now()
	expectError(t, hasty.Lock(ctx, nothing), bellwether.ErrTimeout, "the lock in time")
	expect(t, time.Since(start) >= hasty.Timeout, true)
	expectError(t, election.TryLock(ctx, nothing), bellwether.ErrTimeout, "another call holds")
	cancel()
	expectError(t, <-endless, context.Canceled, "")
}

func TestALockTriesAgainAfterALimitAndLogsNothing(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	var logged strings.Builder
	election.Log = log.New(&logged, "", 0)
	result := aside(func() error { return election.Lock(ctx, nothing) })
	node.Lose("limit", "too many new names")
	node.Grant()
	expectError(t, <-result, nil, "")
	expect(t, logged.String(), "")
}

func TestTheFakeGivesTheWordsForAHolderAndForNoDaemon(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	var timeout *bellwether.TimeoutError
	node.Announce(bellwether.Announcement{Leader: "b"})
	expect(t, errors.As(election.TryLock(ctx, nothing), &timeout) && timeout.Reason == "held", true)
	node.Vanish()
	election.Timeout = time.Millisecond
	expect(t, errors.As(election.Lock(ctx, nothing), &timeout) && timeout.Reason == "no_daemon", true)
}

func TestALockTakesNoPriority(t *testing.T) {
	_, election, ctx, _ := setUp(t)
	election.Priority = 7
	expect(t, errors.As(election.Lock(ctx, nothing), new(*bellwether.RefusedError)), true)
}
