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

var host = os.Getenv("HOST")
var journal, _ = os.OpenFile("journal", os.O_WRONLY|os.O_APPEND, 0)

func has(fault string) bool {
	_, err := os.Stat(host + "." + fault)
	return err == nil || os.Remove(host+"."+fault+"-once") == nil
}

func number(variable string) int {
	value, _ := strconv.Atoi(os.Getenv(variable))
	return value
}

func step(lead *bellwether.Leadership) {
	fmt.Fprintln(journal, time.Now().UnixMilli(), host, lead.Shard, lead.Token, os.Getpid())
}

func work(_ context.Context, lead *bellwether.Leadership) error {
	if has("hangs") {
		step(lead)
		time.Sleep(time.Hour)
	}
	time.Sleep(time.Duration(number("START_TAKES")) * time.Second)
	for steps := 0; lead.MayAct(); time.Sleep(250 * time.Millisecond) {
		if has("fails") {
			return errors.New("the work has failed")
		}
		if has("exits") {
			os.Exit(143)
		}
		step(lead)
		if steps++; steps == number("STEPS") {
			return nil
		}
	}
	time.Sleep(time.Duration(number("STOP_TAKES")) * time.Second)
	if has("fails-at-stop") {
		return errors.New("the stop has failed")
	}
	return nil
}

func lead(ctx context.Context) error {
	election := bellwether.Election{Name: os.Getenv("ELECTION"), Forks: os.Getenv("FORKS") != ""}
	election.StuckAfter, _ = time.ParseDuration(os.Getenv("STUCK_AFTER") + "s")
	if shards := number("SHARDS"); shards > 0 {
		return election.LeadShards(ctx, shards, work)
	}
	return election.Lead(ctx, work)
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for err := lead(ctx); ctx.Err() == nil; err = lead(ctx) {
		if err != nil && os.Getenv("CATCHES") == "" {
			log.Fatal(err)
		}
		time.Sleep(500 * time.Millisecond)
	}
}
