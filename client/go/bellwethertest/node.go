// Package bellwethertest has a fake node to test programs that lead or follow. It has no mesh, does what the test
// tells it to do, and works on macOS and Windows, too.
//
//	node := bellwethertest.NewNode(t)
//	go runMyService(ctx, node.RunDir) // Or set BELLWETHER_RUN_DIR.
//	token := node.Grant()
//	node.Revoke(token, "stepdown")
//	node.AwaitStopped(token)
package bellwethertest

import (
	"net/http"
	"os"
	"sync"
	"time"

	"bellwether"
	"bellwether/internal/platform"
)

// NoStatus is the status of work that has stopped without saying how it ended.
const NoStatus = -1

const (
	noShard    = -1
	firstLease = time.Minute
)

// T is the part of testing.TB that a Node needs.
type T interface {
	Helper()
	Cleanup(func())
	Fatalf(format string, values ...any)
}

// A Node knows one election, whatever the program calls it, and speaks to the process that asked last to lead. Each
// call of Once has a slot of its own. Call its methods from the goroutine of the test, which they may fail.
// Calls of Lock with one name get the lock in the order in which they have asked, each at its own Grant.
// Like a daemon, it refuses a bad name, a bad period, and a fraction in the metadata.
type Node struct {
	RunDir string

	// Lease is how far from now Grant and Extend set the deadline. It is a minute at first. The process reports work
	// that is stuck, or a shard with Forks, when its deadline has passed; with that minute it reports at once.
	Lease time.Duration

	Patience time.Duration // How long the test waits for the program. 5 s at first.

	t          T
	server     *http.Server
	mutex      sync.Mutex
	candidates []*stream
	watchers   []*stream
	news       map[int]bellwether.Announcement // For each shard, and for noShard.
	grants     map[uint64]*grant
	lastToken  uint64
	sessions   int
	refused    string // For a test that waits in vain, while its program has swallowed the error.
}

type grant struct {
	holder                                      *stream
	shard, status                               int
	isRevoked, hasStarted, hasStopped, wasStuck bool
}

// NewNode starts a node that ends with the test.
func NewNode(t T) *Node {
	t.Helper()
	folder, err := os.MkdirTemp("", "bellwether-") // The folder of the test may be too long for a socket.
	if err != nil {
		t.Fatalf("bellwethertest: %v", err)
	}
	n := &Node{
		RunDir: folder, Lease: firstLease, Patience: 5 * time.Second, t: t, lastToken: 1000,
		news: map[int]bellwether.Announcement{noShard: {Reason: "unknown"}}, grants: map[uint64]*grant{},
	}
	t.Cleanup(func() {
		n.Vanish()
		os.RemoveAll(folder)
	})
	n.Appear()
	return n
}

// Grant waits until a process calls Lead, Once or Lock, and lets it lead. It returns the token. For a lock, Grant also
// waits until the last holder has let go.
func (n *Node) Grant() uint64 {
	n.t.Helper()
	return n.GrantShard(noShard)
}

