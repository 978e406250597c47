// The program for Go. __init__.py describes it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"bellwether"
)

const grace = 20 * time.Second

var host, name = os.Getenv("HOST"), os.Getenv("ELECTION")
var outer = bellwether.Election{Name: name, Grace: grace}

// The timeout is long, so that only the context can end a wait in time.
var inner = bellwether.Election{Name: name + "_lock", Timeout: 15 * time.Second}

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func step(_ context.Context, held *bellwether.Leadership) error {
	if !held.MayAct() {
		return nil
	}
	fmt.Println(time.Now().UnixMilli(), host, "begins")
	for time.Sleep(time.Second); !exists("finish"); {
		time.Sleep(200 * time.Millisecond)
	}
	fmt.Println(time.Now().UnixMilli(), host, "ends")
	return nil
}

// lockedStep asks for the lock until the step has run. It passes all other errors on, as Go programs do.
func lockedStep(ctx context.Context, _ *bellwether.Leadership) error {
	for {
		if err := inner.Lock(ctx, step); !errors.Is(err, bellwether.ErrTimeout) {
			return err
		}
	}
}

func repeat(parts ...bellwether.Work) bellwether.Work {
	return func(ctx context.Context, lead *bellwether.Leadership) error {
		for lead.MayAct() {
			for _, part := range parts {
				if err := part(ctx, lead); err != nil {
					return err
				}
			}
		}
		return nil
	}
}

func failing(context.Context, *bellwether.Leadership) error {
	if exists(host + ".fails") {
		return errors.New("the sibling has failed")
	}
	time.Sleep(200 * time.Millisecond)
	return nil
}

func hold(ctx context.Context, name string, work bellwether.Work) {
	err := bellwether.Election{Name: name, Grace: grace}.Lock(ctx, work)
	if err != nil && ctx.Err() == nil && !errors.Is(err, bellwether.ErrInterrupted) {
		log.Fatal(err)
	}
}

func job(ctx context.Context) {
	planned, _ := strconv.ParseInt(os.Getenv("PLANNED"), 10, 64)
	if ran, err := outer.OnceAt(ctx, time.Unix(planned, 0), 24*time.Hour, lockedStep); err != nil {
		log.Println(err)
	} else if !ran {
		hold(ctx, inner.Name, step)
	}
}

func siblings(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error)
	go func() { ended <- outer.Lead(ctx, repeat(lockedStep)) }()
	err := bellwether.Election{Name: name + "_sibling", Grace: grace}.Lead(ctx, repeat(failing))
	cancel()
	<-ended
	return err
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	var err error
	switch os.Getenv("SHAPE") {
	case "service":
		err = outer.Lead(ctx, repeat(lockedStep))
	case "shard":
		err = outer.LeadShards(ctx, 1, repeat(lockedStep))
	case "job":
		job(ctx)
		<-ctx.Done()
	case "late":
		err = outer.Lead(ctx, repeat(step, lockedStep))
	case "nested":
		hold(ctx, name, lockedStep)
		<-ctx.Done()
	case "loop":
		for ctx.Err() == nil {
			hold(ctx, name, step)
		}
	case "siblings":
		err = siblings(ctx)
	}
	if ctx.Err() == nil {
		log.Fatal(err)
	}
}
