// SPDX-License-Identifier: Apache-2.0
#include "client/core/producer_core.h"

#include <algorithm>
#include <utility>

#include "common/records/limits.h"

namespace weir::client {

ProducerCore::ProducerCore(ProducerConfig config, uint64_t seed)
    : config_(config), chance_(seed | 1), locate_backoff_(seed + 1), identify_backoff_(seed + 2) {}

uint64_t ProducerCore::Chance() {
  chance_ = chance_ * 6364136223846793005u + 1442695040888963407u;
  return chance_ >> 33;
}

bool ProducerCore::Send(const std::string& topic, Record record, Instant now,
                        std::optional<PartitionIndex> partition) {
  if (!has_room()) return false;
  Topic& to = topics_[topic];
  Unrouted entry{std::move(record), now, partition};
  if (to.known) {
    stale_ = stale_ || now >= located_at_ + config_.route_age;
    SendQueue* queue = Route(topic, to, std::move(entry));
    Advance(queue ? std::vector{queue} : std::vector<SendQueue*>(), now);
  } else {
    unrouted_bytes_ += entry.record.encoded_size();
    to.unrouted.push_back(std::move(entry));
    Ask(now);
  }
  return true;
}

SendQueue* ProducerCore::Route(const std::string& name, Topic& topic, Unrouted entry) {
  const size_t limit = BatchLimit(topic.route);
  auto count = static_cast<int32_t>(topic.route.partitions.size());
  PartitionIndex index;
  if (entry.partition) {
    index = *entry.partition;
  } else if (entry.record.key) {
    index = PartitionOfKey(entry.record.key->view(), count);
  } else {
    index = PartitionWithoutKey(topic, entry.record.encoded_size(), limit);
  }
  if (index < PartitionIndex(0) || index >= PartitionIndex(count)) {
    Refuse(name, index, std::move(entry.record), NoPartition(topic.route, index));
    return nullptr;
  }
  // Compression could make it fit the topic, and a Consumer would then refuse it.
  if (const size_t size = entry.record.encoded_size(); size > records::kClientRecordBytesMax) {
    Refuse(name, index, std::move(entry.record),
           {ErrorCode::kMessageTooLarge, "the record has " + std::to_string(size) +
                                             " bytes; none can have more than " +
                                             std::to_string(records::kClientRecordBytesMax)});
    return nullptr;
  }
  SendQueue& queue = QueueOf(name, topic, index);
  queue.Add(std::move(entry.record), limit, entry.since);
  return &queue;
}

size_t ProducerCore::BatchLimit(const TopicRoute& route) const {
  // A batch's own header is 61 bytes.
  constexpr size_t kHeader = 61;
  auto largest = static_cast<size_t>(route.max_batch_bytes);
  return largest > kHeader ? std::min(config_.batch_bytes, largest - kHeader) : config_.batch_bytes;
}

SendQueue& ProducerCore::QueueOf(const std::string& name, Topic& topic, PartitionIndex index) {
  auto& queue = topic.queues[index];
  if (queue == nullptr) {
    queue = std::make_unique<SendQueue>(config_, name, PartitionId{topic.route.id, index}, Chance(),
                                        &shared_);
    // The topic was located, or there would be no queue: begin with what was said then.
    queue->Routed(topic.route.partitions[static_cast<size_t>(index.value())], locate_asked_,
                  locate_asked_);
  }
  return *queue;
}

PartitionIndex ProducerCore::PartitionWithoutKey(Topic& topic, size_t size, size_t batch_limit) {
  bool joins = false;
  if (topic.sticky.index()) {
    auto queue = topic.queues.find(*topic.sticky.index());
    joins = queue != topic.queues.end() && queue->second->HasOpenBatchFor(size, batch_limit);
  }
  if (!topic.sticky.Keeps(size, batch_limit, joins)) {
    topic.sticky.MoveTo(DrawPartition(topic.route.partitions, Chance()));
  }
  topic.sticky.Took(size);
  return *topic.sticky.index();
}

void ProducerCore::Refuse(const std::string& name, PartitionIndex index, Record record,
                          const Refusal& refusal) {
  auto batch = std::make_shared<Batch>();
  batch->records.push_back(std::move(record));
  batch->closed = true;
  shared_.effects.push_back(
      effect::Settled{name, index, std::move(batch), std::unexpected(refusal)});
}

void ProducerCore::FailTopic(const std::string& name, Topic& topic, const Refusal& refusal) {
  for (Unrouted& entry : topic.unrouted) {
    unrouted_bytes_ -= entry.record.encoded_size();
    Refuse(name, PartitionIndex(-1), std::move(entry.record), refusal);
  }
  topic.unrouted.clear();
  for (auto& [index, queue] : topic.queues) {
    queue->FailAll(refusal);
    agenda_.Forget(*queue);
  }
  topic.queues.clear();
}

void ProducerCore::Flush(Instant now) {
  for (SendQueue* queue : agenda_.Busy()) queue->Close();
  AdvanceAll(now);
}

void ProducerCore::Located(const std::vector<TopicRoute>& topics, Instant now) {
  locating_ = false;
  locate_failure_.clear();
  located_at_ = locate_asked_;
  stale_ = false;
  for (const TopicRoute& route : topics) {
    auto it = topics_.find(route.name);
    if (it == topics_.end()) continue;
    if (route.error == ErrorCode::kTopicAuthorizationFailed) {
      FailTopic(it->first, it->second, TopicDenied(route.name));
      it->second.known = false;
    } else if (route.error != ErrorCode::kNone || route.partitions.empty()) {
      TopicUnknown(it->first, it->second, now);
    } else {
      TopicKnown(it->first, it->second, route, now);
    }
  }
  AdvanceAll(now);
}

void ProducerCore::TopicUnknown(const std::string& name, Topic& topic, Instant now) {
  if (topic.unknown_since == Instant::Never()) topic.unknown_since = now;
  locate_not_before_ = now + locate_backoff_.Next();
  const Refusal unknown{ErrorCode::kUnknownTopicOrPartition,
                        "there is no topic " + name + "; create it first"};
  for (auto& [index, queue] : topic.queues) queue->RouteFailed(unknown, locate_asked_, now);
  if (now < topic.unknown_since + config_.unknown_topic_patience) return;
  FailTopic(name, topic, unknown);
  topic.known = false;
  topic.unknown_since = Instant::Never();
}

void ProducerCore::TopicKnown(const std::string& name, Topic& topic, const TopicRoute& route,
                              Instant now) {
  if (topic.known && topic.route.id != route.id) {
    FailTopic(name, topic,
              {ErrorCode::kUnknownTopicId, "topic " + name + " was deleted, and made anew"});
  }
  locate_backoff_.Reset();
  locate_not_before_ = {};
  topic.known = true;
  topic.unknown_since = Instant::Never();
  topic.route = route;
  if (auto sticky = topic.sticky.index(); sticky && !route.IsLed(*sticky)) topic.sticky.Leave();
  for (auto& [index, queue] : topic.queues) {
    auto at = static_cast<size_t>(index.value());
    if (at < route.partitions.size()) queue->Routed(route.partitions[at], locate_asked_, now);
  }
  while (!topic.unrouted.empty()) {
    Unrouted entry = std::move(topic.unrouted.front());
    topic.unrouted.pop_front();
    unrouted_bytes_ -= entry.record.encoded_size();
    if (SendQueue* queue = Route(name, topic, std::move(entry))) agenda_.Note(*queue);
  }
}

void ProducerCore::LocateFailed(const Refusal& refusal, Instant now) {
  locating_ = false;
  locate_failure_ = CauseOf(kNoNode, refusal);
  locate_not_before_ = now + locate_backoff_.Next();
  for (auto& [name, topic] : topics_) {
    if (IsAccessError(refusal.code)) {
      FailTopic(name, topic, refusal);
      topic.known = false;
    }
    for (auto& [index, queue] : topic.queues) queue->RouteFailed(refusal, locate_asked_, now);
  }
  AdvanceAll(now);
}

void ProducerCore::Identified(ProducerIdentity identity, Instant now) {
  identifying_ = false;
  identify_backoff_.Reset();
  for (SendQueue* queue : agenda_.Busy()) {
    if (queue->needs_identity()) queue->Identify(identity);
  }
  AdvanceAll(now);
}

void ProducerCore::IdentifyFailed(const Refusal& refusal, Instant now) {
  identifying_ = false;
  identify_not_before_ = now + identify_backoff_.Next();
  if (refusal.code == ErrorCode::kClusterAuthorizationFailed) {
    // The refusal names IDEMPOTENT_WRITE on the cluster, but WRITE on the topic is all it takes.
    for (auto& [name, topic] : topics_) {
      FailTopic(name, topic,
                {ErrorCode::kTopicAuthorizationFailed, "not authorized to write to topic " + name});
    }
  } else if (!IsRetriable(refusal.code)) {
    for (auto& [name, topic] : topics_) FailTopic(name, topic, refusal);
  }
  for (SendQueue* queue : agenda_.Busy()) {
    if (queue->needs_identity()) queue->IdentifyFailed(refusal);
  }
  AdvanceAll(now);
}

void ProducerCore::Appended(uint64_t request, const AppendAnswer& answer, Instant now) {
  auto asked = shared_.asked.find(request);
  if (asked == shared_.asked.end()) return;
  SendQueue* queue = asked->second;
  queue->Appended(request, answer, now);
  Advance({queue}, now);
}

void ProducerCore::Tick(Instant now) { Advance(agenda_.DueAt(now), now); }

void ProducerCore::GiveUpUnrouted(const std::string& name, Topic& topic, Instant now) {
  std::string words = "no node could say where topic " + name + " is led";
  if (!locate_failure_.empty()) words += "; the last cause: " + locate_failure_;
  while (!topic.unrouted.empty() &&
         topic.unrouted.front().since + config_.delivery_timeout <= now) {
    unrouted_bytes_ -= topic.unrouted.front().record.encoded_size();
    Refuse(name, PartitionIndex(-1), std::move(topic.unrouted.front().record),
           {ErrorCode::kRequestTimedOut, words});
    topic.unrouted.pop_front();
  }
}

void ProducerCore::Advance(std::vector<SendQueue*> queues, Instant now) {
  shared_.lines.BeginTurn();
  if (unrouted_bytes_ > 0) {
    for (auto& [name, topic] : topics_) GiveUpUnrouted(name, topic, now);
  }
  if (shared_.lines.TakeFreed()) queues = agenda_.Busy();
  for (SendQueue* queue : queues) {
    queue->Advance(now);
    agenda_.Note(*queue);
  }
  Ask(now);
}

void ProducerCore::Ask(Instant now) {
  if (!locating_ && LocateWantedAt() <= now) {
    effect::Locate locate;
    for (auto& [name, topic] : topics_) locate.topics.push_back(name);
    locating_ = true;
    locate_asked_ = now;
    shared_.effects.push_back(std::move(locate));
  }
  if (!identifying_ && agenda_.needs_identity() && now >= identify_not_before_) {
    identifying_ = true;
    shared_.effects.push_back(effect::InitProducer{});
  }
}

Instant ProducerCore::LocateWantedAt() const {
  if (stale_ || unrouted_bytes_ > 0) return locate_not_before_;
  const Instant wanted = agenda_.route_wanted_at();
  return wanted == Instant::Never() ? wanted : std::max(wanted, locate_not_before_);
}

Instant ProducerCore::NextDeadline() const {
  Instant deadline = agenda_.deadline();
  if (unrouted_bytes_ > 0) {
    for (const auto& [name, topic] : topics_) {
      if (topic.unrouted.empty()) continue;
      deadline = std::min(deadline, topic.unrouted.front().since + config_.delivery_timeout);
    }
  }
  if (!locating_) deadline = std::min(deadline, LocateWantedAt());
  if (!identifying_ && agenda_.needs_identity()) {
    deadline = std::min(deadline, identify_not_before_);
  }
  return deadline;
}

ProducerEffects ProducerCore::TakeEffects() { return std::exchange(shared_.effects, {}); }

}  // namespace weir::client
