// SPDX-License-Identifier: Apache-2.0

// The calls of README.md by franz-go.
package main

import (
	"context"
	"errors"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

var codecs = map[string]kgo.CompressionCodec{
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

var acks = map[string]kgo.Acks{"0": kgo.NoAck(), "1": kgo.LeaderAck(), "all": kgo.AllISRAcks()}

type franz struct {
	servers kgo.Opt
	admin   *kadm.Client
	writer  *kgo.Client
	session *kgo.GroupTransactSession
	reader  *kgo.Client
	trouble trouble
}

func within() (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.Background(), time.Minute)
}

func (c *franz) version(call) (any, error) {
	return versionOf("github.com/twmb/franz-go"), nil
}

func (c *franz) openWriter(asked call) (any, error) {
	if c.writer != nil {
		c.writer.Close()
	}
	options := []kgo.Opt{c.servers, kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(codecs[asked.Codec]), kgo.RequiredAcks(acks[asked.Acks])}
	if !asked.Idempotent {
		options = append(options, kgo.DisableIdempotentWrite())
	}
	var err error
	c.writer, err = kgo.NewClient(withLogin(options...)...)
	return nil, err
}

func (c *franz) send(asked call) (any, error) {
	for _, each := range asked.Records {
		made := &kgo.Record{Topic: asked.Topic, Partition: each.Partition,
			Key: bytesOf(each.Key), Value: bytesOf(each.Value)}
		if each.Timestamp != nil {
			made.Timestamp = time.UnixMilli(*each.Timestamp)
		}
		for _, header := range each.Headers {
			made.Headers = append(made.Headers,
				kgo.RecordHeader{Key: header[0], Value: []byte(header[1])})
		}
		c.writer.Produce(context.Background(), made,
			func(_ *kgo.Record, err error) { c.trouble.note(err) })
	}
	return nil, nil
}

func (c *franz) flush(call) (any, error) {
	until, cancel := within()
	defer cancel()
	if err := c.writer.Flush(until); err != nil {
		return nil, err
	}
	return nil, c.trouble.take()
}

func (c *franz) openTransactional(asked call) (any, error) {
	var err error
	c.session, err = kgo.NewGroupTransactSession(withLogin(c.servers, kgo.TransactionalID(asked.Name),
		kgo.ConsumerGroup(asked.Name), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.MetadataMinAge(250*time.Millisecond))...)
	if err == nil {
		c.writer = c.session.Client()
	}
	return nil, err
}

func (c *franz) begin(call) (any, error) {
	return nil, c.session.Begin()
}

// It takes no offsets but those that it has read as a member, and sends them with the commit.
func (c *franz) consumed(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	c.writer.AddConsumeTopics(asked.Topic)
	for {
		fetched := c.session.PollRecords(until, 1)
		read := fetched.Records()
		if fetched.Err() != nil || len(read) > 0 && read[0].Offset+1 >= asked.Before {
			return nil, fetched.Err()
		}
	}
}

func (c *franz) commit(call) (any, error) {
	isCommitted, err := c.session.End(context.Background(), kgo.TryCommit)
	if err == nil && !isCommitted {
		err = errors.New("aborted instead")
	}
	return nil, err
}

func (c *franz) abort(call) (any, error) {
	_, err := c.session.End(context.Background(), kgo.TryAbort)
	return nil, err
}

func (c *franz) openReader(asked call) (any, error) {
	if c.reader != nil {
		c.reader.Close()
	}
	from := map[int32]kgo.Offset{}
	for each, offset := range asked.Offsets {
		from[each] = kgo.NewOffset().At(offset)
	}
	var err error
	c.reader, err = kgo.NewClient(withLogin(c.servers, kgo.ConsumeResetOffset(kgo.NoResetOffset()),
		kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{asked.Topic: from}))...)
	return nil, err
}

