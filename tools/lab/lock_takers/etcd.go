// Does what taker.py does, through etcd's concurrency.Mutex.
//
//	etcd ENDPOINT THREADS BEGIN END
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func moment(seconds string) time.Time {
	return time.UnixMilli(int64(1000 * must(strconv.ParseFloat(seconds, 64))))
}

// A Mutex excludes other sessions, and not other threads. So each thread has a session, which it keeps.
func takeTurns(client *clientv3.Client, begin, end time.Time) {
	mutex := concurrency.NewMutex(must(concurrency.NewSession(client)), "/busy")
	time.Sleep(time.Until(begin))
	for asked := time.Now(); asked.Before(end); asked = time.Now() {
		check(mutex.Lock(context.Background()))
		waited := time.Since(asked)
		count := must(strconv.Atoi(string(must(os.ReadFile("counter")))))
		time.Sleep(5 * time.Millisecond)
		file := must(os.OpenFile("counter", os.O_WRONLY, 0))
		must(file.WriteString(strconv.Itoa(count + 1)))
		check(file.Close())
		check(mutex.Unlock(context.Background()))
		fmt.Println(waited.Microseconds())
	}
}

func main() {
	client := must(clientv3.NewFromURL(os.Args[1]))
	var takers sync.WaitGroup
	for thread := must(strconv.Atoi(os.Args[2])); thread > 0; thread-- {
		takers.Add(1)
		go func() {
			defer takers.Done()
			takeTurns(client, moment(os.Args[3]), moment(os.Args[4]))
		}()
	}
	takers.Wait()
}
