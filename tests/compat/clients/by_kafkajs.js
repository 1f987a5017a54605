// SPDX-License-Identifier: Apache-2.0
// The calls of README.md by kafkajs.
'use strict'

const kafkajs = require('kafkajs')
const snappy = require('kafkajs-snappy')
const Lz4 = require('kafkajs-lz4')
const { ZstdCodec } = require('zstd-codec')

const { CompressionTypes, CompressionCodecs } = kafkajs
const CODECS = {
  none: CompressionTypes.None,
  gzip: CompressionTypes.GZIP,
  snappy: CompressionTypes.Snappy,
  lz4: CompressionTypes.LZ4,
  zstd: CompressionTypes.ZSTD,
}
// It has gzip alone; its users bring the others.
CompressionCodecs[CompressionTypes.Snappy] = snappy
CompressionCodecs[CompressionTypes.LZ4] = new Lz4().codec
const zstd = new Promise((resolve) => ZstdCodec.run((codec) => resolve(new codec.Simple())))
CompressionCodecs[CompressionTypes.ZSTD] = () => ({
  compress: async (encoder) => Buffer.from((await zstd).compress(encoder.buffer)),
  decompress: async (buffer) => Buffer.from((await zstd).decompress(buffer)),
})

const textOf = (bytes) => (bytes === null ? null : bytes.toString())

// A consumer of kafkajs belongs to a group, always. This one asks the leaders by the library's own
// requests, and needs none.
class Reader {
  constructor(kafka, topic, offsets) {
    const symbols = Object.getOwnPropertySymbols(kafka)
    const create = symbols.find((each) => String(each).includes('createCluster'))
    this.cluster = kafka[create]({ metadataMaxAge: 300000, allowAutoTopicCreation: false })
    this.topic = topic
    this.next = new Map(Object.entries(offsets).map(([each, offset]) => [Number(each), offset]))
  }

  async connect() {
    await this.cluster.connect()
    await this.cluster.addTargetTopic(this.topic)
  }

  async read() {
    const leaders = this.cluster.findLeaderForPartitions(this.topic, [...this.next.keys()])
    const asked = Object.entries(leaders).map(([leader, led]) =>
      this.readFrom(leader, led).catch(async () => {
        await this.cluster.refreshMetadata().catch(() => {})
        return []
      })
    )
    return (await Promise.all(asked)).flat()
  }

  async readFrom(leader, led) {
    const broker = await this.cluster.findBroker({ nodeId: leader })
    const partitions = led.map((partition) => ({
      partition,
      fetchOffset: this.next.get(partition),
      maxBytes: 1 << 20,
    }))
    const { responses } = await broker.fetch({
      maxWaitTime: 100,
      isolationLevel: 0,
      topics: [{ topic: this.topic, partitions }],
    })
    return responses.flatMap((each) => each.partitions.flatMap((some) => this.take(some)))
  }

  take({ partition, messages }) {
    const from = this.next.get(partition)
    const read = messages.filter(({ offset }) => Number(offset) >= from)
    if (read.length > 0) this.next.set(partition, Number(read[read.length - 1].offset) + 1)
    return read.map(({ offset, key, value, timestamp, headers }) => ({
      partition,
      offset: Number(offset),
      key: textOf(key),
      value: textOf(value),
      timestamp: Number(timestamp),
      headers: Object.entries(headers).flatMap(([name, values]) =>
        [values].flat().map((each) => [name, textOf(each)])
      ),
    }))
  }
}

class Client {
  constructor(servers) {
    this.kafka = new kafkajs.Kafka({
      brokers: servers.split(','),
      ...require('./login'),
      logLevel: kafkajs.logLevel.NOTHING,
    })
    this.admin = this.kafka.admin()
    this.sent = Promise.resolve()
  }

  version() {
    return `kafkajs ${require('kafkajs/package.json').version}`
  }

  async open_writer({ codec, acks, idempotent }) {
    if (this.producer) await this.producer.disconnect()
    this.producer = this.kafka.producer({ idempotent, allowAutoTopicCreation: false })
    this.how = { acks: acks === 'all' ? -1 : Number(acks), compression: CODECS[codec] }
    await this.producer.connect()
  }

