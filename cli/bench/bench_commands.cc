// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <csignal>
#include <iostream>

#include "cli/bench/bench_options.h"
#include "cli/bench/commands.h"
#include "cli/bench/report.h"
#include "cli/output/progress_bar.h"
#include "cli/records/leader_call.h"
#include "cli/words/quantity.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

namespace admin = weir::admin::v1;
namespace logs = weir::log::v1;

using enum Trial::Kind;

std::atomic<bool> is_interrupted = false;

// The first ends the run in order, with its report and without its topic; the second at once.
void HearInterrupts() {
  struct sigaction action{};
  action.sa_handler = [](int) { is_interrupted = true; };
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  for (int signal : {SIGINT, SIGTERM}) sigaction(signal, &action, nullptr);
  std::signal(SIGPIPE, SIG_IGN);
}

struct Extent {
  std::map<PartitionIndex, Offset> ends;
  int64_t offsets = 0;
};

// After this each partition has a leader, and we a connection to it: neither is measured.
host::Task<client::Outcome<Extent>> ExtentOf(Cluster& cluster, std::string name) {
  const auto topic = co_await LocateTopic(cluster, name);
  if (!topic) co_return std::unexpected(topic.error());
  Extent extent;
  for (const auto& each : topic->partitions()) {
    const auto bounds = co_await AskLeader<logs::OffsetsResponse>(
        cluster, name, each.partition(), "Offsets", logs::OffsetsRequest());
    if (!bounds) co_return std::unexpected(bounds.error());
    extent.ends[PartitionIndex(each.partition())] = Offset(bounds->high_watermark());
    extent.offsets += bounds->high_watermark() - bounds->log_start();
  }
  co_return extent;
}

host::Task<void> Follow(host::Host at, Trial& trial, Schedule schedule) {
  ProgressBar bar("Measuring");
  while (true) {
    co_await host::Sleep(at, std::chrono::milliseconds(100));
    if (is_interrupted) trial.Stop();
    if (trial.IsOver()) co_return;
    const Measurement& so_far = trial.measured();
    const int64_t percent = std::max(100 * so_far.records / std::max<int64_t>(schedule.Total(), 1),
                                     100 * trial.elapsed() / schedule.duration);
    bar.Show(at.clock.Now(), percent, 100,
             std::to_string(so_far.records) + " records, p99 " +
                 FormatDuration(so_far.latencies.Permille(990)));
  }
}

void Show(const Common& common, const Trial::Config& config, const Measurement& measured) {
  if (common.for_programs()) return PrintObject(common, ReportOf(measured));
  const bool is_paced = config.schedule.rate > 0;
  std::string latency = is_paced ? "from when a record was due" : "from when a record was queued";
  latency += config.kind == kProduce ? " until it was acknowledged" : " until it was read";
  if (config.kind == kConsume) latency = "from one delivery of records to the next";
  std::cout << PlottedReport(measured, latency, Terminal::Output());
  if (!is_paced && config.kind != kConsume && measured.records > 0) {
    std::cerr << "\nAt full speed, latency is mostly time in this program's queue: set a --rate.\n";
  }
}

host::Task<int> Measure(Cluster& cluster, Common common, Trial::Config config) {
  const auto extent = co_await ExtentOf(cluster, config.topic);
  if (!extent) co_return co_await ComplainOfTopic(cluster, config.topic, extent.error());
  Schedule expected = config.schedule;
  if (config.kind == kConsume) expected.records = std::min(expected.records, extent->offsets);
  Trial trial(cluster, config, extent->ends);
  co_await Follow(cluster.host, trial, expected);
  Show(common, config, trial.measured());
  co_return trial.Trouble().empty() ? kOk : Complain(trial.Trouble());
}

