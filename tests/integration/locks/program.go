// The program for Go. __init__.py describes it.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"bellwether"
)

var orders sync.Map

type errorOfWork struct{ error }

func say(call string, event ...any) {
	fmt.Println(append([]any{call, time.Now().UnixMilli()}, event...)...)
}

func obey(ctx context.Context, call, name string, held *bellwether.Leadership) error {
	failure := errorOfWork{errors.New("error of " + call)}
	for {
		time.Sleep(50 * time.Millisecond)
		order, hasOrder := orders.Load(call)
		if order == "sleep" || order == "regret" || order == "echo" {
			<-ctx.Done()
		}
		switch {
		case order == "hang":
		case !held.MayAct():
			say(call, "told")
			return map[any]error{"regret": failure, "echo": ctx.Err()}[order]
		case order == "fail":
			return failure
		case order == "exit":
			os.Exit(3)
		case order == "nest":
			lock(ctx, call+"-inner", name, map[string]string{"timeout": "500"})
			return nil
		case hasOrder:
			return nil
		}
	}
}

func lock(ctx context.Context, call, name string, options map[string]string) {
	election := bellwether.Election{Name: name, Forks: options["forks"] != ""}
	election.Timeout, _ = time.ParseDuration(options["timeout"] + "ms")
	election.StuckAfter, _ = time.ParseDuration(options["stuck_after"] + "ms")
	take := election.Lock
	if options["timeout"] == "0" {
		take = election.TryLock
	}
	defer func() {
		if thrown := recover(); thrown != nil {
			say(call, "gives error", thrown)
		}
	}()
	say(call, "asks")
	err := take(ctx, func(ctx context.Context, held *bellwether.Leadership) error {
		say(call, "begins", held.Token)
		defer say(call, "ends")
		err := obey(ctx, call, name, held)
		if err != nil && options["release_on_error"] == "" {
			panic(err)
		}
		return err
	})
	var timeout *bellwether.TimeoutError
	switch { // A caller that repeats a cancelled wait asks for the error of the context first.
	case err == nil:
		say(call, "gives result result of", call)
	case errors.Is(err, context.Canceled):
		say(call, "gives cancelled", err)
	case errors.As(err, new(errorOfWork)):
		say(call, "gives error", err)
	case errors.Is(err, bellwether.ErrTimeout) && errors.As(err, &timeout):
		say(call, "gives timeout", "("+timeout.Reason+")", err)
	case errors.Is(err, bellwether.ErrInterrupted):
		say(call, "gives interrupted", err)
	case errors.As(err, new(*bellwether.RefusedError)):
		say(call, "gives refused", err)
	default:
		say(call, "gives unknown", err)
	}
}

func main() {
	program := context.Background()
	if os.Getenv("GRACEFUL") != "" {
		program, _ = signal.NotifyContext(program, syscall.SIGTERM)
	}
	cancels := map[string]context.CancelFunc{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		switch call, order := words[0], words[1]; order {
		case "cancel":
			cancels[call]()
		case "lock":
			options := map[string]string{}
			for _, word := range words[3:] {
				key, value, _ := strings.Cut(word, "=")
				options[key] = value
			}
			ctx, cancel := context.WithCancel(program)
			cancels[call] = cancel
			go lock(ctx, call, words[2], options)
		default:
			orders.Store(call, order)
		}
	}
}
