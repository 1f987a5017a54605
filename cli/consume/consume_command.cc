// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <deque>
#include <iostream>
#include <optional>

#include "cli/consume/commands.h"
#include "cli/consume/record_decoder.h"
#include "cli/lines/record_format.h"
#include "cli/records/leader_call.h"
#include "cli/words/moment.h"
#include "cli/words/start_word.h"
#include "client/driver/consumer.h"

namespace weir::cli {
namespace {

constexpr size_t kPrintBufferBytes = 4 << 20;

struct ConsumeOptions {
  std::string topic;
  bool from_beginning = false;
  std::string offset;
  std::string from_time;
  int partition = -1;
  bool follow = false;
  bool read_committed = false;
  int64_t count = -1;
  std::string rack;
  std::string print = "%v\\n";
  bool print_null = false;
  bool raw = false;
};

// What was said of it, and nothing more once `count` is printed.
struct Printing {
  RecordFormat format;
  std::string topic;
  int64_t left;
  std::string buffer;
  // Only for what is printed, and not with --raw.
  std::optional<RecordDecoder> keys = std::nullopt;
  std::optional<RecordDecoder> values = std::nullopt;

  void Add(PartitionIndex partition, const client::ReadRecord& record) {
    if (left > 0) --left;
    format.Print(buffer, topic, partition, record,
                 {.key = keys ? keys->Decode(record) : std::nullopt,
                  .value = values ? values->Decode(record) : std::nullopt});
    // A few records can decode to much.
    if (buffer.size() > kPrintBufferBytes) Flush();
  }

  void Flush() {
    std::cout << buffer << std::flush;
    buffer.clear();
  }

