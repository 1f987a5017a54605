// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// billing bills each order at least once, until ctx is cancelled.
func billing(ctx context.Context) error {
	client, err := connect(
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics(ordersTopic),
		kgo.DisableAutoCommit(),
		// No partition goes to another member between a poll and its commit.
		kgo.BlockRebalanceOnPoll(),
	)
	if err != nil {
		return err
	}
	defer client.Close()

	for ctx.Err() == nil {
		fetches := client.PollRecords(ctx, 500)
		fetches.EachError(func(topic string, partition int32, err error) {
			if !errors.Is(err, context.Canceled) {
				log.Printf("reading %s/%d: %v", topic, partition, err)
			}
		})
		fetches.EachRecord(bill)
		commit(client)
		client.AllowRebalance()
	}
	return nil
}

func bill(record *kgo.Record) {
	var o order
	if err := json.Unmarshal(record.Value, &o); err != nil || o.Item == "" || o.Cents <= 0 {
		log.Printf("skipped %d/%d: not an order", record.Partition, record.Offset)
		return
	}
	fmt.Printf("billed %s %d cents for %s\n", record.Key, o.Cents, o.Item)
}

// commit has its own context, so that Ctrl-C does not cancel the last commit.
func commit(client *kgo.Client) {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := client.CommitUncommittedOffsets(ctx); err != nil {
		log.Printf("not committed, so orders may be billed again: %v", err)
	}
}
