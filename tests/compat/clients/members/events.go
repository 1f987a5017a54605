// SPDX-License-Identifier: Apache-2.0

// What each member does in Go: it tells what happens to it, until its input is closed.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"
)

var (
	servers    = strings.Split(os.Getenv("SERVERS"), ",")
	session, _ = time.ParseDuration(os.Getenv("SESSION_MS") + "ms")
)

func tell(words ...any) {
	fmt.Print(os.Getenv("NAME"), " ", fmt.Sprintln(words...))
}

func untilDismissed() context.Context {
	stay, dismiss := context.WithCancel(context.Background())
	go func() {
		io.Copy(io.Discard, os.Stdin)
		dismiss()
	}()
	return stay
}
