// SPDX-License-Identifier: Apache-2.0
// A member of a group by kafkajs.
'use strict'

const { writeSync } = require('fs')
const { Kafka } = require('kafkajs')

const { NAME, SERVERS, GROUP, TOPIC, RESET, SESSION_MS } = process.env

const tell = (...words) => writeSync(1, `${NAME} ${words.join(' ')}\n`)

let owned = []
function own(partitions) {
  for (const each of owned) tell('revoked', TOPIC, each)
  owned = partitions
  for (const each of owned) tell('assigned', TOPIC, each)
}

async function main() {
  const kafka = new Kafka({
    brokers: SERVERS.split(','),
    ...require('../login'),
    logCreator: () => console.error,
  })
  const consumer = kafka.consumer({
    groupId: GROUP,
    sessionTimeout: Number(SESSION_MS),
    heartbeatInterval: 300,
    maxWaitTimeInMs: 300,
    // It asks a dead coordinator until these are used up, and only then looks for another.
    retry: { maxRetryTime: 500 },
    readUncommitted: false,
  })
  const { GROUP_JOIN, REBALANCING, STOP, CRASH } = consumer.events
  consumer.on(GROUP_JOIN, ({ payload }) => own(payload.memberAssignment[TOPIC] ?? []))
  consumer.on(REBALANCING, () => own([]))
  consumer.on(STOP, () => own([]))
  consumer.on(CRASH, ({ payload }) => tell('failed', payload.error))
  process.stdin.resume().on('end', () => consumer.disconnect().then(() => process.exit(0)))

  await consumer.connect()
  await consumer.subscribe({ topic: TOPIC, fromBeginning: RESET === 'earliest' })
  await consumer.run({
    eachMessage: async ({ partition, message }) => tell('read', TOPIC, partition, message.value),
  })
}

main()
