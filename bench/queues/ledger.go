// SPDX-License-Identifier: Apache-2.0

package main

import (
	"encoding/binary"
	"sync"
	"time"
)

const valueBytes = 100

var programStart = time.Now()

// Numbers the records, and counts only the first delivery of each.
type ledger struct {
	// Consumers wait while it is locked for writing.
	gate sync.RWMutex

	mutex     sync.Mutex
	changed   *sync.Cond
	seen      []bool
	delivered int
	active    map[int]bool
	// Not collected while it is nil.
	latencies []time.Duration

	// Only the producer uses it.
	published int
}

func newLedger() *ledger {
	l := &ledger{active: map[int]bool{}}
	l.changed = sync.NewCond(&l.mutex)
	return l
}

// The values of the next records. Each has its number and the time.
func (l *ledger) next(count int) [][]byte {
	values, bytes := make([][]byte, count), make([]byte, count*valueBytes)
	now := time.Since(programStart)
	for i := range values {
		values[i] = bytes[i*valueBytes : (i+1)*valueBytes]
		binary.BigEndian.PutUint64(values[i], uint64(l.published+i))
		binary.BigEndian.PutUint64(values[i][8:], uint64(now))
	}
	l.published += count
	return values
}

func (l *ledger) deliver(consumer int, values [][]byte) {
	l.gate.RLock()
	defer l.gate.RUnlock()
	now := time.Since(programStart)
	l.mutex.Lock()
	defer l.mutex.Unlock()
	if len(values) > 0 {
		l.active[consumer] = true
	}
	for _, value := range values {
		number := int(binary.BigEndian.Uint64(value))
		if number >= len(l.seen) {
			l.seen = append(l.seen, make([]bool, number+1-len(l.seen))...)
		}
		if l.seen[number] {
			continue
		}
		l.seen[number] = true
		l.delivered++
		if l.latencies != nil {
			l.latencies = append(l.latencies, now-time.Duration(binary.BigEndian.Uint64(value[8:])))
		}
	}
	l.changed.Signal()
}

// Waits until at most so many records have not been delivered.
func (l *ledger) awaitBacklog(most int) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for l.published-l.delivered > most {
		l.changed.Wait()
	}
}

func (l *ledger) activeConsumers() int {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	return len(l.active)
}

func (l *ledger) swapLatencies(next []time.Duration) []time.Duration {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	taken := l.latencies
	l.latencies = next
	return taken
}
