// SPDX-License-Identifier: Apache-2.0

// What each client's program does in Go: one call a line comes in, one answer a line goes out.
package main

import (
	"bufio"
	"encoding/json"
	"os"
	"runtime/debug"
	"sort"
	"strings"
	"sync"
)

type record struct {
	Partition int32       `json:"partition"`
	Offset    int64       `json:"offset"`
	Key       *string     `json:"key"`
	Value     *string     `json:"value"`
	Timestamp *int64      `json:"timestamp"`
	Headers   [][2]string `json:"headers"`
}

// The words of every call; each takes some.
type call struct {
	Do         string
	Topic      string
	Partition  int32
	Partitions int32
	Replicas   int16
	Count      int32
	Settings   map[string]string
	Offsets    map[int32]int64
	Timestamp  int64
	Before     int64
	Name       string
	Value      string
	Codec      string
	Acks       string
	Idempotent bool
	Records    []record
}

// A nil answer is null.
type client interface {
	version(call) (any, error)
	openWriter(call) (any, error)
	send(call) (any, error)
	flush(call) (any, error)
	openTransactional(call) (any, error)
	begin(call) (any, error)
	consumed(call) (any, error)
	commit(call) (any, error)
	abort(call) (any, error)
	openReader(call) (any, error)
	poll(call) (any, error)
	ends(call) (any, error)
	offsetAt(call) (any, error)
	createTopic(call) (any, error)
	deleteTopic(call) (any, error)
	partitions(call) (any, error)
	addPartitions(call) (any, error)
	settings(call) (any, error)
	set(call) (any, error)
	deleteRecords(call) (any, error)
	nodes(call) (any, error)
}

// The last thing that went wrong with what was sent, until somebody asks.
type trouble struct {
	lock sync.Mutex
	last error
}

func (t *trouble) note(err error) {
	t.lock.Lock()
	defer t.lock.Unlock()
	if err != nil {
		t.last = err
	}
}

func (t *trouble) take() error {
	t.lock.Lock()
	defer t.lock.Unlock()
	last := t.last
	t.last = nil
	return last
}

func bytesOf(text *string) []byte {
	if text == nil {
		return nil
	}
	return []byte(*text)
}

// Null where the library gives nil.
func textOf(read []byte) *string {
	if read == nil {
		return nil
	}
	text := string(read)
	return &text
}

// The name and version of a library that this program is built with.
func versionOf(path string) string {
	build, _ := debug.ReadBuildInfo()
	for _, library := range build.Deps {
		if library.Path == path {
			return path[strings.LastIndex(path, "/")+1:] + " " + library.Version[1:]
		}
	}
	return path
}

func partitionsOf(offsets map[int32]int64) []int32 {
	var all []int32
	for each := range offsets {
		all = append(all, each)
	}
	sort.Slice(all, func(i, j int) bool { return all[i] < all[j] })
	return all
}

func serve(c client) {
	methods := map[string]func(call) (any, error){
		"version": c.version, "open_writer": c.openWriter, "send": c.send, "flush": c.flush,
		"open_transactional": c.openTransactional, "begin": c.begin, "consumed": c.consumed,
		"commit": c.commit, "abort": c.abort,
		"open_reader": c.openReader, "poll": c.poll, "ends": c.ends, "offset_at": c.offsetAt,
		"create_topic": c.createTopic, "delete_topic": c.deleteTopic, "partitions": c.partitions,
		"add_partitions": c.addPartitions, "settings": c.settings, "set": c.set,
		"delete_records": c.deleteRecords, "nodes": c.nodes,
	}
	calls := bufio.NewReader(os.Stdin)
	answers := json.NewEncoder(os.Stdout)
	for {
		line, err := calls.ReadBytes('\n')
		if err != nil {
			return
		}
		answer := map[string]any{}
		var asked call
		if err = json.Unmarshal(line, &asked); err == nil {
			answer["said"], err = methods[asked.Do](asked)
		}
		if err != nil {
			answer = map[string]any{"failed": err.Error()}
		}
		if answers.Encode(answer) != nil {
			return
		}
	}
}
