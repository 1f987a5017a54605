// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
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

// Runs a round for each line of standard input, with the same clients.
func measure(warmUp time.Duration, one work) {
	repeat(warmUp, one)
	watchdog.Stop()
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); watchdog.Stop() {
		watchdog.Reset(measured() + patience)
		check(json.NewEncoder(os.Stdout).Encode(round(one)))
	}
	watchdog.Reset(patience)
}

func round(one work) figures {
	began, cpuBefore := time.Now(), cpuTime()
	took := repeat(measured(), one)
	span, cpu := time.Since(began).Seconds(), (cpuTime() - cpuBefore).Seconds()
	slices.Sort(took)
	ms := func(percent int) float64 { return took[(len(took)-1)*percent/100].Seconds() * 1000 }
	return figures{"a second": float64(len(took)) / span, "client's cores": cpu / span,
		"count":  float64(len(took)),
		"p50 ms": ms(50), "p99 ms": ms(99), "longest ms": ms(100)}
}
