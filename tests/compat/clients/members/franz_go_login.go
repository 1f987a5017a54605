// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// Adds SASL_SSL to the options if the cluster is secured.
func withLogin(options ...kgo.Opt) []kgo.Opt {
	login := scram.Auth{User: os.Getenv("LOGIN_USER"), Pass: os.Getenv("LOGIN_PASSWORD")}
	if login.User == "" {
		return options
	}
	return append(options, kgo.DialTLS(), kgo.SASL(login.AsSha256Mechanism()))
}
