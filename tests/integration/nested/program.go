// The program for Go. __init__.py describes it.
package main

import (
	"context"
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

func main() {
	if os.Getenv("SHAPE") == "chain" {
		visit(context.Background(), 0)
	} else {
		for number := 0; number < 4; number++ {
			go serve(number)
		}
	}
	time.Sleep(time.Hour)
}
