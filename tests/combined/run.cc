// SPDX-License-Identifier: Apache-2.0
#include "tests/combined/run.h"

#include <glog/logging.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <iostream>
#include <optional>
#include <sstream>

#include "common/base/planted_bug.h"
#include "tests/combined/actions.h"
#include "tests/combined/audit.h"
#include "tests/combined/coverage.h"
#include "tests/combined/epilogue.h"
#include "tests/combined/ledger/ledger.h"
#include "tests/combined/mirroring.h"

namespace weir::combined {
namespace {

// In seconds of this machine.
constexpr unsigned kRunTimeMax = 300;
constexpr size_t kViolationsShown = 6;

std::string FeaturesOf(const Plan& plan) {
  std::string line = "features:";
  for (const Feature feature : plan.features) line += " " + std::string(NameOf(feature));
  return line;
}

void Operate(Deployment& deployment, ReachedPairs& pairs) {
  deployment.RunBetween(500, 1200);
  for (const Action action : deployment.plan().actions) {
    if (deployment.plan().Has(Feature::kMirroring)) OperateMirror(deployment);
    if (deployment.stall()) return;
    deployment.Tell(std::string(NameOf(action)));
    std::set<Feature> features = deployment.FeaturesInUse();
    const bool has_effect = Perform(action, deployment);
    if (deployment.stall()) return;
    features.merge(deployment.FeaturesInUse());
    has_effect ? pairs.Note(action, features) : deployment.Tell("  it has no effect");
    deployment.RunBetween(0, deployment.chance().Coin() ? 100 : 1200);
  }
}

std::string SummaryOf(Deployment& deployment) {
  const History& history = deployment.history();
  std::ostringstream words;
  words << history.records.size() << " records, " << history.transactions.size()
        << " transactions, " << history.reads.size() << " reads, " << history.deliveries.size()
        << " deliveries, " << history.schemas.offers.size() << " schemas, trace " << std::hex
        << deployment.site().cluster().world().TraceHash();
  return words.str();
}

// Writes one line for each part of the outcome, between whatever a failed CHECK prints.
[[noreturn]] void RunAsChild(uint64_t seed, bool has_storage_faults) noexcept {
  FLAGS_logtostderr = true;
  FLAGS_minloglevel = google::GLOG_FATAL;
  alarm(kRunTimeMax);
  const Outcome outcome = RunSeed(
      seed, has_storage_faults,
      [](const std::string& line) { std::cerr << "story " + line + '\n'; }, false);
  std::string lines;
  for (const std::string& violation : outcome.violations) lines += "violation " + violation + '\n';
  for (const std::string& pair : outcome.pairs) lines += "pair " + pair + '\n';
  std::cerr << lines << "summary " << outcome.summary << '\n';
  _exit(0);
}

std::string ReadToEnd(int file) {
  std::string text;
  std::array<char, 4096> bytes{};
  for (ssize_t got = 0; (got = read(file, bytes.data(), bytes.size())) > 0;) {
    text.append(bytes.data(), static_cast<size_t>(got));
  }
  return text;
}

Outcome ParseOutcome(const std::string& text, int status) {
  Outcome outcome;
  std::string last_words;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const std::string rest = line.substr(line.find(' ') + 1);
    if (line.starts_with("story ")) outcome.story.push_back(rest);
    if (line.starts_with("violation ")) outcome.violations.push_back(rest);
    if (line.starts_with("pair ")) outcome.pairs.insert(rest);
    if (line.starts_with("summary ")) outcome.summary = rest;
    if (last_words.empty() && (line.starts_with('F') || line.contains("ERROR: ")))
      last_words = line;
  }
  if (status != 0) {
    outcome.violations.push_back("crashed: with status " + std::to_string(status) + " " +
                                 last_words);
  }
  return outcome;
}

}  // namespace

Outcome RunSeed(uint64_t seed, bool has_storage_faults,
                const std::function<void(const std::string&)>& tell, bool traces) {
  Outcome outcome;
  const auto note = [&](const std::string& line) { tell(outcome.story.emplace_back(line)); };
  Deployment deployment(seed, DrawPlan(seed, has_storage_faults), note, traces);
  note(FeaturesOf(deployment.plan()));
  deployment.Install();
  ReachedPairs pairs;
  Operate(deployment, pairs);
  const bool has_mirror = deployment.plan().Has(Feature::kMirroring);
  std::optional<ProducerId> copied_producer;
  if (has_mirror && !deployment.stall()) copied_producer = CutOver(deployment);
  if (!deployment.stall()) Audit(deployment);
  if (copied_producer && !deployment.stall()) AuditCopy(deployment, *copied_producer);
  deployment.Tell("end");
  if (deployment.stall()) {
    outcome.violations.push_back("stalled: " + *deployment.stall());
    // Whoever had to pass records on may not have finished.
    for (Read& read : deployment.history().reads) read.is_final = false;
  }
  for (const std::string& failure : deployment.failures()) {
    outcome.violations.push_back("crashed: " + failure);
  }
  for (std::string& line : Violations(deployment.history())) {
    outcome.violations.push_back(std::move(line));
  }
  outcome.pairs = pairs.names();
  outcome.summary = SummaryOf(deployment);
  if (!outcome.violations.empty()) return outcome;
  RestartBackUpAndRestore(deployment);
  if (deployment.stall()) outcome.violations.push_back("not restorable: " + *deployment.stall());
  for (const std::string& failure : deployment.failures()) {
    outcome.violations.push_back("crashed: " + failure);
  }
  return outcome;
}

Outcome RunSeedApart(uint64_t seed, bool has_storage_faults) {
  std::array<int, 2> ends{};
  PCHECK(pipe(ends.data()) == 0);
  const pid_t child = fork();
  PCHECK(child >= 0);
  if (child == 0) {
    dup2(ends[1], STDERR_FILENO);
    RunAsChild(seed, has_storage_faults);
  }
  close(ends[1]);
  const std::string text = ReadToEnd(ends[0]);
  close(ends[0]);
  int status = 0;
  PCHECK(waitpid(child, &status, 0) == child);
  return ParseOutcome(text, status);
}

std::string DescribeFailure(uint64_t seed, const Outcome& outcome, bool has_storage_faults) {
  std::ostringstream words;
  words << "seed " << seed << " FAILS with " << outcome.violations.size() << " violations\n";
  for (const std::string& line : outcome.story) words << "  " << line << '\n';
  for (size_t i = 0; i < outcome.violations.size() && i < kViolationsShown; ++i) {
    words << "  WRONG: " << outcome.violations[i] << '\n';
  }
  words << "replay: bazel run //tests/combined:sim -- --seed=" << seed << " --trace";
  if (has_storage_faults) words << " --storage_faults";
  if (!planted_bug.empty()) words << " --bug=\"" << planted_bug << '"';
  words << '\n';
  return words.str();
}

}  // namespace weir::combined
