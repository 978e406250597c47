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
var grace, _ = time.ParseDuration(os.Getenv("GRACE") + "s")
var stopsIn, _ = time.ParseDuration(os.Getenv("STOPS_IN") + "s")

func paced(e bellwether.Election) bellwether.Election {
	e.StuckAfter, e.ExitWhenStuck, e.Grace = stuckAfter, os.Getenv("EXIT_WHEN_STUCK") != "", grace
	if name := os.Getenv("ELECTION"); name != "" {
		e.Name = name
	}
	return e
}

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
	write := func(word string, at int64) {
		fmt.Fprintln(journal, word, at, lead.Token, os.Getpid(), os.Getenv("HOST"))
	}
	word := "start"
	for at := bootTime(); lead.MayAct(); word, at = "work", bootTime() {
		write(word, at)
		for exists(path + ".slow-on-" + os.Getenv("HOST")) {
			write("work", bootTime())
			time.Sleep(10 * time.Millisecond)
		}
		for exists(path + ".hangs-on-" + os.Getenv("HOST")) {
			time.Sleep(50 * time.Millisecond)
		}
		time.Sleep(50 * time.Millisecond)
	}
	if stopsIn > 0 && word == "work" {
		time.Sleep(stopsIn)
		if at := bootTime(); lead.TimeLeft() > 0 {
			write("stop", at)
		}
	}
	return nil
}

func work(ctx context.Context, path string) error {
	jobs := paced(bellwether.Election{Name: "jobs", Metadata: map[string]any{"host": os.Getenv("HOST")}})
	return jobs.Lead(ctx, func(_ context.Context, lead *bellwether.Leadership) error { return writeSteps(lead, path) })
}

var orders = paced(bellwether.Election{
	Name: "orders", Forks: os.Getenv("FORKS") != "", Metadata: map[string]any{"host": os.Getenv("HOST")},
})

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
		return writeSteps(lead, fmt.Sprintf("%s/%s-%d.journal", folder, orders.Name, lead.Shard))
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
	election := paced(bellwether.Election{Name: name, Priority: 7, Forks: true, Timeout: timeout})
	return election.Lead(ctx, obey)
}

func once(ctx context.Context, seconds string) (err error) {
	per, _ := time.ParseDuration(seconds + "s")
	report := paced(bellwether.Election{Name: "report", Timeout: timeout})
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
	if at := os.Getenv("AT"); os.Getenv("AGAIN") != "" {
		return report.MakeUpAgain(ctx, time.Unix(int64(number(at)), 0), per, job)
	} else if os.Getenv("MAKE_UP") != "" {
		return report.MakeUp(ctx, time.Unix(int64(number(at)), 0), per, job)
	} else if at != "" {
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
