// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"slices"
	"sync"
	"syscall"
	"time"
)

type figures map[string]float64

// Does one thing as that client, and says how long the part that counts took.
type work func(client int) time.Duration

func measured() time.Duration {
	return time.Duration(*seconds * float64(time.Second))
}

func timed(do func()) time.Duration {
	began := time.Now()
	do()
	return time.Since(began)
}

func cpuTime() time.Duration {
	var used syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &used))
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// Each client does one after the other; what was begun in time is waited for.
func repeat(span time.Duration, one work) []time.Duration {
	took := make([][]time.Duration, *clients)
	var all sync.WaitGroup
	for i := range took {
		all.Go(func() {
			for began := time.Now(); time.Since(began) < span; {
				took[i] = append(took[i], one(i))
			}
		})
	}
	all.Wait()
	return slices.Concat(took...)
}

func measure(warmUp time.Duration, one work) figures {
	repeat(warmUp, one)
	fmt.Println("measuring")
	began, cpuBefore := time.Now(), cpuTime()
	took := repeat(measured(), one)
	span, cpu := time.Since(began).Seconds(), (cpuTime() - cpuBefore).Seconds()
	slices.Sort(took)
	ms := func(percent int) float64 { return took[(len(took)-1)*percent/100].Seconds() * 1000 }
	return figures{"a second": float64(len(took)) / span, "client's cores": cpu / span,
		"p50 ms": ms(50), "p99 ms": ms(99), "longest ms": ms(100)}
}
