// SPDX-License-Identifier: Apache-2.0

package main

import (
	"log"
	"sync"

	amqp "github.com/rabbitmq/amqp091-go"
)

// The most records that await RabbitMQ's confirmation.
const confirmsMax = 5000

type quorumQueue struct {
	producer *amqp.Channel
	// Has an element for each record that awaits its confirmation.
	slots       chan struct{}
	unconfirmed sync.WaitGroup
}

func openChannel(server string) *amqp.Channel {
	connection, err := amqp.Dial("amqp://" + server)
	check(err)
	channel, err := connection.Channel()
	check(err)
	return channel
}

// The first server leads the queue. Every client connects to it, which saves RabbitMQ a hop.
func newQuorumQueue(servers []string, to *ledger) *quorumQueue {
	q := &quorumQueue{producer: openChannel(servers[0]), slots: make(chan struct{}, confirmsMax)}
	const isDurable = true
	_, err := q.producer.QueueDeclare(*name, isDurable, false, false, false,
		amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeQuorum})
	check(err)
	check(q.producer.Confirm(false))
	go q.countConfirmations(q.producer.NotifyPublish(make(chan amqp.Confirmation, confirmsMax)))
	for i := range *consumers {
		channel := openChannel(servers[0])
		check(channel.Qos(batchRecords, 0, false))
		deliveries, err := channel.Consume(*name, "", false, false, false, false, nil)
		check(err)
		waiting := make(chan amqp.Delivery, batchRecords)
		go func() {
			for delivery := range deliveries {
				waiting <- delivery
			}
		}()
		go consumeDeliveries(waiting, i, to)
	}
	return q
}

func (q *quorumQueue) countConfirmations(confirmations <-chan amqp.Confirmation) {
	for confirmation := range confirmations {
		if !confirmation.Ack {
			log.Fatal("RabbitMQ has refused a record")
		}
		<-q.slots
		q.unconfirmed.Done()
	}
}

// One acknowledgement covers all that has arrived. AMQP does not confirm it.
func consumeDeliveries(waiting <-chan amqp.Delivery, number int, to *ledger) {
	for last := range waiting {
		values := [][]byte{last.Body}
		for len(waiting) > 0 {
			last = <-waiting
			values = append(values, last.Body)
		}
		to.deliver(number, values)
		check(last.Ack(true))
	}
}

func (q *quorumQueue) publish(value []byte) {
	q.slots <- struct{}{}
	q.unconfirmed.Add(1)
	check(q.producer.Publish("", *name, false, false,
		amqp.Publishing{DeliveryMode: amqp.Persistent, Body: value}))
}

func (q *quorumQueue) flush() { q.unconfirmed.Wait() }

func (q *quorumQueue) close() {
	_, err := q.producer.QueueDelete(*name, false, false, false)
	check(err)
}
