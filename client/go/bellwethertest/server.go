package bellwethertest

// What a program asks of the fake node: docs/http.md.

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"bellwether"
	"bellwether/internal/platform"
)

const (
	alive     = `{"event":"alive"}` + "\n"
	cleanStop = "143" // It is no result of the work, so a test sees no status.
)

type fields map[string]any

// A stream is an answer that stays open. The mutex of the node guards it.
type stream struct {
	writer   http.ResponseWriter
	path     string
	secret   string
	shards   int
	isJob    bool
	metadata map[string]any
	ended    chan struct{}

	isLock    bool   // Only a call of Lock has these three.
	lockToken uint64 // Zero while the call waits.
	knowsHeld bool
}

func (s *stream) hasEnded() bool {
	select {
	case <-s.ended:
		return true
	default:
		return false
	}
}

func (s *stream) write(text string) {
	if !s.hasEnded() {
		io.WriteString(s.writer, text)
		s.writer.(http.Flusher).Flush()
	}
}

func (s *stream) say(line fields) { s.write(jsonOf(line) + "\n") }

func jsonOf(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic("bellwethertest: " + err.Error())
	}
	return string(text)
}

// Vanish ends the node like a daemon that was killed.
func (n *Node) Vanish() {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	if n.server != nil {
		n.server.Close()
		n.server = nil
	}
	for len(n.candidates) > 0 {
		n.drop(n.candidates[0])
	}
}

