// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// checkout places an order. The client's defaults are acks=all, idempotence and endless retries.
func checkout(ctx context.Context, customer, item, price string) error {
	cents, err := strconv.ParseInt(price, 10, 64)
	if err != nil || cents <= 0 {
		return fmt.Errorf("cents must be a whole number above 0, not %q", price)
	}
	value, err := json.Marshal(order{Item: item, Cents: cents})
	if err != nil {
		return err
	}
	client, err := connect(kgo.RecordDeliveryTimeout(2 * time.Minute))
	if err != nil {
		return err
	}
	defer client.Close()

	record := &kgo.Record{Topic: ordersTopic, Key: []byte(customer), Value: value}
	if err := client.ProduceSync(ctx, record).FirstErr(); err != nil {
		return fmt.Errorf("placing the order: %w", err)
	}
	fmt.Printf("stored in partition %d at offset %d\n", record.Partition, record.Offset)
	return nil
}
