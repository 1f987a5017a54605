// SPDX-License-Identifier: Apache-2.0
#include <glog/logging.h>

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "tests/kafka/queues/share_group.h"
#include "tests/kafka/queues/share_session.h"
#include "tests/kafka/routing.h"
#include "tests/workload/queues/queue_clients.h"

namespace weir::workload {
namespace {

using checker::Acknowledgement;
using checker::ShareDelivery;
using kafka::queues::Acks;
using kafka::queues::ShareReply;
using kafka::queues::ShareSessionConfig;
using share::AckType;

constexpr Duration kIdlePause = std::chrono::milliseconds(50);

// Fetches from one node, works on the records, and acknowledges them there.
class NodeFetcher {
 public:
  NodeFetcher(QueueStage& stage, coordinated::Agent& agent, kafka::Routing& routing, NodeId node,
              const ShareSessionConfig& config, size_t round)
      : stage_(stage),
        history_(stage.history),
        agent_(agent),
        routing_(routing),
        node_(node),
        round_(round),
        can_renew_(config.version >= kafka::queues::kShareVersionWithRenewal &&
                   history_.config.allows_renewal),
        session_(routing.LineTo(node), config) {
    host::Spawn(Run());
  }

  void Assign(std::set<PartitionId> partitions) { assigned_ = std::move(partitions); }
  // Acknowledges what is done, and closes the session, which releases the rest.
  void Stop() { is_stopping_ = true; }
  bool is_open() const { return session_.is_open(); }

 private:
  struct Work {
    // Null for a gap.
    ShareDelivery* delivery = nullptr;
    AckType verdict = AckType::kGap;
    Instant done_at;
    Instant renew_at = Instant::Never();
  };

  host::Task<void> Run() {
    while (!is_stopping_ || session_.is_open()) {
      const Duration pause = co_await Step();
      if (pause > Duration()) co_await agent_.Sleep(pause);
    }
  }

  // Returns how long to pause.
  host::Task<Duration> Step() {
    const Acks acks = TakeDueAcks();
    const bool closes =
        session_.is_open() && (is_stopping_ || (assigned_.empty() && work_.empty()));
    const bool fetches = !closes && !assigned_.empty() && (acks.empty() || !agent_.OneIn(3));
    if (!closes && !fetches && acks.empty()) co_return kIdlePause;
    if (!session_.is_open()) {
      session_number_ = history_.sessions_alive_at.size();
      history_.sessions_alive_at.emplace_back();
    }
    const Instant sent = agent_.now();
    if (fetches) BeginFetch();
    const auto reply = co_await (closes    ? session_.Close(acks)
                                 : fetches ? session_.Fetch(assigned_, acks)
                                           : session_.Acknowledge(acks));
    if (reply) {
      history_.sessions_alive_at[session_number_] = sent;
      EndAcks(*reply);
      if (fetches) EndFetch(*reply);
    }
    if (!session_.is_open()) work_.clear();
    if (!reply || reply->has_fetch_error) {
      routing_.Refresh();
      co_return kafka::kRetryBackOff;
    }
    co_return std::chrono::milliseconds(reply->records.empty() ? 0 : agent_.Draw(0, 20));
  }

  Acks TakeDueAcks() {
    Acks acks;
    acknowledged_.clear();
    for (auto entry = work_.begin(); entry != work_.end();) {
      const auto& [partition, offset] = entry->first;
      Work& work = entry->second;
      const bool is_done = work.done_at <= agent_.now();
      if (is_done || (work.renew_at <= agent_.now() && !is_stopping_)) {
        const AckType type = acks[partition][offset] = is_done ? work.verdict : AckType::kRenew;
        work.renew_at = agent_.now() + history_.config.lock_duration / 2;
        if (work.delivery != nullptr) {
          work.delivery->acknowledgements.push_back({type, stage_.BeginExchange(node_, partition)});
          acknowledged_.push_back(work.delivery);
        }
      }
      entry = is_done ? work_.erase(entry) : std::next(entry);
    }
    return acks;
  }

  void EndAcks(const ShareReply& reply) {
    for (ShareDelivery* delivery : acknowledged_) {
      Acknowledgement& ack = delivery->acknowledgements.back();
      stage_.EndExchange(node_, delivery->partition, ack.exchange);
      const ErrorCode code = reply.ack_codes.at(delivery->partition);
      Trace(*delivery, "acknowledged as ", static_cast<int>(ack.type), ": ", NameOf(code));
      if (code == ErrorCode::kNone) ack.outcome = Acknowledgement::Outcome::kConfirmed;
      if (code == ErrorCode::kInvalidRecordState) ack.outcome = Acknowledgement::Outcome::kRefused;
    }
  }

  void BeginFetch() {
    fetches_.clear();
    for (const PartitionId& partition : assigned_) {
      fetches_[partition] = stage_.BeginExchange(node_, partition);
      ++history_.unanswered_fetches[partition];
    }
  }

