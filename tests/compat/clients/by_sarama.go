// SPDX-License-Identifier: Apache-2.0

// The calls of README.md by sarama.
package main

import (
	"errors"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

var codecs = map[string]sarama.CompressionCodec{
	"none":   sarama.CompressionNone,
	"gzip":   sarama.CompressionGZIP,
	"snappy": sarama.CompressionSnappy,
	"lz4":    sarama.CompressionLZ4,
	"zstd":   sarama.CompressionZSTD,
}

var acks = map[string]sarama.RequiredAcks{
	"0": sarama.NoResponse, "1": sarama.WaitForLocal, "all": sarama.WaitForAll}

type saramaClient struct {
	servers []string
	asker   sarama.Client
	admin   sarama.ClusterAdmin
	writer  sarama.AsyncProducer
	reader  sarama.Consumer
	read    chan *sarama.ConsumerMessage

	unsettled sync.WaitGroup
	trouble   trouble
}

func settings() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.MaxVersion
	// By PLAIN: its SCRAM needs another library.
	if user := os.Getenv("LOGIN_USER"); user != "" {
		config.Net.TLS.Enable, config.Net.SASL.Enable = true, true
		config.Net.SASL.User, config.Net.SASL.Password = user, os.Getenv("LOGIN_PASSWORD")
	}
	return config
}

func (c *saramaClient) version(call) (any, error) {
	return versionOf("github.com/IBM/sarama"), nil
}

func (c *saramaClient) openWriter(asked call) (any, error) {
	if c.writer != nil {
		c.writer.AsyncClose()
	}
	config := settings()
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Compression = codecs[asked.Codec]
	config.Producer.RequiredAcks = acks[asked.Acks]
	config.Producer.Return.Successes = true
	// Its default gives up within a second.
	config.Producer.Retry.Max = 300
	if asked.Idempotent {
		config.Producer.Idempotent = true
		config.Net.MaxOpenRequests = 1
	}
	config.Producer.Transaction.ID = asked.Name
	var err error
	c.writer, err = sarama.NewAsyncProducer(c.servers, config)
	if err != nil {
		return nil, err
	}
	go func(writer sarama.AsyncProducer) {
		for range writer.Successes() {
			c.unsettled.Done()
		}
	}(c.writer)
	go func(writer sarama.AsyncProducer) {
		for failure := range writer.Errors() {
			c.trouble.note(failure.Err)
			c.unsettled.Done()
		}
	}(c.writer)
	return nil, nil
}

func encoder(text *string) sarama.Encoder {
	if text == nil {
		return nil
	}
	return sarama.StringEncoder(*text)
}

func (c *saramaClient) send(asked call) (any, error) {
	for _, each := range asked.Records {
		made := &sarama.ProducerMessage{Topic: asked.Topic, Partition: each.Partition,
			Key: encoder(each.Key), Value: encoder(each.Value)}
		if each.Timestamp != nil {
			made.Timestamp = time.UnixMilli(*each.Timestamp)
		}
		for _, header := range each.Headers {
			made.Headers = append(made.Headers,
				sarama.RecordHeader{Key: []byte(header[0]), Value: []byte(header[1])})
		}
		c.unsettled.Add(1)
		c.writer.Input() <- made
	}
	return nil, nil
}

func (c *saramaClient) flush(call) (any, error) {
	c.unsettled.Wait()
	return nil, c.trouble.take()
}

func (c *saramaClient) openTransactional(asked call) (any, error) {
	return c.openWriter(call{Name: asked.Name, Codec: "none", Acks: "all", Idempotent: true})
}

func (c *saramaClient) begin(call) (any, error) {
	return nil, c.writer.BeginTxn()
}

func (c *saramaClient) consumed(asked call) (any, error) {
	last := &sarama.ConsumerMessage{Topic: asked.Topic, Offset: asked.Before - 1}
	return nil, c.writer.AddMessageToTxn(last, asked.Name, nil)
}

func (c *saramaClient) commit(call) (any, error) {
	return nil, c.writer.CommitTxn()
}

func (c *saramaClient) abort(call) (any, error) {
	return nil, c.writer.AbortTxn()
}

