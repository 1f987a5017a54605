// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/execution.h"

#include <google/protobuf/empty.pb.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <iterator>
#include <memory>
#include <span>
#include <utility>
#include <vector>

#include "cli/command/access_errors.h"
#include "cli/command/consent.h"
#include "cli/manifest/side_by_side.h"
#include "cli/security/security_change.h"
#include "common/api/changes.h"
#include "common/consent/effect_field.h"
#include "common/consent/plan.h"
#include "common/host/sleep.h"
#include "proto/admin/operations.pb.h"

namespace weir::cli::manifest {
namespace {

using google::protobuf::Empty;
using google::protobuf::Message;

// Changes of one stage that go into one request.
using Batch = std::span<Change>;

std::vector<Batch> BatchesOf(std::span<Change> changes) {
  std::vector<Batch> batches;
  size_t rule_count = 0;
  for (size_t i = 0; i < changes.size(); ++i) {
    const Change& change = changes[i];
    rule_count += change.differences.size();
    const bool is_alike = i > 0 && changes[i - 1].call.method == change.call.method &&
                          changes[i - 1].stage == change.stage;
    // Only one operation copies replicas at a time.
    if (is_alike && (change.stage == Stage::kReplicas ||
                     (change.id.kind == Kind::kAcl && rule_count <= kAclBatchMax))) {
      batches.back() = Batch(batches.back().data(), batches.back().size() + 1);
    } else {
      batches.push_back(changes.subspan(i, 1));
      rule_count = change.differences.size();
    }
  }
  return batches;
}

host::Task<void> AwaitAllNodes(Cluster& cluster) {
  const auto newest = co_await Ask<admin::ListFeaturesResponse>(cluster, "Features/ListFeatures",
                                                                admin::ListFeaturesRequest());
  if (newest) co_await AwaitNodes(cluster, newest->metadata_index());
}

// An Empty keeps the fields of the real response as unknown ones.
void ShowReplicationWarnings(const Empty& response) {
  admin::RebalanceResponse planned;
  if (!planned.ParseFromString(response.SerializeAsString())) return;
  for (const std::string& warning : planned.plan().warnings())
    std::cerr << "weir: warning: " << warning << '\n';
}

admin::Effect EffectIn(const std::string& method, const Empty& response) {
  return consent::EffectIn(*api::FindMethod("/weir.admin.v1." + method), response);
}

void NoteEffect(const admin::Effect& effect, Batch batch) {
  Change& first = batch.front();
  first.consent_token = effect.consent_token();
  for (const auto& loss : effect.losses()) {
    // An earlier manifest brings ACLs back.
    if (loss.resource() == consent::kAcls) continue;
    if (first.foreseen.contains(loss.resource())) {
      // The cluster's description continues the plan's with figures.
      for (std::string& each : first.losses) {
        if (loss.description().starts_with(each)) each = loss.description();
      }
      continue;
    }
    const auto owner = std::ranges::find_if(
        batch, [&](const Change& each) { return "topics/" + each.id.name == loss.resource(); });
    (owner == batch.end() ? first : *owner).losses.push_back(loss.description());
  }
  if (first.losses.empty()) return;
  for (const auto& each : effect.dependents()) first.dependents.push_back(each.description());
}

class Execution {
 public:
  Execution(Cluster& cluster, const Common& common, Changes& changes)
      : cluster_(cluster), common_(common), changes_(changes), only_validates_(common.dry_run) {
    for (const Change& change : changes) {
      changes_mirror_ |=
          change.stage == Stage::kGroupsAndMirrors && change.id.kind == Kind::kMirror;
      if (change.id.kind != Kind::kCluster) continue;
      for (const Difference& each : change.differences) cluster_keys_.push_back(each.key);
    }
  }