  void EndFetch(const ShareReply& reply) {
    for (auto& [partition, exchange] : fetches_) {
      stage_.EndExchange(node_, partition, exchange);
      --history_.unanswered_fetches[partition];
    }
    for (const kafka::queues::AcquiredRecord& record : reply.records) {
      CHECK(fetches_.contains(record.partition)) << "a forgotten partition is fetched";
      // If its earlier delivery is still here, that lock has expired.
      Work& work = work_[{record.partition, record.offset}] = {};
      if (!record.message) continue;
      history_.deliveries.push_back({.partition = record.partition,
                                     .offset = record.offset,
                                     .message = *record.message,
                                     .count = record.delivery_count,
                                     .round = round_,
                                     .session = session_number_,
                                     .fetch = fetches_.at(record.partition),
                                     .clock_skew = stage_.clock_skew()});
      work = DrawWork(history_.deliveries.back());
      Trace(*work.delivery, "delivered");
    }
  }

  Work DrawWork(ShareDelivery& delivery) {
    Work work{&delivery, AckType::kAccept, agent_.now()};
    if (delivery.message.value.value_or("").ends_with(kPoisonSuffix))
      work.verdict = AckType::kRelease;
    if (stage_.is_calm) return work;
    if (agent_.OneIn(10)) work.verdict = AckType::kRelease;
    if (agent_.OneIn(20)) work.verdict = AckType::kReject;
    const Duration lock = history_.config.lock_duration;
    if (agent_.OneIn(10)) work.done_at = agent_.now() + lock * agent_.Draw(1, 30) / 100;
    if (agent_.OneIn(40)) {
      work.done_at = agent_.now() + lock * agent_.Draw(80, 200) / 100;
      if (can_renew_ && !agent_.OneIn(3)) work.renew_at = agent_.now() + lock / 2;
    }
    return work;
  }

  void Trace(const ShareDelivery& delivery, const auto&... what) const {
    if (!VLOG_IS_ON(1)) return;
    ((LOG(INFO) << agent_.now() << ' ' << history_.topic << '/' << delivery.partition.index << '@'
                << delivery.offset << " count " << delivery.count << " session " << delivery.session
                << " node " << node_ << " epoch " << delivery.fetch.epoch_min << ' ')
     << ... << what);
  }

  QueueStage& stage_;
  checker::QueueHistory& history_;
  coordinated::Agent& agent_;
  kafka::Routing& routing_;
  const NodeId node_;
  const size_t round_;
  const bool can_renew_;
  kafka::queues::ShareSession session_;
  size_t session_number_ = 0;
  std::set<PartitionId> assigned_;
  std::map<std::pair<PartitionId, Offset>, Work> work_;
  // Of the request in flight.
  std::vector<ShareDelivery*> acknowledged_;
  std::map<PartitionId, checker::ShareExchange> fetches_;
  bool is_stopping_ = false;
};

class QueueConsumer final : public Actor {
 public:
  explicit QueueConsumer(QueueStage& stage)
      : Actor(stage),
        queue_(stage),
        round_(stage.history.resets.size()),
        member_(agent_, stage.history.group, stage.history.topic),
        routing_(stage.host, stage.nodes, stage.history.topic, [this] { Distribute(); }),
        config_(DrawConfig()) {}

 private:
  ShareSessionConfig DrawConfig() {
    const int version = agent_.Draw(1, kafka::queues::kShareVersionWithRenewal);
    const int records_max = agent_.OneIn(2) ? agent_.Draw(2, 8) : 500;
    return {.group = queue_.history.group,
            .member = member_.id(),
            .version = version,
            .limits = {.records_max = records_max,
                       .batch_size = agent_.Draw(1, records_max),
                       .bytes_max = agent_.OneIn(4) ? size_t{300} : size_t{1} << 20,
                       .is_strict = version > 1 && agent_.OneIn(2)},
            .max_wait = std::chrono::milliseconds(agent_.Draw(50, 250))};
  }

  host::Task<void> Step() override {
    co_await member_.Poll();
    Distribute();
    // Its fetchers go on while the coordinator expels it.
    co_await Stall();
  }

  host::Task<void> Leave() override {
    is_leaving_ = true;
    for (auto& [node, fetcher] : fetchers_) fetcher.Stop();
    for (auto& [node, fetcher] : fetchers_) {
      while (fetcher.is_open()) co_await agent_.Sleep(kIdlePause);
    }
    co_await member_.Leave();
  }

  // Gives each assigned partition to the fetcher of its leader.
  void Distribute() {
    if (is_leaving_) return;
    std::map<NodeId, std::set<PartitionId>> led;
    for (const PartitionId& partition : member_.assigned()) {
      const bool is_known = partition.topic == TopicId(routing_.topic_id());
      const NodeId leader =
          is_known ? routing_.partitions().at(partition.index.value()).leader : kNoNode;
      if (leader == kNoNode) {
        routing_.Refresh();
        continue;
      }
      led[leader].insert(partition);
      fetchers_.try_emplace(leader, queue_, agent_, routing_, leader, config_, round_);
    }
    for (auto& [node, fetcher] : fetchers_) fetcher.Assign(led[node]);
  }

  QueueStage& queue_;
  const size_t round_;
  kafka::queues::ShareMember member_;
  kafka::Routing routing_;
  const ShareSessionConfig config_;
  std::map<NodeId, NodeFetcher> fetchers_;
  bool is_leaving_ = false;
};

}  // namespace

std::unique_ptr<Actor> MakeQueueConsumer(QueueStage& stage) {
  return std::make_unique<QueueConsumer>(stage);
}

}  // namespace weir::workload
