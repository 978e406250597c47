// The program for Go. __init__.py describes it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	"bellwether"
)

func work(context.Context, *bellwether.Leadership) error {
	fmt.Println("begins")
	return nil
}

func ask(ctx context.Context) (hasTimedOut bool) {
	election := bellwether.Election{Name: os.Getenv("ELECTION")}
	election.Timeout, _ = time.ParseDuration(os.Getenv("TIMEOUT") + "s")
	var err error
	switch os.Getenv("KIND") {
	case "job":
		_, err = election.Once(ctx, 24*time.Hour, work)
	case "set":
		err = election.LeadShards(ctx, 1, work)
	default:
		err = election.Lead(ctx, work)
	}
	if hasTimedOut = errors.Is(err, bellwether.ErrTimeout); hasTimedOut {
		fmt.Println("timeout:", err)
	} else if err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
	return hasTimedOut
}

func main() {
	for ; os.Getenv("KIND") == "server"; time.Sleep(200 * time.Millisecond) {
		go ask(context.Background())
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for ask(ctx) && os.Getenv("LOOP") != "" {
	}
}
