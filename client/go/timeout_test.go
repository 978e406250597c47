package bellwether

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

const joined = `{"event":"joined","secret":"s","lock":true,"slot":60,"unused":true}`

func pending(reason string) string {
	return fmt.Sprintf(`{"event":"pending","reason":%q,"text":%[1]q}`, reason)
}

func lost(reason string) string {
	return fmt.Sprintf(`{"event":"lost","reason":%q,"final":false,"text":%[1]q}`, reason)
}

// What a scripted daemon does after its lines.
const (
	livesOn = iota
	hangs
	dies
)

// scripted returns an election whose daemon sends these lines to each session.
func scripted(t *testing.T, then int, lines ...string) Election {
	folder, err := os.MkdirTemp("", "bellwether-") // The folder of the test may be too long for a socket.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(folder) })
	listener, err := net.Listen("unix", filepath.Join(folder, socketName))
	if err != nil {
		t.Fatal(err)
	}
	server := new(http.Server)
	server.Handler = http.HandlerFunc(func(writer http.ResponseWriter, request *http.Request) {
		isReport := request.URL.Query().Has("secret")
		for said := lines; !isReport; said = []string{`{"event":"alive"}`} {
			fmt.Fprintln(writer, strings.Join(said, "\n"))
			writer.(http.Flusher).Flush()
			if then != livesOn || request.Context().Err() != nil {
				break
			}
			time.Sleep(100 * time.Millisecond)
		}
		if then == hangs {
			<-request.Context().Done()
		} else if then == dies {
			server.Close()
		}
	})
	go server.Serve(listener)
	t.Cleanup(func() { server.Close() })
	return Election{Name: "stock", RunDir: folder, Timeout: 1500 * time.Millisecond, Log: log.New(io.Discard, "", 0)}
}

func reasonOfTimeout(err error) string {
	var timeout *TimeoutError
	if !errors.Is(err, ErrTimeout) || !errors.As(err, &timeout) || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Sprint("no timeout: ", err)
	}
	return timeout.Reason
}

func TestEachKindOfWaitNamesTheCauseThatStandsAtItsEnd(t *testing.T) {
	ctx := context.Background()
	calls := map[string]func(Election) error{
		"Lock": func(e Election) error { return e.Lock(ctx, nil) },
		"Lead": func(e Election) error { return e.Lead(ctx, nil) },
		"Once": func(e Election) error { _, err := e.Once(ctx, time.Minute, nil); return err },
	}
	var all sync.WaitGroup
	defer all.Wait()
	for i, story := range []struct {
		word  string
		then  int
		lines []string
	}{
		{"held", livesOn, []string{joined, pending("held")}},
		{"no_majority", livesOn, []string{joined, pending("held"), pending("no_majority")}},
		{"of_a_later_version", livesOn, []string{joined, pending("of_a_later_version")}},
		{"", livesOn, []string{joined, pending("paused"), pending("not_leading")}},
		{"", livesOn, []string{joined}},
		{"", livesOn, []string{joined, lost("unknown")}},
		{"limit", livesOn, []string{lost("limit")}},
		{"paused", livesOn, []string{lost("paused")}},
		{"no_daemon", hangs, nil},
		{"no_daemon", hangs, []string{joined, pending("held")}},
		{"no_daemon", dies, []string{joined, pending("held")}},
	} {
		for name, call := range calls {
			i, word, name, call, election := i, story.word, name, call, scripted(t, story.then, story.lines...)
			all.Add(1)
			go func() {
				defer all.Done()
				if got := reasonOfTimeout(call(election)); got != word {
					t.Errorf("in story %d, %s gives %q, and not %q", i, name, got, word)
				}
			}()
		}
	}
}

func TestATryLockWaitsAtALimitAndThenNamesTheLimit(t *testing.T) {
	start := time.Now()
	err := scripted(t, livesOn, lost("limit")).TryLock(context.Background(), nil)
	waited := time.Since(start)
	if reasonOfTimeout(err) != "limit" || !strings.HasSuffix(err.Error(), ": limit") || waited < longestTry {
		t.Errorf("after %v the try-lock gives: %v", waited, err)
	}
}

func TestATimeoutLongAfterTheLockWasHeldNamesNoHolder(t *testing.T) {
	err := scripted(t, livesOn, joined, pending("held"), pending("not_leading")).TryLock(context.Background(), nil)
	if reasonOfTimeout(err) != "" || strings.Contains(err.Error(), "held") {
		t.Errorf("the try-lock gives the reason %q: %v", reasonOfTimeout(err), err)
	}
}