host::Task<int> MeasureInOwnTopic(Cluster& cluster, Common common, BenchOptions options,
                                  Trial::Config config) {
  config.topic = "weir-bench-" + std::to_string(cluster.host.random.Next() % 1'000'000'000);
  admin::CreateTopicRequest create;
  create.set_topic(config.topic);
  create.set_partition_count(options.partitions);
  create.set_replication_factor(options.replicas);
  const auto created =
      co_await AskToChange<admin::CreateTopicResponse>(cluster, "Topics/CreateTopic", create);
  if (!created) co_return Complain(created.error());
  std::cerr << "Topic " << config.topic << " (" << created->topic().partition_count()
            << " partitions, " << created->topic().replication_factor()
            << " replicas) is deleted afterwards.\n";
  const int code = co_await Measure(cluster, common, config);
  admin::DeleteTopicRequest remove;
  remove.set_name("topics/" + config.topic);
  if (co_await AskToChange<admin::DeleteTopicResponse>(cluster, "Topics/DeleteTopic", remove))
    co_return code;
  co_return Complain("its topic is left behind; later: weir topic delete " + config.topic);
}

int RunBench(const Common& common, const BenchOptions& options) {
  const auto config = TrialOf(options);
  if (!config) return Complain(config.error().message, kUsage);
  const bool writes = options.kind != kConsume;
  if (writes && !options.topic.empty()) {
    const int code = ConfirmedIfAttended(
        common, "Write random records to " + options.topic + ", where all its consumers get them?");
    if (code != kOk) return code;
  }
  HearInterrupts();
  return RunOnCluster(common, [&](Cluster& cluster) {
    return writes && options.topic.empty() ? MeasureInOwnTopic(cluster, common, options, *config)
                                           : Measure(cluster, common, *config);
  });
}

void AddWritingOptions(CLI::App* verb, BenchOptions& options) {
  auto* topic = verb->add_option("TOPIC", options.topic, "The topic; default: a temporary one");
  verb->add_option("-s,--size", options.size, "The size of each record, as in 100 or 64KiB")
      ->capture_default_str();
  verb->add_option("--rate", options.rate,
                   "Records per second, or bytes per second as in 5MB; 0: no limit")
      ->capture_default_str();
  verb->add_option("--acks", options.acks,
                   "all: every in-sync replica has it; 1: the leader has it")
      ->check(CLI::IsMember({"all", "1"}))
      ->capture_default_str();
  std::vector<std::string> compressions;
  for (codec::Compression each : codec::kCompressions)
    compressions.emplace_back(codec::NameOf(each));
  verb->add_option("-z,--compression", options.compression,
                   "The compression codec; values are random letters")
      ->check(CLI::IsMember(compressions))
      ->capture_default_str();
  verb->add_option("-p,--partitions", options.partitions, "The partitions of the temporary topic")
      ->check(CLI::PositiveNumber)
      ->excludes(topic)
      ->capture_default_str();
  verb->add_option("-r,--replicas", options.replicas,
                   "The replication factor of the temporary topic; default: three, or the number "
                   "of nodes if fewer")
      ->check(CLI::PositiveNumber)
      ->excludes(topic);
}

void AddVerb(CLI::App* verb, Invocation& invocation, const BenchOptions& usual,
             const char* footer) {
  auto options = std::make_shared<BenchOptions>(usual);
  verb->footer(footer);
  verb->add_option("-n,--records,--count", options->records, "Stop after this many records")
      ->check(CLI::PositiveNumber);
  verb->add_option("-d,--duration", options->duration, "Stop after this time, as in 30s or 5m");
  if (usual.kind == kConsume) {
    verb->add_option("TOPIC", options->topic, "Read from its beginning")->required();
  } else {
    AddWritingOptions(verb, *options);
    AddYes(verb, invocation);
  }
  AddFormat(verb, invocation);
  OnNamed(verb, invocation, [options](const Common& common) { return RunBench(common, *options); });
}

}  // namespace

void AddBenchCommands(CLI::App& app, Invocation& invocation) {
  CLI::App* noun = app.add_subcommand("bench", "Measure throughput and latency");
  noun->require_subcommand(1);
  AddVerb(
      noun->add_subcommand("produce", "Write records, and time their acknowledgements"), invocation,
      {.kind = kProduce},
      "Without --records or --duration, it stops after 10 s or 1 GB. Ctrl-C stops it and prints\n"
      "the report. With --rate, latency counts from the time that a record was scheduled, so a\n"
      "stall counts for every record that it delayed.\n"
      "Examples:\n"
      "  weir bench produce\n"
      "  weir bench produce load --rate 5MB --duration 1m");
  AddVerb(
      noun->add_subcommand("consume", "Read a topic at full speed"), invocation, {.kind = kConsume},
      "It stops at the end of the topic. Without --records or --duration, it runs at most 10 s.\n"
      "Examples:\n"
      "  weir bench consume load\n"
      "  weir bench consume load -n 100000 --format json");
  AddVerb(noun->add_subcommand("e2e", "Write records, and time them until they are read"),
          invocation, {.kind = kEndToEnd, .rate = "1000"},
          "--records, --duration and --rate work as in weir bench produce.\n"
          "Examples:\n"
          "  weir bench e2e\n"
          "  weir bench e2e --rate 20k --size 100 --partitions 12");
}

}  // namespace weir::cli