  host::Task<bool> Run(std::span<Change> changes) {
    const std::vector<Batch> batches = BatchesOf(changes);
    co_return co_await SideBySide(cluster_.host, batches.size(),
                                  [&](size_t i) { return RunBatch(batches[i]); });
  }

  // In the order of the changes, whichever failed first.
  Diagnostics Failures() const {
    Diagnostics failures;
    for (const Change& change : changes_) {
      if (const auto found = failures_.find(&change); found != failures_.end()) {
        failures.push_back(found->second);
      }
    }
    return failures;
  }

 private:
  const Call& CallOf(const Change& change) const {
    return only_validates_ && !change.can_be_validated ? change.partial_check : change.call;
  }

  // Null if there is nothing to send.
  std::shared_ptr<Message> RequestOf(Batch batch, bool is_preview) const {
    if (CallOf(batch.front()).request == nullptr) return nullptr;
    std::shared_ptr<Message> request(CallOf(batch.front()).request->New());
    for (const Change& change : batch) request->MergeFrom(*CallOf(change).request);
    const auto* fields = request->GetDescriptor();
    const auto* reflection = request->GetReflection();
    if (const auto* unusual = fields->FindFieldByName("allow_unusual_names")) {
      reflection->SetBool(request.get(), unusual, cluster_.allows_unusual_names);
    }
    if (only_validates_ && !batch.front().can_be_validated) return request;
    reflection->SetBool(request.get(), fields->FindFieldByName("validate_only"), is_preview);
    if (const auto* token = fields->FindFieldByName("consent_token")) {
      reflection->SetString(request.get(), token, batch.front().consent_token);
    }
    reflection->SetString(request.get(), fields->FindFieldByName("request_id"),
                          cluster_.host.random.NextUuid().ToBytes());
    return request;
  }

  // A mirror creates its topics in its own time.
  bool PassesByItself(const Change& change, const client::Failure& failure) const {
    return failure.reason == "THROTTLING_QUOTA_EXCEEDED" ||
           (!only_validates_ && changes_mirror_ && change.stage == Stage::kRoutes &&
            (failure.reason == "UNKNOWN_TOPIC_OR_PARTITION" ||
             failure.reason == "UNKNOWN_TOPIC_ID"));
  }

  host::Task<client::Outcome<Empty>> Send(Batch batch, bool is_preview) {
    client::Routing::Patience patience = cluster_.patience;
    // The node talks to the mirror's source, which can take far longer than --timeout.
    if (batch.front().id.kind == Kind::kMirror) {
      patience.overall += std::chrono::minutes(10);
      patience.attempt = patience.overall;
    }
    client::Admin calls(cluster_.host, cluster_.routing, patience);
    const Instant deadline = cluster_.host.clock.Now() + cluster_.patience.overall;
    while (const std::shared_ptr<Message> request = RequestOf(batch, is_preview)) {
      auto sent = co_await host::Await<client::Outcome<Empty>>([&](auto done) {
        calls.Call<Empty>(CallOf(batch.front()).method, *request, std::move(done));
      });
      if (sent || !PassesByItself(batch.front(), sent.error()) ||
          cluster_.host.clock.Now() >= deadline) {
        co_return sent;
      }
      co_await host::Sleep(cluster_.host, std::chrono::milliseconds(500));
    }
    co_return Empty();
  }

  // An earlier change of this plan, or of somebody else, can add to a change's effect.
  host::Task<client::Outcome<Empty>> SendWithConsent(Batch batch) {
    const auto sent = co_await Send(batch, only_validates_);
    if (sent || !NeedsNewConsent(sent.error())) co_return sent;
    const auto preview = co_await Send(batch, /*is_preview=*/true);
    if (!preview) co_return preview;
    const bool was_previewed =
        !batch.front().consent_token.empty() && batch.front().foreseen.empty();
    Complain(HeadingOf(batch.front()) + ": " +
             (was_previewed ? kChangedSincePreview : "the cluster can preview this only now"));
    const admin::Effect effect = EffectIn(batch.front().call.method, *preview);
    if (AskForConsent(common_, {&effect, 1}, {"Go on?", Asks::kAlways}) != kOk) co_return sent;
    batch.front().consent_token = effect.consent_token();
    co_return co_await Send(batch, /*is_preview=*/false);
  }

