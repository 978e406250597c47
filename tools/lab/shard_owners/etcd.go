// Owns shards through etcd's election package, with one session for all, for the scripts that compare shards.
//
//	etcd ENDPOINT COUNT
//
// Prints "+SHARD" when it gets a shard, logs when it campaigns for all, and ends when its session is lost.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"time"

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
	count, err := strconv.Atoi(os.Args[2])
	check(err)
	client, err := clientv3.NewFromURL(os.Args[1])
	check(err)
	session, err := concurrency.NewSession(client, concurrency.WithTTL(timeToLive))
	check(err)
	for shard := 0; shard < count; shard++ {
		go func(shard int) {
			election := concurrency.NewElection(session, fmt.Sprintf("/orders/%d", shard))
			check(election.Campaign(context.Background(), os.Args[1]))
			fmt.Printf("+%d\n", shard)
		}(shard)
	}
	for keys := 0; keys < count; time.Sleep(100 * time.Millisecond) {
		lease, err := client.TimeToLive(context.Background(), session.Lease(), clientv3.WithAttachedKeys())
		check(err)
		keys = len(lease.Keys)
	}
	log.Print("campaigns for all")
	<-session.Done()
	log.Fatal("the session is lost")
}
