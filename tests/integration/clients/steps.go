// A job and two locks that work until their input ends, for tests/integration/go_java_stalls_test.py. The lock "watch"
// looks only at its context. Each step prints the time before it has asked. The argument is StuckAfter in seconds.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"bellwether"
)

var isEnough atomic.Bool

func work(name string, stuckAfter time.Duration) (err error) {
	steps := func(ctx context.Context, lead *bellwether.Leadership) error {
		for ; !isEnough.Load(); time.Sleep(20 * time.Millisecond) {
			asked := time.Now().UnixMilli()
			if name == "watch" && ctx.Err() != nil || name != "watch" && !lead.MayAct() {
				break
			}
			fmt.Println(name, "step", asked)
		}
		return nil
	}
	election := bellwether.Election{Name: name, StuckAfter: stuckAfter}
	if name == "job" {
		_, err = election.Once(context.Background(), 24*time.Hour, steps)
		return err
	}
	return election.Lock(context.Background(), steps)
}

func main() {
	stuckAfter, _ := time.ParseDuration(os.Args[1] + "s")
	go func() {
		io.Copy(io.Discard, os.Stdin)
		isEnough.Store(true)
	}()
	var calls sync.WaitGroup
	for _, name := range []string{"job", "lock", "watch"} {
		calls.Add(1)
		go func(name string) {
			defer calls.Done()
			if err := work(name, stuckAfter); err != nil {
				fmt.Println(name, "interrupted:", err)
			} else {
				fmt.Println(name, "succeeded")
			}
		}(name)
	}
	calls.Wait()
}
