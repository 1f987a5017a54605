// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <iostream>

#include "cli/lines/record_format.h"
#include "cli/records/commands.h"
#include "cli/records/leader_call.h"
#include "cli/words/moment.h"
#include "cli/words/start_word.h"
#include "client/driver/consumer.h"

namespace weir::cli {
namespace {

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
};

// What was said of it, and nothing more once `count` is printed.
struct Printing {
  RecordFormat format;
  std::string topic;
  int64_t left;
  std::string buffer;

  // False: enough.
  bool Print(PartitionIndex partition, const std::vector<client::ReadRecord>& records) {
    for (const client::ReadRecord& record : records) {
      if (left == 0) break;
      if (left > 0) --left;
      format.Print(buffer, topic, partition, record);
    }
    std::cout << buffer << std::flush;
    buffer.clear();
    return left != 0 && std::cout.good();
  }
};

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
  std::unique_ptr<client::Consumer> consumer;
  Answer<void> end = co_await host::Await<Answer<void>>([&](auto done) {
    auto once = std::make_shared<Callback<void(Answer<void>)>>(std::move(done));
    auto finish = [once](Answer<void> how) {
      if (auto call = std::exchange(*once, nullptr)) call(std::move(how));
    };
    client::Consumer::Events events;
    events.records = [&, finish](PartitionIndex partition,
                                 std::vector<client::ReadRecord> records) {
      if (printing.Print(partition, records)) return;
      cluster.host.strand.Post([finish] { finish({}); });
    };
    events.end = finish;
    consumer = std::make_unique<client::Consumer>(cluster.host, cluster.routing, config,
                                                  std::move(events));
    consumer->Start();
  });
  co_return end;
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
  consume->footer(
      "By default it reads the existing records and exits. With --follow it starts at the end\n"
      "of the topic, and waits for new records.\n"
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
