// SPDX-License-Identifier: Apache-2.0

// A member of a share group by franz-go, which has no modes of acknowledgement.
package main

import (
	"context"
	"os"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// The partitions whose acknowledgements have failed since the last flush.
var unconfirmed sync.Map

func noteErrors(_ *kgo.Client, results kgo.ShareAckResults) {
	for _, each := range results {
		if each.Err != nil {
			unconfirmed.Store(each.Partition, true)
			tell("unconfirmed", each.Partition, each.Err)
		}
	}
}

// Flushes the acknowledgements, and reports the event for those of the records that are confirmed.
func confirm(member *kgo.Client, event string, records ...*kgo.Record) {
	if err := member.FlushAcks(context.Background()); err != nil {
		panic(err)
	}
	for _, record := range records {
		if _, failed := unconfirmed.Load(record.Partition); !failed {
			tell(event, record.Partition, string(record.Value))
		}
	}
	unconfirmed.Clear()
}

func process(member *kgo.Client, record *kgo.Record) kgo.AckStatus {
	value, isFirst := string(record.Value), record.DeliveryCount() == 1
	tell("delivered", record.Partition, value, record.DeliveryCount())
	switch {
	case value == "hang-once" && isFirst:
		time.Sleep(time.Hour)
	case value == "renew":
		record.Ack(kgo.AckRenew)
		confirm(member, "renewed", record)
	case value == "release", value == "release-once" && isFirst:
		return kgo.AckRelease
	case value == "reject":
		return kgo.AckReject
	}
	return kgo.AckAccept
}

func main() {
	member, err := kgo.NewClient(withLogin(kgo.SeedBrokers(servers...),
		kgo.ShareGroup(os.Getenv("GROUP")), kgo.ConsumeTopics(os.Getenv("TOPIC")),
		kgo.ShareAckCallback(noteErrors),
		kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)))...)
	if err != nil {
		panic(err)
	}
	defer member.Close()
	for stay := untilDismissed(); stay.Err() == nil; {
		fetched := member.PollFetches(stay)
		var accepted []*kgo.Record
		for _, record := range fetched.Records() {
			status := process(member, record)
			record.Ack(status)
			if status == kgo.AckAccept {
				accepted = append(accepted, record)
			}
		}
		confirm(member, "accepted", accepted...)
		if fetched.Err() != nil && stay.Err() == nil {
			tell("failed", fetched.Err())
		}
	}
}