func (c *saramaClient) openReader(asked call) (any, error) {
	if c.reader != nil {
		c.reader.Close()
	}
	var err error
	if c.reader, err = sarama.NewConsumer(c.servers, settings()); err != nil {
		return nil, err
	}
	read := make(chan *sarama.ConsumerMessage, 1000)
	c.read = read
	for _, each := range partitionsOf(asked.Offsets) {
		one, err := c.reader.ConsumePartition(asked.Topic, each, asked.Offsets[each])
		if err != nil {
			return nil, err
		}
		go func() {
			for message := range one.Messages() {
				read <- message
			}
		}()
	}
	return nil, nil
}

func (c *saramaClient) poll(call) (any, error) {
	read := []record{}
	until := time.After(100 * time.Millisecond)
	for len(read) < cap(c.read) {
		select {
		case each := <-c.read:
			timestamp := each.Timestamp.UnixMilli()
			told := record{Partition: each.Partition, Offset: each.Offset, Key: textOf(each.Key),
				Value: textOf(each.Value), Timestamp: &timestamp, Headers: [][2]string{}}
			for _, header := range each.Headers {
				told.Headers = append(told.Headers,
					[2]string{string(header.Key), string(header.Value)})
			}
			read = append(read, told)
		case <-until:
			return read, nil
		}
	}
	return read, nil
}

func (c *saramaClient) ends(asked call) (any, error) {
	first, err := c.asker.GetOffset(asked.Topic, asked.Partition, sarama.OffsetOldest)
	if err != nil {
		return nil, err
	}
	end, err := c.asker.GetOffset(asked.Topic, asked.Partition, sarama.OffsetNewest)
	return []int64{first, end}, err
}

func (c *saramaClient) offsetAt(asked call) (any, error) {
	offset, err := c.asker.GetOffset(asked.Topic, asked.Partition, asked.Timestamp)
	if err != nil || offset < 0 {
		return nil, err
	}
	return offset, nil
}

func (c *saramaClient) createTopic(asked call) (any, error) {
	entries := map[string]*string{}
	for name, value := range asked.Settings {
		entries[name] = &value
	}
	return nil, c.admin.CreateTopic(asked.Topic, &sarama.TopicDetail{
		NumPartitions: asked.Partitions, ReplicationFactor: asked.Replicas, ConfigEntries: entries,
	}, false)
}

func (c *saramaClient) deleteTopic(asked call) (any, error) {
	return nil, c.admin.DeleteTopic(asked.Topic)
}

func (c *saramaClient) partitions(asked call) (any, error) {
	topics, err := c.admin.DescribeTopics([]string{asked.Topic})
	if err != nil || errors.Is(topics[0].Err, sarama.ErrUnknownTopicOrPartition) {
		return 0, err
	}
	return len(topics[0].Partitions), nil
}

func (c *saramaClient) addPartitions(asked call) (any, error) {
	return nil, c.admin.CreatePartitions(asked.Topic, asked.Count, nil, false)
}

func (c *saramaClient) settings(asked call) (any, error) {
	told, err := c.admin.DescribeConfig(
		sarama.ConfigResource{Type: sarama.TopicResource, Name: asked.Topic})
	entries := map[string]string{}
	for _, entry := range told {
		entries[entry.Name] = entry.Value
	}
	return entries, err
}

func (c *saramaClient) set(asked call) (any, error) {
	change := sarama.IncrementalAlterConfigsEntry{
		Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &asked.Value}
	return nil, c.admin.IncrementalAlterConfig(sarama.TopicResource, asked.Topic,
		map[string]sarama.IncrementalAlterConfigsEntry{asked.Name: change}, false)
}

func (c *saramaClient) deleteRecords(asked call) (any, error) {
	return nil, c.admin.DeleteRecords(asked.Topic, map[int32]int64{asked.Partition: asked.Before})
}

func (c *saramaClient) nodes(call) (any, error) {
	nodes, _, err := c.admin.DescribeCluster()
	return len(nodes), err
}

func main() {
	servers := strings.Split(os.Args[1], ",")
	asker, err := sarama.NewClient(servers, settings())
	if err != nil {
		panic(err)
	}
	admin, err := sarama.NewClusterAdminFromClient(asker)
	if err != nil {
		panic(err)
	}
	c := &saramaClient{servers: servers, asker: asker, admin: admin}
	serve(c)
}
