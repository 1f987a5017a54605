// SPDX-License-Identifier: Apache-2.0
#include <fstream>
#include <iostream>
#include <utility>

#include "cli/lines/comparison.h"
#include "cli/output/progress_bar.h"
#include "cli/records/commands.h"
#include "cli/records/input_options.h"
#include "cli/words/quantity.h"
#include "client/driver/consumer.h"

namespace weir::cli {
namespace {

struct VerifyOptions {
  std::string topic;
  std::string file;
  InputShape shape;
  std::string report;
  std::string memory = "1GiB";
};

Json Verdict(const Comparison& comparison, double seconds) {
  return {{"equal", comparison.equal()},         {"expected_records", comparison.expected()},
          {"found_records", comparison.found()}, {"keys", comparison.keys()},
          {"lost", comparison.lost()},           {"duplicated", comparison.duplicated()},
          {"changed", comparison.changed()},     {"unexpected", comparison.unexpected()},
          {"reordered", comparison.reordered()}, {"seconds", seconds}};
}

void Compare(Comparison& comparison, PartitionIndex partition,
             const std::vector<client::ReadRecord>& records) {
  for (const client::ReadRecord& record : records) {
    std::optional<std::string_view> key;
    if (record.key) key = record.key->view();
    std::string where = "partition " + std::to_string(partition.value()) + " offset " +
                        std::to_string(record.offset.value());
    std::optional<std::string_view> value;
    if (record.value) value = record.value->view();
    comparison.Found(key, value, where);
  }
}

host::Task<int> Verify(Cluster& cluster, Common common, VerifyOptions options,
                       Comparison& comparison) {
  Instant started = cluster.host.clock.Now();
  std::optional<ProgressBar> bar;
  if (Terminal::Errors().can_redraw) bar.emplace("Comparing");
  std::unique_ptr<client::Consumer> consumer;
  Answer<void> end = co_await host::Await<Answer<void>>([&](auto done) {
    auto once = std::make_shared<Callback<void(Answer<void>)>>(std::move(done));
    client::Consumer::Events events;
    events.records = [&](PartitionIndex partition, std::vector<client::ReadRecord> records) {
      Compare(comparison, partition, records);
      if (bar) bar->Show(cluster.host.clock.Now(), comparison.found(), comparison.expected(), "");
    };
    events.end = [once](Answer<void> how) {
      if (auto call = std::exchange(*once, nullptr)) call(std::move(how));
    };
    consumer = std::make_unique<client::Consumer>(
        cluster.host, cluster.routing,
        client::ConsumerConfig{.topic = options.topic, .until_end = true}, std::move(events));
    consumer->Start();
  });
  consumer.reset();
  bar.reset();
  if (!end) {
    co_return co_await ComplainOfTopic(cluster, options.topic, client::FailureOf(end.error()),
                                       "read");
  }
  comparison.Finish();
  Json verdict = Verdict(comparison,
                         std::chrono::duration<double>(cluster.host.clock.Now() - started).count());
  PrintObject(common, verdict);
  if (!options.report.empty()) {
    verdict["differences"] = comparison.differences();
    std::ofstream out(options.report, std::ios::trunc);
    out << Dumped(verdict) << '\n';
    out.close();
    if (!out) co_return Complain("cannot write " + options.report);
  }
  for (const std::string& difference : comparison.differences()) std::cerr << difference << '\n';
  co_return comparison.equal() ? kOk : Complain("the topic is not what was written to it");
}

int RunVerify(const Common& common, const VerifyOptions& options) {
  const auto memory = ParseBytes(options.memory);
  if (!memory) return Complain("--memory: " + memory.error().message, kUsage);
  std::ifstream file;
  auto in = OpenInput(options.file, file);
  if (!in) return Complain(in.error().message, kUsage);
  static Comparison comparison;
  RecordSource source(**in, options.shape);
  while (!source.over()) {
    auto record = source.Next();
    if (!record) return Complain(options.file + ": " + record.error().message);
    if (*record) comparison.Expect(std::move(**record));
    if (std::cmp_greater(comparison.memory_bytes(), *memory)) {
      return Complain(options.file + ": the records up to line " + std::to_string(source.line()) +
                      " need more than " + options.memory + " of memory: allow more with --memory");
    }
  }
  return RunOnCluster(
      common, [&](Cluster& cluster) { return Verify(cluster, common, options, comparison); });
}

}  // namespace

void AddVerifyCommand(CLI::App& app, Invocation& invocation) {
  auto options = std::make_shared<VerifyOptions>();
  CLI::App* verify =
      app.add_subcommand("verify", "Compare a topic with the input that was produced to it");
  verify->add_option("TOPIC", options->topic, "The topic")->required();
  verify->add_option("FILE", options->file, "The input; -: stdin")->required();
  AddInputOptions(verify, options->shape);
  verify->add_option("--report", options->report, "Write the result to this file, as JSON");
  verify->add_option("--memory", options->memory, "How much memory the input's records may take")
      ->capture_default_str();
  verify->footer(
      "Reads the topic from its beginning to its end. Each key's values must appear exactly\n"
      "once, unchanged and in order. Otherwise it prints the first differences and exits with 1.\n"
      "Examples:\n"
      "  weir verify orders orders.txt --key-separator :\n"
      "  weir verify packages packages.txt --stanzas Package --report verdict.json");
  AddFormat(verify, invocation);
  verify->callback([&invocation, options] {
    invocation.run = [&invocation, options] { return RunVerify(invocation.common, *options); };
  });
}

}  // namespace weir::cli
