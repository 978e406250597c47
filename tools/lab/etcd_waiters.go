// Clients of etcd that wait for one election, each with its own connection and session, for tools/compare_workers.py.
//
//	etcd_waiters COUNT ENDPOINT...
//
// Prints a line when all have their session.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/clientv3/concurrency"
)

// The shortest time to live that etcd grants with its default timing, in seconds.
const timeToLive = 2

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	count, err := strconv.Atoi(os.Args[1])
	check(err)
	endpoints := os.Args[2:]
	for i := 0; i < count; i++ {
		client, err := clientv3.NewFromURL(endpoints[i%len(endpoints)])
		check(err)
		session, err := concurrency.NewSession(client, concurrency.WithTTL(timeToLive))
		check(err)
		go func(name string) {
			check(concurrency.NewElection(session, "/service").Campaign(context.Background(), name))
		}(strconv.Itoa(i))
	}
	fmt.Println("all wait")
	select {}
}
