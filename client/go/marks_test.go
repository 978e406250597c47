package bellwether

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"bellwether/internal/platform"
)

// A generous daemon grants each call at once, and keeps the names of the calls for each header.
type generous struct {
	folder string
	mutex  sync.Mutex
	marked map[string][]string
}

func newGenerous(t *testing.T) *generous {
	folder, err := os.MkdirTemp("", "bellwether-") // The folder of the test may be too long for a socket.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(folder) })
	listener, err := net.Listen("unix", filepath.Join(folder, socketName))
	if err != nil {
		t.Fatal(err)
	}
	daemon := &generous{folder: folder, marked: map[string][]string{}}
	server := &http.Server{Handler: daemon}
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return daemon
}

func (g *generous) ServeHTTP(writer http.ResponseWriter, request *http.Request) {
	if request.URL.Query().Has("secret") {
		return
	}
	g.mutex.Lock()
	for header, values := range request.Header {
		if values[0] == "1" {
			g.marked[header] = append(g.marked[header], path.Base(request.URL.Path))
		}
	}
	g.mutex.Unlock()
	now := platform.Now()
	fmt.Fprintln(writer, `{"event":"joined","secret":"s","lock":true,"slot":60,"shards":1}`)
	fmt.Fprintf(writer, `{"event":"granted","token":7,"clock_ns":%d,"valid_until_ns":%d}`+"\n", now, now+time.Hour)
	writer.(http.Flusher).Flush()
	<-request.Context().Done()
}

func (g *generous) named(name string) Election { return Election{Name: name, RunDir: g.folder} }

func (g *generous) lock(t *testing.T, ctx context.Context, name string, inside func(context.Context)) {
	err := g.named(name).Lock(ctx, func(ctx context.Context, _ *Leadership) error {
		inside(ctx)
		return nil
	})
	if err != nil {
		t.Errorf("%s: %v", name, err)
	}
}

func (g *generous) expect(t *testing.T, header, names string) {
	t.Helper()
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if got := strings.Join(g.marked[header], " "); got != names {
		t.Errorf("%s came with %q, and not with %q", header, got, names)
	}
}

// detached is context.WithoutCancel, which Go 1.19 lacks.
type detached struct{ context.Context }

func (detached) Done() <-chan struct{} { return nil }
func (detached) Err() error            { return nil }

func idle(context.Context) {}

func TestOnlyACallWithTheContextOfAHeldLockIsMarked(t *testing.T) {
	daemon, background := newGenerous(t), context.Background()
	var ofOuter context.Context
	daemon.lock(t, background, "outer", func(ctx context.Context) {
		ofOuter = detached{ctx}
		daemon.lock(t, ctx, "inner", func(ctx context.Context) { daemon.lock(t, ctx, "innermost", idle) })
		daemon.lock(t, ctx, "second", idle)
		daemon.lock(t, background, "other", idle)
	})
	daemon.lock(t, ofOuter, "afterwards", idle)
	daemon.expect(t, "Inner-Lock", "inner innermost second")
}

func TestAChainOfGoroutinesIsMarkedOnlyUnderItsOutermostLock(t *testing.T) {
	daemon := newGenerous(t)
	var all sync.WaitGroup
	var visit func(ctx context.Context, page int, hasLock, before chan struct{})
	visit = func(ctx context.Context, page int, hasLock, before chan struct{}) {
		defer all.Done()
		ended := make(chan struct{})
		defer close(ended)
		daemon.lock(t, ctx, fmt.Sprint("page-", page), func(ctx context.Context) {
			close(hasLock)
			if <-before; page < 4 {
				nextHasLock := make(chan struct{})
				all.Add(1)
				go visit(detached{ctx}, page+1, nextHasLock, ended)
				<-nextHasLock
			}
		})
	}
	first := make(chan struct{})
	all.Add(1)
	visit(context.Background(), 0, first, first)
	all.Wait()
	daemon.expect(t, "Inner-Lock", "page-1 page-3")
}

func TestOnlyLeadSaysThatItIsAService(t *testing.T) {
	daemon := newGenerous(t)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	returns := func(context.Context, *Leadership) error { return nil }
	daemon.lock(t, ctx, "lock", func(ctx context.Context) {
		daemon.named("service").Lead(ctx, returns)
		daemon.named("job").Once(ctx, time.Minute, returns)
	})
	daemon.named("shards").LeadShards(ctx, 1, func(context.Context, *Leadership) error { cancel(); return nil })
	daemon.expect(t, "Service", "service")
	daemon.expect(t, "Inner-Lock", "")
}
