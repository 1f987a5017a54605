// SPDX-License-Identifier: Apache-2.0

// Manages a topic through the admin API: go run . HOST:PORT. See docs/reference/admin-api.md.
package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"log"
	"os"
	"time"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/fieldmaskpb"

	"example/proto/admin"
)

func requestID() []byte {
	id := make([]byte, 16)
	rand.Read(id)
	return id
}

func reasonOf(err error) string {
	for _, detail := range status.Convert(err).Details() {
		if info, ok := detail.(*errdetails.ErrorInfo); ok {
			return info.Reason
		}
	}
	return ""
}

func listPartitions(ctx context.Context, partitions admin.PartitionsClient, topic string) error {
	request := &admin.ListPartitionsRequest{
		Parent:   topic,
		PageSize: 1,
		Filter:   "partition > 0",
		ReadMask: &fieldmaskpb.FieldMask{Paths: []string{"partitions.name", "partitions.replicas"}},
	}
	for {
		page, err := partitions.ListPartitions(ctx, request)
		if err != nil {
			return err
		}
		for _, partition := range page.Partitions {
			fmt.Println(partition.Name, "has", len(partition.Replicas), "replicas")
		}
		if page.NextPageToken == "" {
			return nil
		}
		request.PageToken = page.NextPageToken
	}
}

func manage(ctx context.Context, node *grpc.ClientConn) error {
	topics := admin.NewTopicsClient(node)
	create := &admin.CreateTopicRequest{
		Topic:          "invoices",
		PartitionCount: 3,
		Configs:        []*admin.Config{{Key: "retention.ms", Value: "86400000"}},
		RequestId:      requestID(),
	}
	created, err := topics.CreateTopic(ctx, create)
	if err != nil {
		return err
	}
	topic := created.Topic
	fmt.Println("created", topic.Name)

	// As after an answer that was lost: the same RequestId gets the same answer.
	repeated, err := topics.CreateTopic(ctx, create)
	if err != nil {
		return err
	}
	fmt.Println("repeated", repeated.Topic.Name)

	create.RequestId = requestID()
	if _, err := topics.CreateTopic(ctx, create); err != nil {
		fmt.Println("refused:", reasonOf(err))
	}

	if err := listPartitions(ctx, admin.NewPartitionsClient(node), topic.Name); err != nil {
		return err
	}
	if _, err := topics.DeleteTopic(ctx, &admin.DeleteTopicRequest{TopicId: topic.TopicId}); err != nil {
		return err
	}
	fmt.Println("deleted", topic.Name)
	return nil
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run . HOST:PORT")
	}
	node, err := grpc.NewClient(os.Args[1], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if err := manage(ctx, node); err != nil {
		log.Fatal(err)
	}
}
