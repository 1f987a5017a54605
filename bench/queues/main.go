// SPDX-License-Identifier: Apache-2.0

// The load of queues.py: one producer and many consumers of one queue. It prints a line when they
// are ready. For each line of standard input it then runs a round, and prints its figures as JSON.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"os"
	"runtime/debug"
	"strings"
	"time"
)

var (
	mode       = flag.String("mode", "", "drain, flow or paced")
	servers    = flag.String("servers", "", "with commas")
	name       = flag.String("name", "", "of the topic or queue, and of the group")
	consumers  = flag.Int("consumers", 20, "how many share the queue")
	seconds    = flag.Float64("seconds", 3, "the length of a round of flow or paced")
	backlog    = flag.Int("backlog", 1_000_000, "the records in a round of drain")
	rate       = flag.Int("rate", 1000, "the records a second of paced")
	usesAmqp   = flag.Bool("amqp", false, "whether the servers are RabbitMQ's")
	prefetches = flag.Bool("prefetch", false, "whether franz-go fetches ahead, as by default")
	endures    = flag.Bool("endures", false, "whether an acknowledgement may fail")
)

const (
	// What a consumer takes at once: the default of Kafka's share consumers.
	batchRecords = 500
	patience     = 2 * time.Minute
)

// A work queue whose consumers hand what they get to a ledger, and then acknowledge it.
type queue interface {
	// Does not wait for the broker's confirmation. A record that is refused ends the program.
	publish(value []byte)
	// Waits for the confirmations of all that was published, and of all acknowledgements.
	flush()
	close()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	flag.Parse()
	debug.SetGCPercent(800)
	round := map[string]func(*load) figures{
		"drain": (*load).drain, "flow": (*load).flow, "paced": (*load).paced}[*mode]
	if round == nil {
		log.Fatal("--mode is drain, flow or paced")
	}
	watchdog := time.AfterFunc(patience, func() { log.Fatal("records were not delivered") })
	l := &load{ledger: newLedger()}
	if *usesAmqp {
		l.queue = newQuorumQueue(strings.Split(*servers, ","), l.ledger)
	} else {
		l.queue = newShareGroup(strings.Split(*servers, ","), l.ledger)
	}
	defer l.queue.close()
	l.awaitConsumers()
	watchdog.Stop()
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); watchdog.Stop() {
		watchdog.Reset(roundLength() + patience)
		check(json.NewEncoder(os.Stdout).Encode(round(l)))
	}
	watchdog.Reset(patience)
}
