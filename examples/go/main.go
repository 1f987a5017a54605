// SPDX-License-Identifier: Apache-2.0

// Shop creates the topic of orders, places an order, or bills orders.
package main

import (
	"cmp"
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

const ordersTopic = "orders"

// An order is the value of a record whose key is the customer.
type order struct {
	Item  string `json:"item"`
	Cents int64  `json:"cents"`
}

func connect(options ...kgo.Opt) (*kgo.Client, error) {
	servers := cmp.Or(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), "localhost:9092")
	return kgo.NewClient(append(options, kgo.SeedBrokers(strings.Split(servers, ",")...))...)
}

func run(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	switch {
	case len(args) == 1 && args[0] == "create-topics":
		return createTopics(ctx)
	case len(args) == 4 && args[0] == "checkout":
		return checkout(ctx, args[1], args[2], args[3])
	case len(args) == 1 && args[0] == "billing":
		return billing(ctx)
	}
	return errors.New("usage: shop create-topics | checkout CUSTOMER ITEM CENTS | billing")
}

func main() {
	log.SetFlags(0)
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}
