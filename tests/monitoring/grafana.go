// SPDX-License-Identifier: Apache-2.0

// Reads dashboards strictly by the schemas of Grafana's SDK. vendors.sh runs it.
package main

import (
	"errors"
	"fmt"
	"log"
	"os"

	"github.com/grafana/grafana-foundation-sdk/go/cog/plugins"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

func main() {
	plugins.RegisterDefaultPlugins()
	for _, path := range os.Args[1:] {
		text, err := os.ReadFile(path)
		if err != nil {
			log.Fatal(err)
		}
		var read dashboard.Dashboard
		// Where all fits, the SDK returns an empty list of errors, which is not nil.
		if err := errors.Join(read.UnmarshalJSONStrict(text), read.Validate()); err != nil && err.Error() != "" {
			log.Fatalf("%s: %v", path, err)
		}
		fmt.Printf("%s: %d panels fit Grafana's schemas\n", *read.Title, len(read.Panels))
	}
}
