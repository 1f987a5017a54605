// SPDX-License-Identifier: Apache-2.0

// A member of a group by sarama.
package main

import (
	"log"
	"os"
	"time"

	"github.com/IBM/sarama"
)

var strategies = map[string][]sarama.BalanceStrategy{
	"eager":       {sarama.NewBalanceStrategyRange()},
	"cooperative": {sarama.NewBalanceStrategyCooperativeSticky()},
}

var resets = map[string]int64{"earliest": sarama.OffsetOldest, "latest": sarama.OffsetNewest}

type reader struct{}

func (reader) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (reader) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (reader) ConsumeClaim(in sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	tell("assigned", claim.Topic(), claim.Partition())
	for record := range claim.Messages() {
		tell("read", record.Topic, record.Partition, string(record.Value))
		in.MarkMessage(record, "")
	}
	tell("revoked", claim.Topic(), claim.Partition())
	return nil
}

func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	// By PLAIN: its SCRAM needs another library.
	if user := os.Getenv("LOGIN_USER"); user != "" {
		config.Net.TLS.Enable, config.Net.SASL.Enable = true, true
		config.Net.SASL.User, config.Net.SASL.Password = user, os.Getenv("LOGIN_PASSWORD")
	}
	config.Consumer.Group.InstanceId = os.Getenv("INSTANCE")
	config.Consumer.Group.Rebalance.GroupStrategies = strategies[os.Getenv("PROTOCOL")]
	config.Consumer.Group.Session.Timeout = session
	config.Consumer.Group.Heartbeat.Interval = 300 * time.Millisecond
	config.Consumer.Offsets.Initial = resets[os.Getenv("RESET")]
	config.Consumer.Offsets.AutoCommit.Interval = 200 * time.Millisecond
	config.Consumer.Retry.Backoff = 100 * time.Millisecond
	config.Consumer.IsolationLevel = sarama.ReadCommitted
	return config
}

func main() {
	sarama.Logger = log.Default()
	member, err := sarama.NewConsumerGroup(servers, os.Getenv("GROUP"), settings())
	if err != nil {
		panic(err)
	}
	defer member.Close()
	for stay := untilDismissed(); stay.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if err := member.Consume(stay, []string{os.Getenv("TOPIC")}, reader{}); err != nil {
			tell("failed", err)
		}
	}
}
