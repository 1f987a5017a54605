// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Sends a member's commits on a connection of its own, from one goroutine. franz-go's consumer
// hands each commit through several goroutines, and then takes more CPU than the brokers.
type leanCommitter struct {
	client     *kgo.Client
	connection net.Conn
	responses  *bufio.Reader
	request    kmsg.OffsetCommitRequest
	buffer     []byte
}

func dialCoordinator(client *kgo.Client) net.Conn {
	find := kmsg.NewFindCoordinatorRequest()
	find.CoordinatorKey = *name
	found, err := find.RequestWith(always, client)
	check(err)
	check(kerr.ErrorForCode(found.ErrorCode))
	connection, err := net.Dial("tcp", net.JoinHostPort(found.Host, strconv.Itoa(int(found.Port))))
	check(err)
	return connection
}

func newLeanCommitter(member *committer) *leanCommitter {
	partition := kmsg.NewOffsetCommitRequestTopicPartition()
	partition.Partition = member.partition.Load()
	request := kmsg.NewOffsetCommitRequest()
	request.Version = 9
	request.Group = *name
	request.MemberID, request.Generation = member.client.GroupMetadata()
	request.Topics = []kmsg.OffsetCommitRequestTopic{
		{Topic: *topic, Partitions: []kmsg.OffsetCommitRequestTopicPartition{partition}}}
	connection := dialCoordinator(member.client)
	return &leanCommitter{member.client, connection, bufio.NewReader(connection), request, nil}
}

func (c *leanCommitter) read(count int) []byte {
	c.buffer = slices.Grow(c.buffer[:0], count)[:count]
	_, err := io.ReadFull(c.responses, c.buffer)
	check(err)
	return c.buffer
}

// A broker may move the coordinator to its preferred replica during a round.
func (c *leanCommitter) commit() {
	err := c.tryCommit()
	for ; kerr.IsRetriable(err); err = c.tryCommit() {
		time.Sleep(20 * time.Millisecond)
		check(c.connection.Close())
		c.connection = dialCoordinator(c.client)
		c.responses.Reset(c.connection)
	}
	check(err)
}

func (c *leanCommitter) tryCommit() error {
	// A correlation id, and no tagged fields.
	const responseHeaderBytes = 5
	c.request.Topics[0].Partitions[0].Offset++
	c.buffer = new(kmsg.RequestFormatter).AppendRequest(c.buffer[:0], &c.request, 0)
	_, err := c.connection.Write(c.buffer)
	check(err)
	frame := c.read(int(binary.BigEndian.Uint32(c.read(4))))
	response := kmsg.OffsetCommitResponse{Version: c.request.Version}
	check(response.UnsafeReadFrom(frame[responseHeaderBytes:]))
	return kerr.ErrorForCode(response.Topics[0].Partitions[0].ErrorCode)
}
