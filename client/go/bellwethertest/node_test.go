package bellwethertest_test

import (
	"context"
	"errors"
	"io"
	"log"
	"testing"
	"time"

	"bellwether"
	"bellwether/bellwethertest"
)

func setUp(t *testing.T) (*bellwethertest.Node, bellwether.Election, context.Context, context.CancelFunc) {
	node := bellwethertest.NewNode(t)
	node.Patience = time.Minute
	ctx, cancel := context.WithCancel(context.Background())
	t.Cleanup(cancel)
	return node, bellwether.Election{
		Name: "orders", RunDir: node.RunDir, Metadata: map[string]any{"at": "here"}, Log: log.New(io.Discard, "", 0),
	}, ctx, cancel
}

func expect[T comparable](t *testing.T, got, wanted T) {
	t.Helper()
	if got != wanted {
		t.Fatalf("got %v, wanted %v", got, wanted)
	}
}

func TestAServiceLeadsAgainAfterARevokeAnExpiryAndARestart(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	tokens, reasons := make(chan uint64), make(chan string)
	go election.Lead(ctx, func(ctx context.Context, lead *bellwether.Leadership) error {
		tokens <- lead.Token
		<-ctx.Done()
		reasons <- lead.Reason()
		return nil
	})
	token := node.Grant()
	expect(t, <-tokens, token)
	node.Revoke(token, "drain")
	expect(t, node.HasStopped(token), false)
	expect(t, <-reasons, "drain")
	expect(t, node.AwaitStopped(token), bellwethertest.NoStatus)

	node.Vanish()
	node.Appear()
	token = node.Grant()
	expect(t, <-tokens, token)
	node.Lease = time.Millisecond
	node.Extend(token)
	expect(t, <-reasons, "expired")
}

func TestAJobIsSkippedOrTellsHowItEnded(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	failure, results := errors.New("no data"), make(chan error)
	call := func() {
		_, err := election.Once(ctx, time.Hour, func(context.Context, *bellwether.Leadership) error { return failure })
		results <- err
	}
	go call()
	node.Skip()
	expect(t, <-results == nil, true)
	go call()
	token := node.Grant()
	expect(t, <-results == failure, true)
	expect(t, node.HasStarted(token), true)
	expect(t, node.AwaitStopped(token), 1)
}

func TestEachShardHasItsOwnLeadershipAndOwner(t *testing.T) {
	node, election, ctx, cancel := setUp(t)
	leads, result := make(chan *bellwether.Leadership), make(chan error)
	go func() {
		result <- election.LeadShards(ctx, 12, func(ctx context.Context, lead *bellwether.Leadership) error {
			leads <- lead
			<-ctx.Done()
			return nil
		})
	}()
	third := node.GrantShard(3)
	expect(t, (<-leads).Shard, 3)
	fifth := node.GrantShard(5)
	kept := <-leads
	node.Revoke(third, "preempted")
	node.AwaitStopped(third)
	expect(t, kept.MayAct(), true)

	node.AnnounceShard(3, bellwether.Announcement{Leader: "b", Metadata: map[string]any{"at": "there"}})
	for shard, place := range map[int]string{3: "there", 5: "here"} {
		owner, err := election.AwaitOwner(ctx, shard)
		expect(t, err == nil && owner.Metadata["at"] == place, true)
	}
	cancel()
	expect(t, errors.Is(<-result, context.Canceled), true)
	expect(t, node.HasStopped(fifth), true)
}

func TestAShardFailsOrHangs(t *testing.T) {
	node, election, ctx, cancel := setUp(t)
	election.StuckAfter = time.Second
	result := make(chan error)
	go func() {
		result <- election.LeadShards(ctx, 12, func(_ context.Context, lead *bellwether.Leadership) error {
			if lead.Shard == 1 {
				select {}
			}
			return errors.New("a bad order")
		})
	}()
	for shard, isStuck := range []bool{false, true} {
		token := node.GrantShard(shard)
		expect(t, node.AwaitStopped(token), 1)
		expect(t, node.WasStuck(token), isStuck)
	}
	cancel()
	expect(t, errors.Is(<-result, context.Canceled), true)
}

func TestAWatcherHearsWhatIsAnnounced(t *testing.T) {
	node, election, ctx, _ := setUp(t)
	leaders := make(chan string, 8)
	go election.Watch(ctx, func(news bellwether.Announcement) { leaders <- news.Leader })
	expect(t, <-leaders, "")
	node.Announce(bellwether.Announcement{Leader: "b"})
	expect(t, <-leaders, "b")
}