  send({ topic, records }) {
    const messages = records.map(({ headers, timestamp, ...rest }) => {
      const named = {}
      for (const [name, value] of headers) named[name] = [...(named[name] || []), value]
      return { ...rest, headers: named, ...(timestamp && { timestamp: String(timestamp) }) }
    })
    // One partition after the other. It keeps no order among sends that are under way together, and
    // of a send to several partitions it loses what has to go to another leader meanwhile.
    for (const partition of new Set(messages.map((each) => each.partition))) {
      const some = messages.filter((each) => each.partition === partition)
      const send = () => this.producer.send({ topic, messages: some, ...this.how })
      this.sent = this.sent.then(send)
    }
    // Told by flush.
    this.sent.catch(() => {})
  }

  async flush() {
    const sent = this.sent
    this.sent = Promise.resolve()
    await sent
  }

  async open_transactional({ name }) {
    this.transactional = this.kafka.producer({ transactionalId: name, idempotent: true })
    await this.transactional.connect()
  }

  async begin() {
    this.producer = await this.transactional.transaction()
  }

  async consumed({ name, topic, before }) {
    const partitions = [{ partition: 0, offset: String(before) }]
    await this.producer.sendOffsets({ consumerGroupId: name, topics: [{ topic, partitions }] })
  }

  async commit() {
    await this.producer.commit()
  }

  async abort() {
    await this.producer.abort()
  }

  async open_reader({ topic, offsets }) {
    if (this.reader) await this.reader.cluster.disconnect()
    this.reader = new Reader(this.kafka, topic, offsets)
    await this.reader.connect()
  }

  poll() {
    return this.reader.read()
  }

  async ends({ topic, partition }) {
    const told = await this.admin.fetchTopicOffsets(topic)
    const found = told.find((each) => each.partition === partition)
    return [Number(found.low), Number(found.high)]
  }

  async offset_at({ topic, partition, timestamp }) {
    const told = await this.admin.fetchTopicOffsetsByTimestamp(topic, timestamp)
    const { offset } = told.find((each) => each.partition === partition)
    // Past the last one it says where the partition ends.
    return offset === String((await this.ends({ topic, partition }))[1]) ? null : Number(offset)
  }

  async create_topic({ topic, partitions, replicas, settings }) {
    const configEntries = Object.entries(settings).map(([name, value]) => ({ name, value }))
    const made = { topic, numPartitions: partitions, replicationFactor: replicas, configEntries }
    await this.admin.createTopics({ topics: [made] })
  }

  async delete_topic({ topic }) {
    await this.admin.deleteTopics({ topics: [topic] })
  }

  async partitions({ topic }) {
    if (!(await this.admin.listTopics()).includes(topic)) return 0
    return (await this.admin.fetchTopicMetadata({ topics: [topic] })).topics[0].partitions.length
  }

  async add_partitions({ topic, count }) {
    await this.admin.createPartitions({ topicPartitions: [{ topic, count }] })
  }

  async settings({ topic }) {
    const asked = { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic }
    const told = await this.admin.describeConfigs({ resources: [asked] })
    const entries = told.resources[0].configEntries
    return Object.fromEntries(entries.map((each) => [each.configName, each.configValue]))
  }

  async set({ topic, name, value }) {
    const type = kafkajs.ConfigResourceTypes.TOPIC
    const wanted = { type, name: topic, configEntries: [{ name, value }] }
    await this.admin.alterConfigs({ resources: [wanted] })
  }

  async delete_records({ topic, partition, before }) {
    const partitions = [{ partition, offset: String(before) }]
    await this.admin.deleteTopicRecords({ topic, partitions })
  }

  async nodes() {
    return (await this.admin.describeCluster()).brokers.length
  }
}

async function main() {
  const client = new Client(process.argv[2])
  await client.admin.connect()
  for await (const line of require('readline').createInterface({ input: process.stdin })) {
    const call = JSON.parse(line)
    let answer
    try {
      answer = { said: (await client[call.do](call)) ?? null }
    } catch (failure) {
      answer = { failed: String(failure) }
    }
    process.stdout.write(JSON.stringify(answer) + '\n')
  }
  process.exit(0)
}

main()
