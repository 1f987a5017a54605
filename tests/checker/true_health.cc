// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/true_health.h"

#include <algorithm>
#include <ranges>
#include <string_view>
#include <utility>

namespace weir::checker {
namespace {

constexpr Duration kTrueHealthTick = std::chrono::milliseconds(250);
constexpr Duration kAskAfter = std::chrono::seconds(3);
// It is longer than a dead peer's connection and a node's session last.
constexpr Duration kNewsTravelsWithin = std::chrono::seconds(10);

// A sentence that begins with a condition leaves it to the operator whether to start anything.
bool TellsToStart(std::string_view message) {
  return std::ranges::any_of(message | std::views::split(std::string_view(". ")), [](auto part) {
    const std::string_view sentence(part);
    return !sentence.starts_with("If ") &&
           (sentence.starts_with("Start ") || sentence.contains(" start it") ||
            sentence.contains(" start them"));
  });
}

std::string SubjectOf(const std::string& process) {
  return (process.contains("controller-") ? "controllers/" : "nodes/") +
         process.substr(process.rfind('-') + 1);
}

}  // namespace

void FindFalseAdvice(const admin::v1::Finding& finding, const SubjectTruth& truth,
                     Findings& findings) {
  const auto add = [&](const char* although) {
    findings.Add(Checker::kHealth, "although ", although, ", health says: ", finding.message());
  };
  if (truth.ran_throughout && TellsToStart(finding.message())) add("the process runs");
  if (truth.has_long_ended && finding.message().contains(" is running"))
    add("the process has ended");
  if (truth.has_long_had_space && finding.reason() == "controller_disk_full") {
    add("the disk has free space");
  }
}

TrueHealth::TrueHealth(cluster::Cluster& cluster, PendingRequests pending)
    : cluster_(cluster), pending_(std::move(pending)) {
  Tick();
}

// An event of the world draws nothing from the seed, unlike a process's timer.
void TrueHealth::Tick() {
  cluster_.world().After(kTrueHealthTick, lifetime_.Bind([this] { Tick(); }));
  LookAtProcesses();
  const Instant now = cluster_.world().now();
  const auto before = std::exchange(unexplained_since_, {});
  bool is_due = asks_always_;
  for (const std::string& request : pending_()) {
    const Instant since = before.contains(request) ? before.at(request) : now;
    unexplained_since_[request] = since;
    is_due = is_due || now - since >= kAskAfter;
  }
  if (is_due && !is_asking_) Ask();
}

void TrueHealth::LookAtProcesses() {
  const Instant now = cluster_.world().now();
  for (const auto& names : {cluster_.controller_names(), cluster_.node_names()}) {
    for (const std::string& name : names) {
      const sim::Process& process = cluster_.world().process(name);
      Process& seen = processes_[SubjectOf(name)];
      const bool has_restarted = std::exchange(seen.lives, process.lives()) != process.lives();
      if (has_restarted || !process.alive()) seen.last_down = now;
      if (has_restarted || process.alive()) seen.last_up = now;
    }
  }
  for (const std::string& name : cluster_.controller_names()) {
    const auto& error = cluster_.quorum_disk(name).write_error;
    // A frozen controller does not notice that there is space again.
    const bool may_seem_full =
        (error && error->kind == Error::Kind::kFull) || cluster_.world().process(name).paused();
    if (may_seem_full) processes_[SubjectOf(name)].last_full = now;
  }
}

void TrueHealth::Ask() {
  if (!admin_) {
    const sim::Credentials credentials =
        cluster_.world().network().CredentialsOf(cluster_.client_process().name());
    const host::Host host = cluster_.AddClient("health-check", credentials).host();
    routing_ = std::make_unique<client::Routing>(host, cluster_.bootstrap());
    admin_ = std::make_unique<client::Admin>(host, *routing_);
  }
  is_asking_ = true;
  admin_->Call<admin::v1::GetHealthResponse>(
      "Cluster/GetHealth", admin::v1::GetHealthRequest(),
      lifetime_.Bind([this, asked_at = cluster_.world().now()](const Health& health) {
        is_asking_ = false;
        Judge(health, asked_at);
      }));
}

void TrueHealth::Judge(const Health& health, Instant asked_at) {
  if (!health && health.error().is_access_error()) {
    findings_.Add(Checker::kHealth, "health is denied: ", health.error().message);
  }
  const Instant now = cluster_.world().now();
  // The call retries while no controller is active, and health shows no green light meanwhile.
  const bool is_green = health && health->healthy() && now - asked_at < kAskAfter;
  for (auto& [request, since] : unexplained_since_) {
    if (!is_green) since = now;
    if (asked_at - since < kStuckMax) continue;
    findings_.Add(Checker::kHealth, request, " has waited for ",
                  (asked_at - since) / std::chrono::seconds(1),
                  " s, and the cluster is called healthy");
    since = now;
  }
  if (!health) return;
  LookAtProcesses();
  for (const admin::v1::Finding& finding : health->findings()) {
    FindFalseAdvice(finding, TruthOf(finding.subject(), asked_at), findings_);
  }
}

SubjectTruth TrueHealth::TruthOf(const std::string& subject, Instant asked_at) const {
  const auto ran = [&](const Process& process) { return process.last_down < asked_at; };
  const auto found = processes_.find(subject);
  // A finding about a partition, or about the cluster, may mean any process.
  if (found == processes_.end()) {
    return {.ran_throughout = std::ranges::all_of(processes_ | std::views::values, ran)};
  }
  return {.ran_throughout = ran(found->second),
          .has_long_ended = asked_at - found->second.last_up > kNewsTravelsWithin,
          .has_long_had_space = asked_at - found->second.last_full > kNewsTravelsWithin};
}

}  // namespace weir::checker