func (c *franz) poll(call) (any, error) {
	until, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
	defer cancel()
	read := []record{}
	fetched := c.reader.PollFetches(until)
	fetched.EachRecord(func(each *kgo.Record) {
		timestamp := each.Timestamp.UnixMilli()
		told := record{Partition: each.Partition, Offset: each.Offset, Key: textOf(each.Key),
			Value: textOf(each.Value), Timestamp: &timestamp, Headers: [][2]string{}}
		for _, header := range each.Headers {
			told.Headers = append(told.Headers, [2]string{header.Key, string(header.Value)})
		}
		read = append(read, told)
	})
	if err := fetched.Err0(); err != nil && until.Err() == nil {
		return nil, err
	}
	return read, nil
}

func (c *franz) ends(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	first, err := c.admin.ListStartOffsets(until, asked.Topic)
	if err != nil {
		return nil, err
	}
	end, err := c.admin.ListEndOffsets(until, asked.Topic)
	if err != nil {
		return nil, err
	}
	return []int64{first[asked.Topic][asked.Partition].Offset,
		end[asked.Topic][asked.Partition].Offset}, nil
}

func (c *franz) offsetAt(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	found, err := c.admin.ListOffsetsAfterMilli(until, asked.Timestamp, asked.Topic)
	if err != nil {
		return nil, err
	}
	one := found[asked.Topic][asked.Partition]
	// Past the last one it says where the partition ends, and no time.
	if one.Timestamp < 0 {
		return nil, one.Err
	}
	return one.Offset, one.Err
}

func (c *franz) createTopic(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	settings := map[string]*string{}
	for name, value := range asked.Settings {
		settings[name] = &value
	}
	_, err := c.admin.CreateTopic(until, asked.Partitions, asked.Replicas, settings, asked.Topic)
	return nil, err
}

func (c *franz) deleteTopic(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	_, err := c.admin.DeleteTopic(until, asked.Topic)
	return nil, err
}

func (c *franz) partitions(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	topics, err := c.admin.ListTopics(until)
	return len(topics[asked.Topic].Partitions), err
}

func (c *franz) addPartitions(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	told, err := c.admin.UpdatePartitions(until, int(asked.Count), asked.Topic)
	if err != nil {
		return nil, err
	}
	return nil, told.Error()
}

func (c *franz) settings(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	told, err := c.admin.DescribeTopicConfigs(until, asked.Topic)
	if err != nil {
		return nil, err
	}
	settings := map[string]*string{}
	for _, entry := range told[0].Configs {
		settings[entry.Key] = entry.Value
	}
	return settings, told[0].Err
}

func (c *franz) set(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	change := kadm.AlterConfig{Op: kadm.SetConfig, Name: asked.Name, Value: &asked.Value}
	told, err := c.admin.AlterTopicConfigs(until, []kadm.AlterConfig{change}, asked.Topic)
	if err != nil {
		return nil, err
	}
	return nil, told[0].Err
}

func (c *franz) deleteRecords(asked call) (any, error) {
	until, cancel := within()
	defer cancel()
	before := kadm.Offsets{}
	before.AddOffset(asked.Topic, asked.Partition, asked.Before, -1)
	told, err := c.admin.DeleteRecords(until, before)
	if err != nil {
		return nil, err
	}
	return nil, told.Error()
}

func (c *franz) nodes(call) (any, error) {
	until, cancel := within()
	defer cancel()
	nodes, err := c.admin.ListBrokers(until)
	return len(nodes), err
}

// Adds SASL_SSL to the options if the cluster is secured.
func withLogin(options ...kgo.Opt) []kgo.Opt {
	login := scram.Auth{User: os.Getenv("LOGIN_USER"), Pass: os.Getenv("LOGIN_PASSWORD")}
	if login.User == "" {
		return options
	}
	return append(options, kgo.DialTLS(), kgo.SASL(login.AsSha256Mechanism()))
}

func main() {
	servers := kgo.SeedBrokers(strings.Split(os.Args[1], ",")...)
	asker, err := kgo.NewClient(withLogin(servers)...)
	if err != nil {
		panic(err)
	}
	c := &franz{servers: servers, admin: kadm.NewClient(asker)}
	serve(c)
}
