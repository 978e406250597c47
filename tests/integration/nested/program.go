// The program for Go. __init__.py describes it.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"bellwether"
)

// detached is context.WithoutCancel, which Go 1.19 lacks.
type detached struct{ context.Context }

func (detached) Done() <-chan struct{} { return nil }
func (detached) Err() error            { return nil }

func lock(ctx context.Context, name string, work func(context.Context)) {
	election := bellwether.Election{Name: os.Getenv("ELECTION") + "_" + name}
	err := election.Lock(ctx, func(ctx context.Context, _ *bellwether.Leadership) error {
		work(ctx)
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

func serve(number int) {
	for {
		lock(context.Background(), fmt.Sprint("order", number), func(ctx context.Context) {
			fmt.Println("holds")
			for err := os.ErrNotExist; err != nil; _, err = os.Stat("go") {
				time.Sleep(100 * time.Millisecond)
			}
			lock(ctx, "ledger", func(context.Context) { fmt.Println("books") })
		})
	}
}

func visit(ctx context.Context, page int) {
	lock(ctx, fmt.Sprint("page", page%8), func(ctx context.Context) {
		fmt.Println("visits")
		time.Sleep(200 * time.Millisecond)
		go visit(detached{ctx}, page+1)
		time.Sleep(400 * time.Millisecond)
	})
}

// The inner call does not get the context of the outer one, as is easily forgotten.
func takePair(context.Context) {
	fmt.Println("holds")
	for err := os.ErrNotExist; err != nil; _, err = os.Stat("go") {
		time.Sleep(100 * time.Millisecond)
	}
	inner := bellwether.Election{Name: os.Getenv("ELECTION") + "_" + os.Getenv("INNER")}
	inner.Timeout, _ = time.ParseDuration(os.Getenv("TIMEOUT") + "s")
	err := inner.Lock(context.Background(), func(context.Context, *bellwether.Leadership) error {
		_, err := fmt.Println("books")
		return err
	})
	if timeout := new(bellwether.TimeoutError); errors.As(err, &timeout) {
		fmt.Println(timeout.Reason+":", timeout)
	}
}

func runJob() {
	job := bellwether.Election{Name: os.Getenv("ELECTION") + "_job"}
	_, err := job.Once(context.Background(), 24*time.Hour, func(context.Context, *bellwether.Leadership) error {
		_, err := fmt.Println("books")
		return err
	})
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	if os.Getenv("SHAPE") == "job" {
		runJob()
		return
	}
	if os.Getenv("SHAPE") == "pair" {
		lock(context.Background(), os.Getenv("OUTER"), takePair)
		return
	}
	if os.Getenv("SHAPE") == "chain" {
		visit(context.Background(), 0)
	} else {
		for number := 0; number < 4; number++ {
			go serve(number)
		}
	}
	time.Sleep(time.Hour)
}