// GrantShard waits until a process calls LeadShards, and gives it that shard. It returns the token.
func (n *Node) GrantShard(shard int) uint64 {
	n.t.Helper()
	holder := n.awaitStream("no process wants to lead", func() *stream { return n.next(shard) })
	if shard >= holder.shards || shard < 0 && holder.shards > 0 {
		n.t.Fatalf("bellwethertest: the process stands for %d shards: use Grant for none, and GrantShard from 0 on",
			holder.shards)
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.lastToken++
	n.grants[n.lastToken] = &grant{holder: holder, shard: shard, status: NoStatus}
	if holder.isLock {
		holder.lockToken = n.lastToken
	}
	n.sayLease("granted", n.lastToken, fields{"shard": shard, "nominal": n.Lease == firstLease})
	n.announce(shard, bellwether.Announcement{
		Leader: "fake", IsLeader: true, Token: n.lastToken, Reason: "elected", Metadata: holder.metadata})
	return n.lastToken
}

// Extend moves the deadline of a token to Lease from now.
func (n *Node) Extend(token uint64) {
	n.t.Helper()
	n.with(token, func(g *grant) { n.sayLease("extended", token, fields{"shards": []int{g.shard}}) })
}

// Revoke asks the process to stop. As with a real node, the process may finish what it has begun.
func (n *Node) Revoke(token uint64, reason string) {
	n.t.Helper()
	n.with(token, func(g *grant) {
		g.isRevoked = true
		g.holder.say(fields{"event": "revoke", "token": token, "shard": g.shard, "reason": reason})
	})
}

// Lose ends the session of the process, which must stop at once. docs/sessions.md lists the reasons. Among the calls
// of a lock, Lose takes the holder.
func (n *Node) Lose(reason, text string) {
	n.t.Helper()
	candidate := n.candidate()
	n.mutex.Lock()
	defer n.mutex.Unlock()
	candidate.say(fields{"event": "lost", "reason": reason, "text": text, "final": finalReasons[reason]})
	n.drop(candidate)
}

// Skip tells a call of Once that the job of its slot has started on another host.
func (n *Node) Skip() {
	n.t.Helper()
	n.Lose("done", "the job of this slot has started on another host")
}

// AwaitStopped waits until the process says that it has stopped acting with this token. It returns how the job or the
// work of a shard has ended: 0 for success, 1 for an error, or NoStatus.
func (n *Node) AwaitStopped(token uint64) (status int) {
	n.t.Helper()
	n.await("the process has not stopped acting", func() bool { return n.HasStopped(token) })
	n.with(token, func(g *grant) { status = g.status })
	return status
}

// HasStopped reports whether the process has said that it acts with this token no more.
func (n *Node) HasStopped(token uint64) (yes bool) {
	n.t.Helper()
	n.with(token, func(g *grant) { yes = g.hasStopped })
	return yes
}

// HasStarted reports whether a call of Once has begun its job with this token.
func (n *Node) HasStarted(token uint64) (yes bool) {
	n.t.Helper()
	n.with(token, func(g *grant) { yes = g.hasStarted })
	return yes
}

// WasStuck reports whether the process has given up this token because of StuckAfter. Its status is 1 then.
func (n *Node) WasStuck(token uint64) (yes bool) {
	n.t.Helper()
	n.with(token, func(g *grant) { yes = g.wasStuck })
	return yes
}

// Announce tells all that ask which node leads. While another node leads, calls of Lock hear that their lock is held.
func (n *Node) Announce(news bellwether.Announcement) { n.AnnounceShard(noShard, news) }

// AnnounceShard tells all that ask which node owns that shard.
func (n *Node) AnnounceShard(shard int, news bellwether.Announcement) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.announce(shard, news)
}

func (n *Node) sayLease(event string, token uint64, line fields) {
	now := platform.Now()
	line["event"], line["token"], line["clock_ns"], line["valid_until_ns"] = event, token, now, now+n.Lease
	n.grants[token].holder.say(line)
}

func (n *Node) with(token uint64, use func(*grant)) {
	n.t.Helper()
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.grants[token] == nil {
		n.t.Fatalf("bellwethertest: the token %d was not granted", token)
	}
	use(n.grants[token])
}

func (n *Node) candidate() *stream {
	n.t.Helper()
	return n.awaitStream("no process wants to lead", func() *stream {
		if len(n.candidates) == 0 {
			return nil
		}
		last := n.candidates[len(n.candidates)-1]
		if last.isLock {
			return n.firstFor(last)
		}
		return last
	})
}

// next returns the stream that gets the next grant, or nil.
func (n *Node) next(shard int) *stream {
	if s := n.nextForLock(); s != nil && shard == noShard {
		return s
	}
	for i := len(n.candidates) - 1; i >= 0; i-- {
		if s := n.candidates[i]; !s.isLock {
			return s
		}
	}
	return nil
}

func (n *Node) awaitStream(complaint string, choose func() *stream) (chosen *stream) {
	n.t.Helper()
	n.await(complaint, func() bool {
		n.mutex.Lock()
		defer n.mutex.Unlock()
		chosen = choose()
		return chosen != nil
	})
	return chosen
}

func (n *Node) await(complaint string, condition func() bool) {
	n.t.Helper()
	for end := time.Now().Add(n.Patience); !condition(); time.Sleep(2 * time.Millisecond) {
		if time.Now().After(end) {
			n.mutex.Lock()
			refused := n.refused
			n.mutex.Unlock()
			n.t.Fatalf("bellwethertest: %s within %v%s", complaint, n.Patience, refused)
		}
	}
}
