// SPDX-License-Identifier: Apache-2.0

// The load of coordinators.py, by franz-go. It prints a line when its clients are ready. For each
// line of standard input it then runs a round, and prints its figures as JSON.
package main

import (
	"context"
	"flag"
	"log"
	"runtime/debug"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	mode       = flag.String("mode", "", "commit, join or transact")
	servers    = flag.String("servers", "", "with commas")
	topic      = flag.String("topic", "", "with a partition for each member, and three at least")
	name       = flag.String("name", "", "of the group, or how transactional ids begin")
	clients    = flag.Int("clients", 1, "how many work at once")
	seconds    = flag.Float64("seconds", 5, "the length of a round")
	usesKip848 = flag.Bool("kip848", false, "whether the coordinator assigns")
	isLean     = flag.Bool("lean", false, "whether commits bypass franz-go's consumer")
	endures    = flag.Bool("endures", false, "whether a commit that fails is tried again")
)

const patience = 2 * time.Minute

var always = context.Background()
var watchdog = time.AfterFunc(patience, func() { log.Fatal("the cluster does not answer") })

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// The library's own waits between tries, of up to seconds, would be most of what is measured.
func connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(*servers, ",")...),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }),
		kgo.RequestRetries(3000), kgo.MetadataMinAge(20*time.Millisecond),
		kgo.ConcurrentTransactionsBackoff(time.Millisecond), kgo.DisableClientMetrics(),
		kgo.DefaultProduceTopic(*topic), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()))...)
	check(err)
	return client
}

func main() {
	flag.Parse()
	debug.SetGCPercent(800)
	modes := map[string]func(){"commit": commit, "join": join, "transact": transact}
	if modes[*mode] == nil {
		log.Fatal("--mode is commit, join or transact")
	}
	modes[*mode]()
}
