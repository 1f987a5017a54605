// SPDX-License-Identifier: Apache-2.0

// A member of a group by franz-go.
package main

import (
	"context"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

var protocols = map[string]kgo.Opt{
	"eager":       kgo.Balancers(kgo.RangeBalancer()),
	"cooperative": kgo.Balancers(kgo.CooperativeStickyBalancer()),
	"KIP-848":     kgo.ServerSideBalancer(),
}

var resets = map[string]kgo.Offset{
	"earliest": kgo.NewOffset().AtStart(),
	"latest":   kgo.NewOffset().AtEnd(),
	"none":     kgo.NewOffset().AtCommitted(),
}

func telling(what string) func(context.Context, *kgo.Client, map[string][]int32) {
	return func(_ context.Context, _ *kgo.Client, some map[string][]int32) {
		for topic, partitions := range some {
			for _, each := range partitions {
				tell(what, topic, each)
			}
		}
	}
}

func options() []kgo.Opt {
	all := []kgo.Opt{kgo.SeedBrokers(servers...), kgo.ConsumerGroup(os.Getenv("GROUP")),
		kgo.ConsumeTopics(os.Getenv("TOPIC")), protocols[os.Getenv("PROTOCOL")],
		kgo.ConsumeStartOffset(resets[os.Getenv("RESET")]),
		kgo.SessionTimeout(session), kgo.HeartbeatInterval(300 * time.Millisecond),
		kgo.AutoCommitInterval(200 * time.Millisecond), kgo.FetchMaxWait(500 * time.Millisecond),
		kgo.MetadataMinAge(500 * time.Millisecond), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.OnPartitionsAssigned(telling("assigned")), kgo.OnPartitionsRevoked(telling("revoked")),
		kgo.OnPartitionsLost(telling("revoked")),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil))}
	if instance := os.Getenv("INSTANCE"); instance != "" {
		all = append(all, kgo.InstanceID(instance))
	}
	if strings.HasPrefix(os.Getenv("TOPIC"), "^") {
		all = append(all, kgo.ConsumeRegex())
	}
	return all
}

func main() {
	member, err := kgo.NewClient(withLogin(options()...)...)
	if err != nil {
		panic(err)
	}
	defer member.Close()
	for stay := untilDismissed(); stay.Err() == nil; {
		fetched := member.PollFetches(stay)
		for _, record := range fetched.Records() {
			tell("read", record.Topic, record.Partition, string(record.Value))
		}
		if fetched.Err() != nil && stay.Err() == nil {
			tell("failed", fetched.Err())
		}
	}
}
