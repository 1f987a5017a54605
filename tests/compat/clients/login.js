// SPDX-License-Identifier: Apache-2.0
// kafkajs's settings for SASL_SSL, from the variables that secured.py sets. Empty without them.
'use strict'

const { LOGIN_USER: username, LOGIN_PASSWORD: password } = process.env

module.exports = username
  ? { ssl: true, sasl: { mechanism: 'scram-sha-512', username, password } }
  : {}