// Appear starts the node again after Vanish.
func (n *Node) Appear() {
	n.t.Helper()
	listener, err := n.listen()
	if err != nil {
		n.t.Fatalf("bellwethertest: %v", err)
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.server = &http.Server{Handler: http.HandlerFunc(n.answer)}
	go n.server.Serve(listener)
}

func (n *Node) listen() (net.Listener, error) {
	if platform.IsLinux {
		socket := filepath.Join(n.RunDir, "http.sock")
		os.Remove(socket)
		listener, err := net.Listen("unix", socket)
		if err == nil {
			listener.(*net.UnixListener).SetUnlinkOnClose(false) // A late Close must not remove that of Appear.
		}
		return listener, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	port := fmt.Sprint(listener.Addr().(*net.TCPAddr).Port)
	return listener, os.WriteFile(filepath.Join(n.RunDir, platform.PortFile), []byte(port), 0o600)
}

func (n *Node) answer(writer http.ResponseWriter, request *http.Request) {
	s := &stream{writer: writer, path: request.URL.Path, ended: make(chan struct{})}
	body, _ := io.ReadAll(request.Body)
	json.Unmarshal(body, &s.metadata)
	signOfLife := n.begin(s, request, refusalOf(s.path, request.URL.Query(), body))
	for signOfLife != "" {
		select {
		case <-time.After(time.Second):
			n.mutex.Lock()
			s.write(signOfLife)
			n.mutex.Unlock()
		case <-request.Context().Done():
			signOfLife = ""
		case <-s.ended:
			signOfLife = ""
		}
	}
	n.mutex.Lock()
	defer n.mutex.Unlock()
	n.drop(s)
}

// begin answers a request. If the answer stays open, it returns what to write into it each second.
func (n *Node) begin(s *stream, request *http.Request, refused *refusal) (signOfLife string) {
	n.mutex.Lock()
	defer n.mutex.Unlock()
	switch query := request.URL.Query(); {
	case request.Context().Value(http.ServerContextKey) != n.server: // It was accepted just before Vanish.
	case refused != nil:
		n.refused = "; the node has refused a request: " + refused.text
		s.writer.WriteHeader(refused.status)
		s.say(fields{"error": refused.text, "code": refused.code})
	case strings.HasPrefix(s.path, "/events/"):
		n.watchers = append(n.watchers, s)
		n.tell(s)
		return ":\n\n"
	case request.Method == http.MethodGet:
		s.write(jsonOf(n.news[n.shardOf(s)]) + "\n")
	case query.Has("secret") && !strings.HasSuffix(s.path, "/started") && !strings.HasSuffix(s.path, "/stopped"):
		s.say(fields{}) // "ended" keeps the token, and only the test grants shards.
	case query.Has("secret") && query.Has("unused") && !query.Has("token"):
		n.giveUp(query.Get("secret"))
	case query.Has("secret"):
		n.hear(s, query)
	default:
		n.join(s, query)
		return alive
	}
	return ""
}

func (n *Node) join(s *stream, query url.Values) {
	n.sessions++
	s.secret, s.isLock = fmt.Sprint("fake-", n.sessions), query.Get("lock") == "1"
	s.shards, _ = strconv.Atoi(query.Get("shards"))
	s.isJob = query.Has("once_per")
	slot, _ := strconv.ParseInt(query.Get("time"), 10, 64)
	n.candidates = append(n.candidates, s)
	s.say(fields{"event": "joined", "secret": s.secret, "slot": slot, "shards": s.shards, "lock": s.isLock,
		"unused": true, "reports": true})
	n.tellWaiters()
}

// giveUp ends a session that has begun no work, before its call returns. So no later Grant goes to that call.
func (n *Node) giveUp(secret string) {
	for _, g := range n.grants {
		if g.holder.secret == secret && !g.hasStopped {
			g.hasStopped = true
			n.announceNoLeader(g.shard)
		}
	}
	for _, s := range n.candidates {
		if s.secret == secret {
			n.drop(s)
		}
	}
}

// hear takes "started" and "stopped". Without a token, a process gives up all its shards.
func (n *Node) hear(s *stream, query url.Values) {
	token, status := query.Get("token"), query.Get("status")
	isKnown := token == ""
	for each, g := range n.grants {
		if token == "" && g.holder.isLock {
			continue
		}
		if token == "" {
			n.drop(g.holder) // Its session ends, also if it has given back each shard before.
		}
		if g.hasStopped || token != "" && token != fmt.Sprint(each) {
			continue
		}
		isKnown = true
		if strings.HasSuffix(s.path, "/started") {
			g.hasStarted = g.holder.isJob
			continue
		}
		if g.hasStopped = true; status != "" && status != cleanStop {
			g.status, _ = strconv.Atoi(status)
		}
		g.wasStuck = query.Get("failure") == "stuck"
		n.announceNoLeader(g.shard)
		if g.shard == noShard {
			n.drop(g.holder) // At once, so that the next Grant waits for a new session.
		}
	}
	if !isKnown {
		s.writer.WriteHeader(http.StatusNotFound)
		s.say(fields{"error": "no process leads here with this token", "code": "no_session"})
	}
}

func (n *Node) drop(s *stream) {
	if !s.hasEnded() {
		close(s.ended)
	}
	n.candidates, n.watchers = without(n.candidates, s), without(n.watchers, s)
	n.tellWaiters()
}

func without(streams []*stream, gone *stream) (rest []*stream) {
	for _, each := range streams {
		if each != gone {
			rest = append(rest, each)
		}
	}
	return rest
}

func (n *Node) announce(shard int, news bellwether.Announcement) {
	n.news[shard] = news
	for _, watcher := range n.watchers {
		if n.shardOf(watcher) == shard {
			n.tell(watcher)
		}
	}
	n.tellWaiters()
}

func (n *Node) announceNoLeader(shard int) {
	n.announce(shard, bellwether.Announcement{Reason: "session_ended"})
}

func (n *Node) tell(watcher *stream) {
	watcher.write("event: leader\ndata: " + jsonOf(n.news[n.shardOf(watcher)]) + "\n\n")
}

// shardOf takes a name such as "orders-3" for a shard only if the test has spoken of that shard.
func (n *Node) shardOf(s *stream) int {
	shard, err := strconv.Atoi(s.path[strings.LastIndex(s.path, "-")+1:])
	if _, isKnown := n.news[shard]; err != nil || !isKnown {
		return noShard
	}
	return shard
}
