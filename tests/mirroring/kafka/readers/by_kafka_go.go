// SPDX-License-Identifier: Apache-2.0
// Prints the values of a topic's partition 0 with kafka-go. Arguments: an address and the topic.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/segmentio/kafka-go"
)

func main() {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: os.Args[1:2],
		Topic:   os.Args[2],
		MaxWait: 500 * time.Millisecond,
	})
	for {
		message, err := reader.ReadMessage(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s\n", message.Value)
	}
}
