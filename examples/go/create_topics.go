// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
)

// createTopics creates the topic of orders, unless it exists.
func createTopics(ctx context.Context) error {
	client, err := connect()
	if err != nil {
		return err
	}
	defer client.Close()

	// With -1 the cluster chooses the replication factor, so this works with any number of brokers.
	_, err = kadm.NewClient(client).CreateTopic(ctx, 3, -1, nil, ordersTopic)
	if err != nil && !errors.Is(err, kerr.TopicAlreadyExists) {
		return fmt.Errorf("creating %s: %w", ordersTopic, err)
	}
	fmt.Println(ordersTopic, "is ready")
	return nil
}
