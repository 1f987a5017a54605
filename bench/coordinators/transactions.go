// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Transactions of 100 records of 100 bytes, over three partitions. What is timed is their end.
func transact() {
	writers := make([]*kgo.Client, *clients)
	for i := range writers {
		writers[i] = connect(kgo.TransactionalID(fmt.Sprint(*name, "-", i)), kgo.ManualFlushing())
	}
	value := make([]byte, 100)
	measure(time.Second, func(i int) time.Duration {
		writer := writers[i]
		check(writer.BeginTransaction())
		for n := range int32(100) {
			writer.Produce(always, &kgo.Record{Partition: n % 3, Value: value},
				func(_ *kgo.Record, err error) { check(err) })
		}
		check(writer.Flush(always))
		return timed(func() { check(writer.EndTransaction(always, kgo.TryCommit)) })
	})
}
