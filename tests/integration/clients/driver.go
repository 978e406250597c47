// Uses the Go package as tests/integration/clients_test.py asks.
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
	"unsafe"

	"bellwether"
)

var timeout, _ = time.ParseDuration(os.Getenv("TIMEOUT") + "s")
var stuckAfter, _ = time.ParseDuration(os.Getenv("STUCK_AFTER") + "s")

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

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

func writeSteps(lead *bellwether.Leadership, path string) error {
	journal, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	defer journal.Close()
	for word, at := "start", bootTime(); lead.MayAct(); word, at = "work", bootTime() {
		fmt.Fprintln(journal, word, at, lead.Token, os.Getpid(), os.Getenv("HOST"))
		for exists(path + ".hangs-on-" + os.Getenv("HOST")) {
			time.Sleep(50 * time.Millisecond)
		}
		if exists(path + ".fails") {
			return errors.New("the work has failed")
		}
		time.Sleep(50 * time.Millisecond)
	}
	return nil
}

func work(ctx context.Context, path string) error {
	jobs := bellwether.Election{Name: "jobs", StuckAfter: stuckAfter, Metadata: map[string]any{"host": os.Getenv("HOST")}}
	return jobs.Lead(ctx, func(_ context.Context, lead *bellwether.Leadership) error { return writeSteps(lead, path) })
}

var orders = bellwether.Election{
	Name: "orders", StuckAfter: stuckAfter, Forks: os.Getenv("FORKS") != "",
	Metadata: map[string]any{"host": os.Getenv("HOST")},
}

func number(text string) int {
	value, _ := strconv.Atoi(text)
	return value
}

func share(ctx context.Context, folder string) error {
	count := number(os.Getenv("SHARDS"))
	if count == 0 {
		count = 6
	}
	return orders.LeadShards(ctx, count, func(_ context.Context, lead *bellwether.Leadership) error {
		return writeSteps(lead, fmt.Sprintf("%s/orders-%d.journal", folder, lead.Shard))
	})
}

func shards(ctx context.Context, count string) error {
	return orders.LeadShards(ctx, number(count), func(ctx context.Context, lead *bellwether.Leadership) error {
		fmt.Println("leads", lead.Shard, "of", lead.Shards, "with", lead.Token)
		if lead.Shard == 1 {
			return errors.New("the work has failed")
		}
		if lead.Shard > 1 {
			<-ctx.Done()
			fmt.Println("ended", lead.Shard, orDash(lead.Reason()), lead.MayAct())
		}
		if lead.Shard == 2 {
			fmt.Scanln(new(string))
		}
		return nil
	})
}

func owner(ctx context.Context, shard string) error {
	news, err := orders.AwaitOwner(ctx, number(shard))
	fmt.Println("owner", news.Leader, news.Metadata["host"])
	return err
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
	election := bellwether.Election{Name: name, Priority: 7, Forks: true, Timeout: timeout, StuckAfter: stuckAfter}
	return election.Lead(ctx, obey)
}

func once(ctx context.Context, seconds string) (err error) {
	per, _ := time.ParseDuration(seconds + "s")
	report := bellwether.Election{Name: "report", Timeout: timeout, StuckAfter: stuckAfter}
	job := func(ctx context.Context, job *bellwether.Leadership) error {
		fmt.Println("slot", job.Slot.Unix())
		return obey(ctx, job)
	}
	if os.Getenv("EARLY") != "" {
		due := time.Now().Add(1200 * time.Millisecond).Truncate(time.Second)
		fmt.Println("due", due.Unix())
		time.Sleep(time.Until(due) - 200*time.Millisecond)
	}
	var ran bool
	if at := os.Getenv("AT"); at != "" {
		zone, _ := time.LoadLocation(os.Getenv("ZONE"))
		ran, err = report.OnceAt(ctx, time.Unix(int64(number(at)), 0).In(zone), per, job)
	} else {
		ran, err = report.Once(ctx, per, job)
	}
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
	modes := map[string]func(context.Context, string) error{
		"work": work, "lead": lead, "once": once, "watch": watch, "share": share, "shards": shards, "owner": owner,
	}
	if err := modes[os.Args[1]](ctx, os.Args[2]); err != nil && !errors.Is(err, context.Canceled) {
		log.Fatal(err)
	}
}
