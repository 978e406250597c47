// Work that sends a request which never gets an answer, for tests/integration/go_stops_test.py.
// Its arguments are the outer call (lead, shards or lock) and the inner call (none, lock or once).
package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"syscall"
	"time"

	"bellwether"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	bank := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, request *http.Request) {
		fmt.Println("pays")
		<-request.Context().Done()
	}))
	pay := func(ctx context.Context, _ *bellwether.Leadership) error {
		request, _ := http.NewRequestWithContext(ctx, http.MethodPost, bank.URL, nil)
		_, err := http.DefaultClient.Do(request)
		return err
	}
	name := os.Args[1] + "_" + os.Args[2]
	outer, inner := bellwether.Election{Name: name}, bellwether.Election{Name: name + "_inner"}
	work := func(ctx context.Context, lead *bellwether.Leadership) (err error) {
		switch os.Args[2] {
		case "lock":
			err = inner.Lock(ctx, pay)
		case "once":
			_, err = inner.Once(ctx, 24*time.Hour, pay)
		default:
			return pay(ctx, lead)
		}
		fmt.Println("the inner call is interrupted:", errors.Is(err, bellwether.ErrInterrupted))
		return err
	}
	switch os.Args[1] {
	case "lead":
		outer.Lead(ctx, work)
	case "shards":
		outer.LeadShards(ctx, 1, work)
	default:
		fmt.Println("the outer lock is interrupted:", errors.Is(outer.Lock(ctx, work), bellwether.ErrInterrupted))
	}
}
