// SPDX-License-Identifier: Apache-2.0
#include <unistd.h>

#include <algorithm>
#include <deque>
#include <iostream>
#include <optional>

#include "cli/command/output_pipe.h"
#include "cli/consume/commands.h"
#include "cli/consume/group_offsets.h"
#include "cli/consume/record_printer.h"
#include "cli/lines/record_format.h"
#include "cli/records/input_options.h"
#include "cli/records/leader_call.h"
#include "cli/words/moment.h"
#include "cli/words/start_word.h"
#include "client/driver/consumer.h"

namespace weir::cli {
namespace {

constexpr char kValuePerLine[] = "%v\\n";

struct ConsumeOptions {
  std::string topic;
  bool from_beginning = false;
  std::string offset;
  std::string from_time;
  int partition = -1;
  bool follow = false;
  bool read_committed = false;
  int64_t until_offset = INT64_MAX;
  std::string until_time;
  std::string group;
  std::string rack;
  std::string print = kValuePerLine;
  bool print_null = false;
  std::string match;
  PrintOptions output;
};

struct Fetched {
  PartitionIndex partition;
  std::vector<client::ReadRecord> records;
};

host::Task<client::Outcome<void>> PrintAndCommit(Cluster& cluster, const ConsumeOptions& options,
                                                 Fetched fetched, RecordPrinter& printer) {
  const auto next = co_await printer.Print(fetched.partition, std::move(fetched.records));
  if (!next || options.group.empty()) co_return client::Outcome<void>();
  if (!co_await AwaitReaderOfOutput(cluster.host, options.output.count == 1))
    co_return std::unexpected(client::Failure{
        .message = "the pipe was closed, so the last records are not committed; let its reader "
                   "read to the end, and limit the records with --count"});
  co_return co_await CommitOffset(cluster, options.group, options.topic, fetched.partition, *next);
}

client::ConsumerConfig ConfigOf(const ConsumeOptions& options, const StartWord& start) {
  client::ConsumerConfig config{.topic = options.topic,
                                .start = start.from,
                                .offset = start.offset,
                                .rack = options.rack,
                                .until_end = !options.follow,
                                .until_offset = Offset(options.until_offset),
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
  // The end is read first, so that no record which arrives during the search is passed over.
  auto bounds = co_await AskLeader<logs::OffsetsResponse>(cluster, topic, partition, "Offsets",
                                                          logs::OffsetsRequest());
  if (!bounds) co_return std::unexpected(bounds.error());
  const int64_t end = read_committed ? bounds->last_stable_offset() : bounds->high_watermark();
  if (at) {
    logs::OffsetForTimeRequest request;
    request.set_timestamp_ms(at->ms);
    auto found = co_await AskLeader<logs::OffsetForTimeResponse>(cluster, topic, partition,
                                                                 "OffsetForTime", request);
    if (!found) co_return std::unexpected(found.error());
    co_return Offset(found->offset() < 0 ? end : found->offset());
  }
  co_return Offset(std::max(bounds->log_start(), end - last));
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

// Aborted records may follow the last one that was printed.
host::Task<client::Outcome<void>> CommitEnds(Cluster& cluster, client::ConsumerConfig config,
                                             std::string group, Offsets reached) {
  client::Outcome<void> done;
  if (group.empty() || !config.read_committed) co_return done;
  for (const auto& [partition, end] : reached) {
    if (done && end > config.offsets[partition])
      done = co_await CommitOffset(cluster, group, config.topic, partition, end);
  }
  co_return done;
}

void NoteOpenTransactions(const client::Consumer& consumer, const std::string& topic) {
  const Offsets reached = consumer.positions();
  for (const auto& [partition, stable_end] : consumer.held_back()) {
    if (!reached.contains(partition) || reached.at(partition) != stable_end) continue;
    std::cerr << "weir: note: an open transaction holds back the records of " << topic << '/'
              << partition << " from offset " << stable_end << " on\n";
  }
}

// Reads and prints until the end of the topic, or of what was asked for.
host::Task<client::Outcome<void>> Read(Cluster& cluster, client::ConsumerConfig config,
                                       ConsumeOptions options) {
  RecordPrinter printer(cluster, options.topic, options.output);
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
  client::Consumer consumer(cluster.host, cluster.routing, config, std::move(events));
  consumer.Start();
  while (printer.wants_more()) {
    if (!waiting.empty()) {
      consumer.Pause();
      const auto done =
          co_await PrintAndCommit(cluster, options, std::move(waiting.front()), printer);
      if (!done) co_return done;
      waiting.pop_front();
      if (waiting.empty()) consumer.Resume();
    } else if (end) {
      if (!*end) co_return std::unexpected(client::FailureOf(end->error()));
      NoteOpenTransactions(consumer, options.topic);
      co_return co_await CommitEnds(cluster, config, options.group, consumer.positions());
    } else {
      co_await host::AwaitDone([&](auto done) { wake = std::move(done); });
    }
  }
  co_return client::Outcome<void>();
}

Result<std::optional<WallTime>> MomentIfGiven(const std::string& text, WallTime now) {
  if (text.empty()) return std::nullopt;
  return ParseMoment(text, now);
}

host::Task<int> Consume(Cluster& cluster, Common common, ConsumeOptions options, StartWord start) {
  if (options.output.count == 0) co_return kOk;
  client::ConsumerConfig config = ConfigOf(options, start);
  if (common.is_timeout_given) config.give_up_after = cluster.patience.overall;
  const auto from = MomentIfGiven(options.from_time, cluster.host.clock.WallNow());
  const auto until = MomentIfGiven(options.until_time, cluster.host.clock.WallNow());
  if (!from || !until) co_return Complain((from ? until : from).error().message, kUsage);
  if (*from && *until && **from > **until)
    co_return Complain("--from-time is after --until-time, so no record can match", kUsage);
  client::Outcome<Offsets> starts;
  if (*from || start.last > 0) starts = co_await OffsetsOf(cluster, options, *from, start.last);
  if (!options.group.empty())
    starts = co_await ResumeGroup(cluster, options.group, options.topic, options.partition);
  if (!starts) co_return co_await ComplainOfTopic(cluster, options.topic, starts.error(), "read");
  if (!starts->empty()) config.start = client::ConsumerConfig::Start::kOffset;
  config.offsets = *starts;
  config.from_time = *from;
  config.until_time = *until;
  config.stops_at_until_time = !options.group.empty();
  const auto read = co_await Read(cluster, std::move(config), options);
  if (read) co_return kOk;
  co_return co_await ComplainOfTopic(cluster, options.topic, read.error(), "read");
}

int RunConsume(const Common& common, ConsumeOptions options) {
  auto format = RecordFormat::Parse(options.print, options.print_null ? "NULL" : "");
  if (!format) return Complain(format.error().message, kUsage);
  PrintOptions& output = options.output;
  output.format = *format;
  output.is_line_per_value = options.print == kValuePerLine && isatty(STDOUT_FILENO) == 0;
  if (output.is_json && options.print != kValuePerLine)
    return Complain("give --print or --format json, not both", kUsage);
  if (!options.match.empty()) {
    const auto compiled = pattern::RuleSet::Compile(std::span(&options.match, 1));
    if (!compiled) return Complain("--match: " + compiled.error().message, kUsage);
    output.pattern = *compiled;
  }
  StartWord start;
  if (!options.offset.empty()) {
    auto parsed = ParseStart(options.offset);
    if (!parsed) return Complain(parsed.error().message, kUsage);
    start = *parsed;
  } else if (options.follow && !options.from_beginning) {
    // Only who follows may want nothing of what is there already.
    start.from = client::ConsumerConfig::Start::kLatest;
  }
  return RunOnCluster(common,
                      [&](Cluster& cluster) { return Consume(cluster, common, options, start); });
}

void AddSelectionOptions(CLI::App* consume, ConsumeOptions& options) {
  consume
      ->add_option("--until-offset", options.until_offset,
                   "Stop before this offset in each partition")
      ->check(CLI::NonNegativeNumber)
      ->excludes("--follow");
  consume
      ->add_option("--until-time", options.until_time,
                   "Only records whose timestamp is before this time. With --group, each "
                   "partition stops at its first later record, where the next run continues")
      ->check(NotEmpty())
      ->excludes("--follow");
  consume
      ->add_option("--filter", options.output.filter,
                   "Only records that have this text in their key, their value or a header's value")
      ->check(NotEmpty());
  consume
      ->add_option("--match", options.match,
                   R"(Only records that match this event pattern, as in {"value":{"id":[7]}})")
      ->check(NotEmpty());
  consume
      ->add_option("-g,--group", options.group,
                   "Continue from this group's offsets, or from the beginning, and commit what is "
                   "read. The group must have no members")
      ->check(NotEmpty())
      ->excludes("--offset", "--from-time");
}

void AddOutputOptions(CLI::App* consume, ConsumeOptions& options) {
  consume
      ->add_option("-f,--print", options.print,
                   "How a record is printed: %t topic, %p partition, %o offset, %k key, %v value, "
                   "%h headers, %T timestamp, %s size, \\n; %K and %S are the sizes of key and "
                   "value, -1 if null")
      ->capture_default_str();
  consume->add_flag("-Z,--print-null", options.print_null, "Print NULL for a null key or value");
  consume->add_flag("--raw", options.output.is_raw,
                    "Print the bytes of keys and values, even if they name a schema");
  consume->add_flag(
      "--iso-times", options.output.has_iso_times,
      "Print Avro's dates, times and timestamps in ISO 8601, which weir produce reads too");
  AddRecordFormat(consume, options.output.is_json);
  AddTypeOption(consume, "key", options.output.key_type);
  AddTypeOption(consume, "value", options.output.value_type);
}

}  // namespace

void AddConsumeCommand(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<ConsumeOptions>();
  CLI::App* consume = app.add_subcommand("consume", "Read records from a topic");
  consume->add_option("TOPIC", options->topic, "The topic")->required();
  auto* beginning = consume->add_flag(
      "--from-beginning", options->from_beginning,
      "From the oldest record, unless --group has a commit; the default without --follow");
  auto* offset =
      consume
          ->add_option("-o,--offset", options->offset,
                       "From this offset in each partition: a number, beginning, end, "
                       "or -10 for the last 10 offsets, which include transaction markers")
          ->excludes(beginning);
  consume
      ->add_option("--from-time", options->from_time,
                   "Only records whose timestamp is this time or later: 2026-05-01T13:45:00Z, "
                   "-90m, milliseconds since 1970, or @SECONDS")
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
  consume->add_option("-n,--count", options->output.count, "Stop after this many records")
      ->check(CLI::NonNegativeNumber);
  consume->add_option("--rack", options->rack,
                      "This client's rack: read from an in-sync replica in it");
  AddSelectionOptions(consume, *options);
  AddOutputOptions(consume, *options);
  consume->footer(
      "By default it reads the existing records and exits. With --follow it starts at the end\n"
      "of the topic, and waits for new records.\n"
      "A key or value that names a schema of the cluster's registry is printed as JSON.\n"
      "Examples:\n"
      "  weir consume orders\n"
      "  weir consume orders --partition 2 --offset 100 -n 10 -f '%p/%o %k %v\\n'\n"
      "  weir consume orders --from-time -1h --until-time -30m --filter ada\n"
      "  weir consume orders --group audit --format json\n"
      "  weir consume orders --offset -10\n"
      "  weir consume orders --read-committed\n"
      "  weir consume orders --follow");
  consume->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return RunConsume(invocation.common, *options); };
  });
}

}  // namespace weir::cli
