// The program for Go. tools/compare_clients.py describes it.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"bellwether"
)

func number(place int) int64 {
	value, _ := strconv.ParseInt(os.Args[place], 10, 64)
	return value
}

func main() {
	first, last := number(2), number(2)+number(3)
	var locks atomic.Int64
	work := func(context.Context, *bellwether.Leadership) error {
		if count := locks.Add(1); count != first && count != last {
			return nil
		}
		var used syscall.Rusage
		err := syscall.Getrusage(syscall.RUSAGE_SELF, &used)
		fmt.Println(time.Now().UnixMicro(), (used.Utime.Nano()+used.Stime.Nano())/1000)
		return err
	}
	var callers sync.WaitGroup
	for caller := int64(0); caller < number(1); caller++ {
		callers.Add(1)
		go func() {
			defer callers.Done()
			for locks.Load() < last {
				if err := (bellwether.Election{Name: "timed"}).Lock(context.Background(), work); err != nil {
					log.Fatal(err)
				}
			}
		}()
	}
	callers.Wait()
}
