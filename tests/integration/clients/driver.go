// Uses the Go package as tests/integration/clients_test.py asks.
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
	"unsafe"

	"bellwether"
)

var timeout, _ = time.ParseDuration(os.Getenv("TIMEOUT") + "s")

func bootTime() int64 {
	var now syscall.Timespec
	syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, 7, uintptr(unsafe.Pointer(&now)), 0)
	return now.Nano()
}

func orDash(value any) any {
	if value == nil || value == "" {
		return "-"
	}
	return value
}

func work(ctx context.Context, path string) error {
	journal, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	jobs := bellwether.Election{Name: "jobs", Metadata: map[string]any{"host": os.Getenv("HOST")}}
	return jobs.Lead(ctx, func(_ context.Context, lead *bellwether.Leadership) error {
		for word, at := "start", bootTime(); lead.MayAct(); word, at = "work", bootTime() {
			fmt.Fprintln(journal, word, at, lead.Token, os.Getpid(), os.Getenv("HOST"))
			time.Sleep(50 * time.Millisecond)
		}
		return nil
	})
}

func obey(ctx context.Context, lead *bellwether.Leadership) error {
	fmt.Println("leads", lead.Token)
	for {
		var order string
		switch _, err := fmt.Scanln(&order); order {
		case "wait":
			<-ctx.Done()
			fmt.Println("ended", orDash(lead.Reason()), lead.MayAct())
		case "fail":
			return errors.New("the work has failed")
		default:
			return err
		}
	}
}

func lead(ctx context.Context, name string) error {
	return bellwether.Election{Name: name, Priority: 7, Forks: true, Timeout: timeout}.Lead(ctx, obey)
}

func once(ctx context.Context, seconds string) error {
	per, _ := time.ParseDuration(seconds + "s")
	report := bellwether.Election{Name: "report", Timeout: timeout}
	ran, err := report.Once(ctx, per, func(ctx context.Context, job *bellwether.Leadership) error {
		fmt.Println("slot", job.Slot.Unix())
		return obey(ctx, job)
	})
	fmt.Println("ran", ran)
	return err
}

func watch(ctx context.Context, name string) error {
	election := bellwether.Election{Name: name}
	known, err := election.Leader(ctx)
	if err != nil {
		return err
	}
	fmt.Println("asked", orDash(known.Leader))
	return election.Watch(ctx, func(news bellwether.Announcement) {
		fmt.Println("leader", orDash(news.Leader), orDash(news.Metadata["host"]))
	})
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	modes := map[string]func(context.Context, string) error{"work": work, "lead": lead, "once": once, "watch": watch}
	if err := modes[os.Args[1]](ctx, os.Args[2]); err != nil && !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}
