// The program for Go. __init__.py describes it.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"time"

	"bellwether"
)

var host, name = os.Getenv("HOST"), os.Getenv("ELECTION")

func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

func step() {
	fmt.Println(time.Now().UnixMilli(), host, "begins")
	time.Sleep(400 * time.Millisecond)
	if os.Remove("blocks") == nil {
		if err := exec.Command("sleep", os.Getenv("BLOCKS")).Run(); err != nil {
			log.Fatal(err)
		}
	}
	for exists("slow") {
		time.Sleep(100 * time.Millisecond)
	}
	fmt.Println(time.Now().UnixMilli(), host, "ends")
}

func steps(_ context.Context, lead *bellwether.Leadership) error {
	for lead.MayAct() {
		step()
	}
	return nil
}

func shard(ctx context.Context, lead *bellwether.Leadership) error {
	if err := os.WriteFile(fmt.Sprint(host, ".", lead.Shard), nil, 0o644); err != nil {
		return err
	}
	for lead.MayAct() && !exists(fmt.Sprint("chosen.", lead.Shard)) {
		time.Sleep(200 * time.Millisecond)
	}
	return steps(ctx, lead)
}

func untilDone(_ context.Context, held *bellwether.Leadership) error {
	for held.MayAct() {
		if step(); exists("done") {
			return os.WriteFile(host+".whole", nil, 0o644)
		}
	}
	return nil
}

// besideSteps waits for both parts, as an errgroup does.
func besideSteps(other func() error) bellwether.Work {
	return func(ctx context.Context, lead *bellwether.Leadership) error {
		ended := make(chan error)
		go func() { ended <- steps(ctx, lead) }()
		<-ctx.Done()
		err := other()
		<-ended
		return err
	}
}

func lastWrite() error {
	inner := bellwether.Election{Name: name + "_lock", Timeout: 3 * time.Second}
	return inner.Lock(context.Background(), func(context.Context, *bellwether.Leadership) error {
		return os.WriteFile("locked", nil, 0o644)
	})
}

func flush(ctx context.Context, lead *bellwether.Leadership) error {
	_ = steps(ctx, lead)
	return fmt.Errorf("%w; the last batch: disk full", ctx.Err())
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	election := bellwether.Election{Name: name}
	var err error
	switch os.Getenv("SHAPE") {
	case "service":
		err = election.Lead(ctx, steps)
	case "shard":
		err = election.LeadShards(ctx, 3, shard)
	case "job":
		_, err = election.Once(ctx, 24*time.Hour, untilDone)
	case "lock":
		err = election.Lock(ctx, untilDone)
	case "beside":
		err = election.Lead(ctx, besideSteps(func() error { return nil }))
	case "inner":
		err = election.Lead(ctx, besideSteps(lastWrite))
	case "flush":
		err = election.Lead(ctx, flush)
	}
	if err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}