  bool wants_more() const { return left != 0 && std::cout.good(); }
};

struct Fetched {
  PartitionIndex partition;
  std::vector<client::ReadRecord> records;
};

host::Task<void> PrintFetched(Fetched fetched, client::Consumer& consumer, Printing& printing) {
  for (const client::ReadRecord& record : fetched.records) {
    if (printing.left == 0) break;
    for (std::optional<RecordDecoder>* decoder : {&printing.keys, &printing.values}) {
      const auto id = *decoder ? (*decoder)->Lacking(record) : std::nullopt;
      if (!id) continue;
      printing.Flush();
      consumer.Pause();
      co_await (*decoder)->Fetch(*id);
      consumer.Resume();
    }
    printing.Add(fetched.partition, record);
  }
  printing.Flush();
}

client::ConsumerConfig ConfigOf(const ConsumeOptions& options, const StartWord& start) {
  client::ConsumerConfig config{.topic = options.topic,
                                .start = start.from,
                                .offset = start.offset,
                                .rack = options.rack,
                                .until_end = !options.follow,
                                .read_committed = options.read_committed};
  if (options.partition >= 0) config.partitions.insert(PartitionIndex(options.partition));
  return config;
}

namespace logs = weir::log::v1;

using Offsets = std::map<PartitionIndex, Offset>;

// Where the partition has its first record of `at` or later, or will have it; without `at`, `last`
// offsets before the end, or the beginning.
host::Task<client::Outcome<Offset>> OffsetOf(Cluster& cluster, std::string topic, int32_t partition,
                                             std::optional<WallTime> at, int64_t last,
                                             bool read_committed) {
  if (at) {
    logs::OffsetForTimeRequest request;
    request.set_timestamp_ms(at->ms);
    auto found = co_await AskLeader<logs::OffsetForTimeResponse>(cluster, topic, partition,
                                                                 "OffsetForTime", request);
    if (!found) co_return std::unexpected(found.error());
    if (found->offset() >= 0) co_return Offset(found->offset());
  }
  auto bounds = co_await AskLeader<logs::OffsetsResponse>(cluster, topic, partition, "Offsets",
                                                          logs::OffsetsRequest());
  if (!bounds) co_return std::unexpected(bounds.error());
  const int64_t end = read_committed ? bounds->last_stable_offset() : bounds->high_watermark();
  co_return Offset(at ? end : std::max(bounds->log_start(), end - last));
}

// Where each partition is to be read from, which its leader is asked for.
host::Task<client::Outcome<Offsets>> OffsetsOf(Cluster& cluster, ConsumeOptions options,
                                               std::optional<WallTime> at, int64_t last) {
  Offsets offsets;
  auto topic = co_await LocateTopic(cluster, options.topic);
  if (!topic) co_return std::unexpected(topic.error());
  for (const auto& partition : topic->partitions()) {
    const int32_t index = partition.partition();
    if (options.partition >= 0 && options.partition != index) continue;
    auto offset =
        co_await OffsetOf(cluster, options.topic, index, at, last, options.read_committed);
    if (!offset) co_return std::unexpected(offset.error());
    offsets[PartitionIndex(index)] = *offset;
  }
  co_return std::move(offsets);
}

// Reads and prints until the end of the topic, or of what was asked for.
host::Task<Answer<void>> Read(Cluster& cluster, client::ConsumerConfig config, Printing& printing) {
  // Records and the end can arrive while it waits for a schema.
  std::deque<Fetched> waiting;
  std::optional<Answer<void>> end;
  Callback<void()> wake;
  const auto arrived = [&] {
    if (auto call = std::exchange(wake, nullptr)) cluster.host.strand.Post(std::move(call));
  };
  client::Consumer::Events events;
  events.records = [&](PartitionIndex partition, std::vector<client::ReadRecord> records) {
    waiting.push_back({partition, std::move(records)});
    arrived();
  };
  events.end = [&](Answer<void> how) {
    end = std::move(how);
    arrived();
  };
  client::Consumer consumer(cluster.host, cluster.routing, std::move(config), std::move(events));
  consumer.Start();
  while (printing.wants_more()) {
    if (!waiting.empty()) {
      co_await PrintFetched(std::move(waiting.front()), consumer, printing);
      waiting.pop_front();
    } else if (end) {
      co_return *end;
    } else {
      co_await host::AwaitDone([&](auto done) { wake = std::move(done); });
    }
  }
  co_return Answer<void>();
}

host::Task<int> Consume(Cluster& cluster, Common common, ConsumeOptions options, StartWord start,
                        RecordFormat format) {
  if (options.count == 0) co_return kOk;
  client::ConsumerConfig config = ConfigOf(options, start);
  if (common.is_timeout_given) config.give_up_after = cluster.patience.overall;
  std::optional<WallTime> at;
  if (!options.from_time.empty()) {
    auto parsed = ParseMoment(options.from_time, cluster.host.clock.WallNow());
    if (!parsed) co_return Complain(parsed.error().message, kUsage);
    at = *parsed;
  }
  if (at || start.last > 0) {
    auto offsets = co_await OffsetsOf(cluster, options, at, start.last);
    if (!offsets)
      co_return co_await ComplainOfTopic(cluster, options.topic, offsets.error(), "read");
    config.start = client::ConsumerConfig::Start::kOffset;
    config.offsets = std::move(*offsets);
  }
  Printing printing{std::move(format), options.topic, options.count, {}};
  if (!options.raw && printing.format.Prints('k')) {
    printing.keys.emplace(cluster, options.topic, schema::Part::kKey);
  }
  if (!options.raw && printing.format.Prints('v')) {
    printing.values.emplace(cluster, options.topic, schema::Part::kValue);
  }
  Answer<void> end = co_await Read(cluster, std::move(config), printing);
  if (end) co_return kOk;
  co_return co_await ComplainOfTopic(cluster, options.topic, client::FailureOf(end.error()),
                                     "read");
}

int RunConsume(const Common& common, const ConsumeOptions& options) {
  auto format = RecordFormat::Parse(options.print, options.print_null ? "NULL" : "");
  if (!format) return Complain(format.error().message, kUsage);
  StartWord start;
  if (!options.offset.empty()) {
    auto parsed = ParseStart(options.offset);
    if (!parsed) return Complain(parsed.error().message, kUsage);
    start = *parsed;
  } else if (options.follow && !options.from_beginning) {
    // Only who follows may want nothing of what is there already.
    start.from = client::ConsumerConfig::Start::kLatest;
  }
  return RunOnCluster(
      common, [&](Cluster& cluster) { return Consume(cluster, common, options, start, *format); });
}

}  // namespace

void AddConsumeCommand(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<ConsumeOptions>();
  CLI::App* consume = app.add_subcommand("consume", "Read records from a topic");
  consume->add_option("TOPIC", options->topic, "The topic")->required();
  auto* beginning = consume->add_flag("--from-beginning", options->from_beginning,
                                      "From the oldest record; the default without --follow");
  auto* offset = consume
                     ->add_option("-o,--offset", options->offset,
                                  "From this offset in each partition: a number, beginning, end, "
                                  "or -10 for the last 10")
                     ->excludes(beginning);
  consume
      ->add_option("--from-time", options->from_time,
                   "From the first record of this time or later: 2026-05-01T13:45:00Z, -90m, "
                   "milliseconds since 1970, or @SECONDS")
      ->excludes(beginning)
      ->excludes(offset);
  consume->add_option("-p,--partition", options->partition, "Only this partition")
      ->check(CLI::NonNegativeNumber);
  consume->add_flag("--follow", options->follow, "Keep waiting for new records");
  auto* committed =
      consume->add_flag("--read-committed", options->read_committed,
                        "Leave out aborted transactions, and stop before the first open one");
  consume
      ->add_option_function<std::string>(
          "--isolation-level",
          [options](const std::string& level) {
            options->read_committed = level == "read_committed";
          },
          "The same as --read-committed, in the form of Kafka's tools")
      ->check(CLI::IsMember({"read_committed", "read_uncommitted"}))
      ->excludes(committed);
  consume->add_option("-n,--count", options->count, "Stop after this many records")
      ->check(CLI::NonNegativeNumber);
  consume->add_option("--rack", options->rack,
                      "This client's rack: read from an in-sync replica in it");
  consume
      ->add_option("-f,--print", options->print,
                   "How a record is printed: %t topic, %p partition, %o offset, %k key, %v value, "
                   "%h headers, %T timestamp, %s size, \\n; %K and %S are the sizes of key and "
                   "value, -1 if null")
      ->capture_default_str();
  consume->add_flag("-Z,--print-null", options->print_null, "Print NULL for a null key or value");
  consume->add_flag("--raw", options->raw,
                    "Print the bytes of keys and values, even if they name a schema");
  consume->footer(
      "By default it reads the existing records and exits. With --follow it starts at the end\n"
      "of the topic, and waits for new records.\n"
      "A key or value that names a schema of the cluster's registry is printed as JSON.\n"
      "Examples:\n"
      "  weir consume orders\n"
      "  weir consume orders --partition 2 --offset 100 -n 10 -f '%p/%o %k %v\\n'\n"
      "  weir consume orders --from-time -1h\n"
      "  weir consume orders --offset -10\n"
      "  weir consume orders --read-committed\n"
      "  weir consume orders --follow");
  consume->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return RunConsume(invocation.common, *options); };
  });
}

}  // namespace weir::cli
