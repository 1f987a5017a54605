// SPDX-License-Identifier: Apache-2.0

package main

import (
	"slices"
	"syscall"
	"time"
)

// The most records that the producer of flow is ahead of the consumers.
const window = 30_000

type figures map[string]float64

type load struct {
	queue  queue
	ledger *ledger
}

func roundLength() time.Duration {
	return time.Duration(*seconds * float64(time.Second))
}

func cpuTime() time.Duration {
	var used syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

func (l *load) publish(count int) {
	for _, value := range l.ledger.next(count) {
		l.queue.publish(value)
	}
}

// Members get their partitions with a heartbeat, some seconds after they have joined.
func (l *load) awaitConsumers() {
	for l.ledger.activeConsumers() < *consumers {
		l.publish(batchRecords)
		l.ledger.awaitBacklog(window)
		time.Sleep(20 * time.Millisecond)
	}
	l.ledger.awaitBacklog(0)
	l.queue.flush()
}

// The clock stops at the last delivery. Each consumer then has one batch left to acknowledge, and
// its confirmation would come only with the end of a fetch that waits in vain.
func (l *load) measure(first int, work func()) figures {
	began, cpuBefore := time.Now(), cpuTime()
	work()
	l.ledger.awaitBacklog(0)
	span, cpu := time.Since(began).Seconds(), (cpuTime() - cpuBefore).Seconds()
	l.queue.flush()
	count := float64(l.ledger.published - first)
	return figures{"count": count, "a second": count / span, "client's cores": cpu / span}
}

// Consumes a backlog that was produced before the clock started.
func (l *load) drain() figures {
	first := l.ledger.published
	l.ledger.gate.Lock()
	for l.ledger.published < first+*backlog {
		l.publish(batchRecords)
	}
	l.queue.flush()
	return l.measure(first, l.ledger.gate.Unlock)
}

// Produces as fast as the consumers keep up.
func (l *load) flow() figures {
	return l.measure(l.ledger.published, func() {
		for began := time.Now(); time.Since(began) < roundLength(); {
			l.publish(batchRecords)
			l.ledger.awaitBacklog(window)
		}
	})
}

// Produces at a fixed rate, whatever the brokers do.
func (l *load) paced() figures {
	l.ledger.swapLatencies([]time.Duration{})
	got := l.measure(l.ledger.published, func() {
		began, interval := time.Now(), time.Second/time.Duration(*rate)
		for due := time.Duration(0); due < roundLength(); due += interval {
			time.Sleep(due - time.Since(began))
			l.publish(1)
		}
	})
	took := l.ledger.swapLatencies(nil)
	slices.Sort(took)
	for key, percent := range map[string]int{"p50 ms": 50, "p99 ms": 99, "longest ms": 100} {
		got[key] = took[(len(took)-1)*percent/100].Seconds() * 1000
	}
	return got
}
