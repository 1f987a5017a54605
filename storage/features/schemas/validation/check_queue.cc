// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/check_queue.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/host/sleep.h"

namespace weir::registry {
namespace {

using Verdict = broker::AppendGate::Verdict;

constexpr size_t kBatchesOfSliceMax = 256;
constexpr int kDecompressorsMax = 2;
// What remembers a counted batch, beside its copy.
constexpr int64_t kCountedOverheadBytes = 512;
// Bounds the writes to the registry's log that a producer of unknown ids can cause.
constexpr Duration kConfirmationPause = std::chrono::milliseconds(20);
// Longer than the Confirm that renews it takes to fail.
constexpr Duration kOutageKnownFor = std::chrono::seconds(10);

// Half of the node's memory for validation is for counted batches, a quarter for the checks' own
// buffers, and a quarter for the shared one.
size_t QuarterOfMemory(const Registry& registry) {
  return static_cast<size_t>(registry.config().validation_bytes) / 4;
}

RecordBuffers BuffersOf(const Registry& registry) {
  const size_t shared = std::min(QuarterOfMemory(registry), kSplitRecordBytesMax);
  // Beside those that keep a decompressor, a check has a buffer during its first slice.
  const size_t checks = registry.core().node->shard_count() * 2 * kDecompressorsMax;
  return {.own_bytes = std::min(QuarterOfMemory(registry) / checks, shared),
          .shared_bytes = shared};
}

std::unexpected<log::BatchRejection> Unconfirmed(const Rejection& cause) {
  // With this code every producer tries again, and knows that nothing was written.
  return std::unexpected(log::BatchRejection{
      {ErrorCode::kNotEnoughReplicas,
       "nothing was appended: this node does not have a schema that the batch names, and cannot "
       "tell whether it exists: " +
           cause.message}});
}

// Many clients show only the batch's message, and Java's only those of the records.
std::unexpected<log::BatchRejection> InvalidBatch(const BatchCheck& check, std::string_view note) {
  const Findings& findings = check.findings();
  log::RecordErrors errors = findings.errors;
  for (auto& [index, message] : errors) {
    if (!message.empty()) message += note;
  }
  std::string message = "schema validation of the topic " + Quoted(check.rules().topic) + " failed";
  if (findings.invalid_count > 1) {
    message += " for " + std::to_string(findings.invalid_count) + " records";
  }
  message += ": " + errors.begin()->second;
  return std::unexpected(
      log::BatchRejection{{ErrorCode::kInvalidRecord, std::move(message)}, std::move(errors)});
}

}  // namespace

CheckQueue::CheckQueue(Registry& registry, UsageTable& usage)
    : registry_(registry),
      host_(registry.core().host),
      usage_(usage),
      counted_bytes_max_(static_cast<int64_t>(2 * QuarterOfMemory(registry) /
                                              registry.core().node->shard_count())),
      buffers_(BuffersOf(registry)),
      shared_buffer_(std::make_shared<sharding::TurnQueue>(host_.strand)) {}

void CheckQueue::Hold(RulesPtr rules, broker::AppendGate::Request request,
                      broker::AppendGate::Done done) {
  ++held_[request.partition];
  const TopicId topic = request.partition.topic;
  auto check =
      rules ? std::make_shared<BatchCheck>(std::move(rules), request.batch, buffers_) : nullptr;
  Add(topic, {std::move(check), std::move(request), std::move(done)});
}

void CheckQueue::Count(RulesPtr rules, const TopicId& topic, const Bytes& batch) {
  const auto queue = topics_.find(topic);
  const int64_t own = queue == topics_.end() ? 0 : queue->second.counted_bytes;
  const int64_t bytes = kCountedOverheadBytes + static_cast<int64_t>(batch.size());
  // A topic takes at most half of what the others leave, so that a slow one leaves them some.
  if (own + bytes > counted_bytes_max_ - counted_bytes_) {
    const auto header = records::ParseHeader(batch.view());
    if (header) usage_.TallyOf(topic, /*only_counts=*/true).unchecked_records += header->count;
    return;
  }
  // The batch itself may keep the memory of a whole request.
  Bytes copy = Bytes::FromString(batch.ToString());
  Add(topic, {.check = std::make_shared<BatchCheck>(std::move(rules), std::move(copy), buffers_),
              .counted_bytes = bytes});
}

void CheckQueue::ForgetIdleTopics() {
  std::erase_if(topics_, [](const auto& each) { return !each.second.is_running; });
}

void CheckQueue::Add(const TopicId& id, Entry entry) {
  Topic& topic = topics_.try_emplace(id, Topic{id}).first->second;
  topic.counted_bytes += entry.counted_bytes;
  counted_bytes_ += entry.counted_bytes;
  topic.entries.push_back(std::move(entry));
  if (!std::exchange(topic.is_running, true)) host::Spawn(Drain(topic));
}

host::Task<void> CheckQueue::Drain(Topic& topic) {
  co_await host::Yield(host_.strand, &lifetime_);
  while (!topic.entries.empty()) {
    const Entry& front = topic.entries.front();
    const bool has_time = host_.clock.Now() < front.request.deadline;
    if (has_time && front.check && !front.check->is_done()) {
      co_await CheckFront(topic);
    } else if (has_time && NeedsConfirmation(front)) {
      co_await ConfirmMisses(topic);
    } else {
      CompleteFront(topic);
    }
  }
  topic.is_running = false;
}

// A batch that fits into one slice never waits for a decompressor.
host::Task<void> CheckQueue::CheckFront(Topic& topic) {
  BatchCheck& check = *topic.entries.front().check;
  const Instant deadline = topic.entries.front().request.deadline;
  co_await RunSlice(topic);
  if (check.is_done()) co_return;
  if (check.is_compressed()) {
    if (decompressors_ >= kDecompressorsMax) check.Restart();
    co_await AcquireDecompressor();
  }
  sharding::TurnQueue::Turn turn;
  while (!check.is_done() && host_.clock.Now() < deadline) {
    if (check.needs_shared_buffer()) {
      turn = co_await host::Await<sharding::TurnQueue::Turn>([this](auto done) {
        shared_buffer_->Request(host_.strand, lifetime_.Bind(std::move(done)));
      });
      check.UseSharedBuffer();
    }
    co_await RunSlice(topic);
  }
  if (check.is_compressed()) ReleaseDecompressor();
}

host::Task<void> CheckQueue::RunSlice(Topic& topic) {
  struct Slice {
    State state;
    ParsedSchemas parsed;
    std::vector<std::shared_ptr<BatchCheck>> checks = {};
  };
  const ParsedSchemas before = registry_.parsed();
  // The task holds it too, so that the batches are released on the strand.
  const auto slice = std::make_shared<Slice>(registry_.state(), before);
  for (const Entry& entry : topic.entries | std::views::take(kBatchesOfSliceMax)) {
    if (entry.check) slice->checks.push_back(entry.check);
  }
  co_await host::AwaitDone([&](auto done) {
    host_.work.Run([slice] { CheckSlice(slice->checks, slice->state, slice->parsed); },
                   lifetime_.Bind(std::move(done)));
  });
  slice->checks.clear();
  registry_.parsed().Adopt(before, slice->parsed);
}

host::Task<void> CheckQueue::AcquireDecompressor() {
  if (++decompressors_ <= kDecompressorsMax) co_return;
  co_await host::AwaitDone([this](auto done) { decompressor_waiters_.push_back(std::move(done)); });
}

void CheckQueue::ReleaseDecompressor() {
  --decompressors_;
  if (decompressor_waiters_.empty()) return;
  host_.strand.Post(lifetime_.Bind(std::move(decompressor_waiters_.front())));
  decompressor_waiters_.pop_front();
}

bool CheckQueue::NeedsConfirmation(const Entry& entry) const {
  return entry.check && entry.check->findings().has_miss && !entry.confirmation &&
         !is_registry_off();
}

// One confirmation serves all batches that are in the queue when it begins.
host::Task<void> CheckQueue::ConfirmMisses(Topic& topic) {
  co_await host::SleepUntil(host_.strand, topic.next_confirmation, &lifetime_);
  const size_t covered = topic.entries.size();
  const Outcome<void> outcome = co_await ConfirmUnlessOutage();
  topic.next_confirmation = host_.clock.Now() + kConfirmationPause;
  for (Entry& entry : topic.entries | std::views::take(covered)) {
    if (entry.confirmation || !entry.check) continue;
    entry.confirmation = outcome;
    if (outcome && entry.check->findings().has_miss) entry.check->Restart();
  }
}

host::Task<Outcome<void>> CheckQueue::ConfirmUnlessOutage() {
  if (!outage_ || host_.clock.Now() >= outage_->known_until) {
    co_return co_await ConfirmAndRemember();
  }
  const Rejection error = outage_->error;
  if (!std::exchange(is_probing_, true)) {
    host::Spawn<Outcome<void>>(ConfirmAndRemember(),
                               [this](const Outcome<void>&) { is_probing_ = false; });
  }
  co_return std::unexpected(error);
}

host::Task<Outcome<void>> CheckQueue::ConfirmAndRemember() {
  const Outcome<void> outcome = co_await registry_.Confirm();
  outage_.reset();
  if (!outcome) outage_ = {outcome.error(), host_.clock.Now() + kOutageKnownFor};
  co_return outcome;
}

void CheckQueue::CompleteFront(Topic& topic) {
  Entry entry = std::move(topic.entries.front());
  topic.entries.pop_front();
  topic.counted_bytes -= entry.counted_bytes;
  counted_bytes_ -= entry.counted_bytes;
  Verdict verdict = VerdictOn(entry);
  if (entry.check && !entry.request.is_dry_run) RecordUsage(topic.id, entry, verdict);
  if (!entry.done) return;
  if (--held_.at(entry.request.partition) == 0) held_.erase(entry.request.partition);
  entry.done(std::move(verdict));
}

Verdict CheckQueue::VerdictOn(const Entry& entry) const {
  if (!entry.check) return {};
  if (!entry.check->is_done() || NeedsConfirmation(entry)) {
    return std::unexpected(log::BatchRejection{
        {ErrorCode::kRequestTimedOut,
         "nothing was appended: the schema validation of this topic's batches took too long"}});
  }
  const Findings& findings = entry.check->findings();
  if (findings.invalid_count == 0) return {};
  if (is_registry_off()) {
    return InvalidBatch(*entry.check,
                        ". The schema registry is off: start the nodes with "
                        "--schema_registry_listen, or turn the topic's validation off");
  }
  if (findings.has_miss && entry.confirmation && !*entry.confirmation) {
    return Unconfirmed(entry.confirmation->error());
  }
  return InvalidBatch(*entry.check, "");
}

void CheckQueue::RecordUsage(const TopicId& topic, const Entry& entry, const Verdict& verdict) {
  if (!registry_.core().image().topics.Contains(topic)) return;
  const Findings& findings = entry.check->findings();
  const bool only_counts = entry.check->rules().only_counts;
  const WallTime now = host_.clock.WallNow();
  if (verdict || only_counts) {
    for (const SchemaUse& use : findings.uses) usage_.AddUse(topic, use, {.at = now});
  }
  if (verdict && findings.unchecked_count > 0) {
    UsageTable::Tally& tally = usage_.TallyOf(topic, only_counts);
    tally.unchecked_records += findings.unchecked_count;
    tally.unchecked_at = now;
  }
  if (verdict) return;
  UsageTable::Tally& tally = usage_.TallyOf(topic, only_counts);
  if (verdict.error().code != ErrorCode::kInvalidRecord) {
    if (only_counts) tally.unchecked_records += entry.check->record_count();
    return;
  }
  tally.invalid_records += findings.invalid_count;
  if (only_counts) tally.unchecked_records += findings.unchecked_count;
  tally.latest_problem = verdict.error().record_errors.begin()->second;
  tally.latest_problem_at = now;
}

// A node on which it is off still follows a log that another has created.
bool CheckQueue::is_registry_off() const {
  return !registry_.config().is_enabled && !registry_.has_log();
}

}  // namespace weir::registry
