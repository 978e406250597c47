package bellwether

import (
	"context"
	"fmt"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
)

const mostOuterLocks = 32 // The daemon takes no more names.

// A heldLock is a lock whose work has begun.
type heldLock struct {
	name      string
	token     uint64
	goroutine string
	isHeld    atomic.Bool
}

// locksAround is what a context knows of its locks. Of these, only the outermost makes a call an inner one. Otherwise
// goroutines that begin each other under locks would hold up a drain for ever.
type locksAround struct {
	outermost *heldLock
	all       []*heldLock
}

type locksKey struct{}

// locksOfGoroutine has the []*heldLock of each goroutine that holds any, so a call need not pass its context on.
var locksOfGoroutine sync.Map

// A nest is the place of one call among the locks around it.
type nest struct {
	locksAround
	goroutine string
	own       []*heldLock // Their work is on the stack of the call.
}

// nestOf must run in the goroutine of the call.
func nestOf(ctx context.Context) nest {
	n := nest{goroutine: thisGoroutine()}
	n.locksAround, _ = ctx.Value(locksKey{}).(locksAround)
	if own, holdsAny := locksOfGoroutine.Load(n.goroutine); holdsAny {
		n.own = own.([]*heldLock)
	}
	return n
}

// A context does not tell a nested call from a goroutine that the work has only started. The runtime names a goroutine
// only at the head of its stack: "goroutine 7 [running]".
func thisGoroutine() string {
	var head [32]byte
	name, _, _ := strings.Cut(string(head[:runtime.Stack(head[:], false)]), "[")
	return name
}

func (n nest) isInner() bool { return n.outermost != nil && n.outermost.isHeld.Load() }

// mark tells the daemon what the call is inside: it serves an inner lock even at a drain, and finds a deadlock.
func (n nest) mark(head http.Header, isEndless bool) {
	if n.isInner() {
		head.Set("Inner-Lock", "1")
	}
	var words []string
	for _, lock := range n.all {
		if lock.isHeld.Load() && lock.goroutine != n.goroutine {
			words = append(words, fmt.Sprintf("inside=%s:%d", lock.name, lock.token))
		}
	}
	for _, lock := range n.own {
		words = append(words, fmt.Sprintf("blocks=%s:%d", lock.name, lock.token))
	}
	if len(words) > mostOuterLocks {
		words = words[len(words)-mostOuterLocks:]
	}
	if isEndless {
		words = append(words, "endless")
	}
	if len(words) > 0 {
		head.Set("Lock-Call", strings.Join(words, " "))
	}
}

// asHolder makes the lock known to the calls inside work.
func (n nest) asHolder(name string, work Work) Work {
	return func(ctx context.Context, lead *Leadership) error {
		lock := &heldLock{name: name, token: lead.Token, goroutine: n.goroutine}
		around := locksAround{outermost: lock}
		if n.isInner() {
			around.outermost = n.outermost
		}
		for _, outer := range n.all {
			if outer.isHeld.Load() {
				around.all = append(around.all, outer)
			}
		}
		around.all = append(around.all, lock)
		lock.isHeld.Store(true)
		locksOfGoroutine.Store(n.goroutine, append(n.own[:len(n.own):len(n.own)], lock))
		defer func() {
			lock.isHeld.Store(false)
			if len(n.own) == 0 {
				locksOfGoroutine.Delete(n.goroutine)
			} else {
				locksOfGoroutine.Store(n.goroutine, n.own)
			}
		}()
		return work(context.WithValue(ctx, locksKey{}, around), lead)
	}
}