  // The cluster judges a value by bounds and defaults that this very plan may change.
  bool AwaitsClusterSettings(const Change& change, const client::Failure& failure) const {
    const auto is_named = [&](const std::string& key) { return failure.message.contains(key); };
    return only_validates_ && change.stage > Stage::kCluster && !failure.is_access_error() &&
           std::ranges::any_of(cluster_keys_, is_named);
  }

  // Returns whether to go on.
  host::Task<bool> RunBatch(Batch batch) {
    const auto sent = co_await SendWithConsent(batch);
    if (sent) {
      if (only_validates_ && batch.front().can_be_validated) {
        NoteEffect(EffectIn(batch.front().call.method, *sent), batch);
      }
      if (only_validates_ && batch.front().stage == Stage::kReplicas)
        ShowReplicationWarnings(*sent);
      for (Change& change : batch) {
        if (!only_validates_) change.status = Status::kOk;
        if (only_validates_ && change.can_be_validated) change.status = Status::kPossible;
      }
      co_return true;
    }
    const client::Failure& failure = sent.error();
    if (Change& first = batch.front(); AwaitsClusterSettings(first, failure)) {
      std::ranges::copy(first.losses_unless_validated, std::back_inserter(first.losses));
      co_return true;
    }
    // The refusal of a batch does not say whose rule it is about.
    if (only_validates_ && batch.size() > 1 && !failure.is_transient() &&
        !failure.is_access_error() && failure.reason != "SECURITY_DISABLED") {
      const size_t half = batch.size() / 2;
      co_return co_await RunBatch(batch.first(half)) && co_await RunBatch(batch.subspan(half));
    }
    Fail(batch, failure);
    co_return only_validates_ && !failure.is_transient();
  }

  void Fail(Batch batch, const client::Failure& failure) {
    const std::string error =
        failure.message + (failure.reason.empty() ? "" : " (" + failure.reason + ")");
    for (Change& change : batch) {
      change.status =
          failure.is_transient() && !only_validates_ ? Status::kUnknown : Status::kFailed;
      change.error = error;
    }
    const Change& first = batch.front();
    failures_[&first] = {PlaceOfRefusal(first, failure.reason, failure.message),
                         first.id.ToString() + ": " + error + AccessAdvice(failure)};
  }

  Cluster& cluster_;
  const Common common_;
  Changes& changes_;
  const bool only_validates_;
  bool changes_mirror_ = false;
  std::vector<std::string> cluster_keys_;
  std::map<const Change*, Diagnostic> failures_;
};

}  // namespace

host::Task<Diagnostics> Validate(Cluster& cluster, Changes& changes) {
  Execution execution(cluster, {.dry_run = true}, changes);
  co_await execution.Run(changes);
  co_return execution.Failures();
}

host::Task<Diagnostics> Execute(Cluster& cluster, Common common, Changes& changes) {
  for (Change& change : changes) change.status = Status::kPending;
  Execution execution(cluster, common, changes);
  for (auto first = changes.begin(); first != changes.end();) {
    const Stage stage = first->stage;
    const auto end =
        std::find_if(first, changes.end(), [&](const Change& each) { return each.stage != stage; });
    // Nodes serve routes, from their own copy of the metadata.
    if (first->id.kind == Kind::kRoute) co_await AwaitAllNodes(cluster);
    if (!co_await execution.Run({first, end})) co_return execution.Failures();
    first = end;
  }
  // The next command must find the changes, whichever node it asks.
  co_await AwaitAllNodes(cluster);
  co_return Diagnostics();
}

}  // namespace weir::cli::manifest
