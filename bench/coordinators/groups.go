// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func member(group string, options ...kgo.Opt) *kgo.Client {
	if *usesKip848 {
		options = append(options, kgo.ServerSideBalancer())
	}
	return connect(append(options, kgo.ConsumerGroup(group), kgo.ConsumeTopics(*topic),
		kgo.Balancers(kgo.RangeBalancer()), kgo.DisableAutoCommit())...)
}

// A member that commits for the first of its partitions, and reads nothing.
type committer struct {
	client                *kgo.Client
	generation, partition atomic.Int32
	offset                int64
}

func newCommitter() *committer {
	c := &committer{}
	c.client = member(*name, kgo.HeartbeatInterval(time.Second), kgo.OnPartitionsAssigned(c.assigned))
	c.client.PauseFetchTopics(*topic)
	return c
}

func (c *committer) assigned(_ context.Context, client *kgo.Client, some map[string][]int32) {
	_, generation := client.GroupMetadata()
	c.partition.Store(some[*topic][0])
	c.generation.Store(generation)
}

func (c *committer) commit() {
	c.offset++
	last := &kgo.Record{Topic: *topic, Partition: c.partition.Load(), Offset: c.offset,
		LeaderEpoch: -1}
	err := c.client.CommitRecords(always, last)
	for err != nil && *endures {
		time.Sleep(20 * time.Millisecond)
		err = c.client.CommitRecords(always, last)
	}
	check(err)
}

func commit() {
	group := make([]*committer, *clients)
	for i := range group {
		group[i] = newCommitter()
		defer group[i].client.Close()
	}
	isBehind := func(c *committer) bool {
		return c.generation.Load() != max(1, group[0].generation.Load())
	}
	for slices.ContainsFunc(group, isBehind) {
		time.Sleep(20 * time.Millisecond)
	}
	commits := make([]func(), len(group))
	for i, each := range group {
		commits[i] = each.commit
		if *isLean {
			commits[i] = newLeanCommitter(each).commit
		}
	}
	measure(time.Second, func(i int) time.Duration { return timed(commits[i]) })
}

// From a client that has no connection yet to the first record of a new group.
func join() {
	check(connect().ProduceSync(always, kgo.StringRecord("first")).FirstErr())
	measure(0, func(int) time.Duration {
		began := time.Now()
		client := member(fmt.Sprint(*name, "-", began.UnixNano()))
		defer client.Close()
		for {
			fetched := client.PollFetches(always)
			check(fetched.Err())
			if fetched.NumRecords() > 0 {
				return time.Since(began)
			}
		}
	})
}
