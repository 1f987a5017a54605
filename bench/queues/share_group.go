// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

var always = context.Background()

type shareGroup struct {
	producer *kgo.Client
	members  []*kgo.Client
}

// The library's own waits between tries, of up to seconds, would be most of a measured pause.
func connect(servers []string, options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(servers...),
		kgo.RetryBackoffFn(func(int) time.Duration { return 20 * time.Millisecond }),
		kgo.RequestRetries(3000), kgo.MetadataMinAge(20*time.Millisecond),
		kgo.DisableClientMetrics())...)
	check(err)
	return client
}

func startAtEarliest(client *kgo.Client) {
	request := kmsg.NewPtrIncrementalAlterConfigsRequest()
	request.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig, ResourceName: *name,
		Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{
			{Name: "share.auto.offset.reset", Value: kmsg.StringPtr("earliest")}}}}
	response, err := request.RequestWith(always, client)
	check(err)
	check(kerr.ErrorForCode(response.Resources[0].ErrorCode))
}

func checkAcknowledgements(_ *kgo.Client, results kgo.ShareAckResults) {
	if !*endures {
		check(results.Error())
	}
}

func newShareGroup(servers []string, to *ledger) *shareGroup {
	// A consumer acquires whole batches, so they are about as large as what it asks for.
	group := &shareGroup{producer: connect(servers, kgo.DefaultProduceTopic(*name),
		kgo.ProducerBatchMaxBytes(batchRecords*(valueBytes+10)), kgo.ProducerLinger(0),
		kgo.MaxBufferedRecords(window), kgo.RecordPartitioner(kgo.RoundRobinPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()))}
	startAtEarliest(group.producer)
	// As Java's share consumer: a fetch waits for 500 ms, and begins when the application polls.
	options := []kgo.Opt{kgo.FetchMaxWait(500 * time.Millisecond), kgo.ShareGroup(*name),
		kgo.ConsumeTopics(*name), kgo.ShareAckCallback(checkAcknowledgements)}
	if !*prefetches {
		options = append(options, kgo.MaxConcurrentFetches(0))
	}
	for i := range *consumers {
		group.members = append(group.members, connect(servers, options...))
		go consumeShare(group.members[i], i, to)
	}
	return group
}

// Each poll accepts the records of the one before.
func consumeShare(member *kgo.Client, number int, to *ledger) {
	var values [][]byte
	for {
		fetched := member.PollFetches(always)
		if errors.Is(fetched.Err(), kgo.ErrClientClosed) {
			return
		}
		check(fetched.Err())
		values = values[:0]
		fetched.EachRecord(func(record *kgo.Record) { values = append(values, record.Value) })
		to.deliver(number, values)
	}
}

func (g *shareGroup) publish(value []byte) {
	confirmed := func(_ *kgo.Record, err error) { check(err) }
	g.producer.Produce(always, &kgo.Record{Value: value}, confirmed)
}

func (g *shareGroup) eachMember(do func(*kgo.Client)) {
	var all sync.WaitGroup
	for _, member := range g.members {
		all.Go(func() { do(member) })
	}
	all.Wait()
}

func (g *shareGroup) flush() {
	check(g.producer.Flush(always))
	g.eachMember(func(member *kgo.Client) { check(member.FlushAcks(always)) })
}

func (g *shareGroup) close() {
	g.producer.Close()
	g.eachMember((*kgo.Client).Close)
}
