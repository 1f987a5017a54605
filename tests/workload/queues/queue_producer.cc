// SPDX-License-Identifier: Apache-2.0
#include <array>
#include <ctime>
#include <utility>
#include <vector>

#include "tests/kafka/queues/topic_messages.h"
#include "tests/workload/queues/queue_clients.h"

namespace weir::workload {
namespace {

using checker::SentRecord;
using std::chrono::milliseconds;

constexpr Duration kTransactionTimeout = milliseconds(1500);
constexpr int kKeys = 24;
constexpr int kDelayMaxMs = 2000;
// Longer than any run, and than any jump of a clock.
constexpr milliseconds kParkedDelay = std::chrono::hours(24);

std::string Rfc3339Of(WallTime time) {
  const std::time_t seconds = time.ms / 1000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%FT%T.", &parts);
  return text.data() + std::to_string(1000 + time.ms % 1000).substr(1) + 'Z';
}

class QueueProducer final : public Actor {
 public:
  QueueProducer(QueueStage& stage, coordinated::Topic topic, std::optional<std::string> id)
      : Actor(stage), history_(stage.history), topic_(std::move(topic)) {
    if (id) transactor_.emplace(agent_, std::move(*id), kTransactionTimeout);
  }

 private:
  host::Task<void> Step() override { return transactor_ ? Transact() : Produce(); }

  host::Task<void> Produce() {
    const Bytes batch = DrawBatch(codec::Compression::kZstd);
    RequestCommit();
    return kafka::queues::ProduceBatch(agent_, topic_.name, DrawPartition(), batch);
  }

  host::Task<void> Transact() {
    if (!transactor_->is_ready()) co_await transactor_->Init();
    uncommitted_.clear();
    bool commits = !agent_.OneIn(3);
    for (int batches = agent_.Draw(1, 3); batches > 0; --batches) {
      const Bytes batch = DrawBatch(codec::Compression::kLz4);
      if (!co_await transactor_->ProduceBatch(topic_, DrawPartition(), batch)) {
        commits = false;
        break;
      }
      co_await agent_.Sleep(milliseconds(agent_.Draw(0, 100)));
    }
    if (commits) RequestCommit();
    co_await (commits ? transactor_->Commit() : transactor_->Abort());
  }

  void RequestCommit() {
    for (SentRecord* record : std::exchange(uncommitted_, {})) {
      record->commit_requested = agent_.now();
    }
  }

  PartitionIndex DrawPartition() { return PartitionIndex(agent_.Draw(0, topic_.partitions - 1)); }

  Bytes DrawBatch(codec::Compression last_allowed) {
    std::vector<checker::Message> messages;
    for (int count = agent_.Draw(1, 6); count > 0; --count) {
      SentRecord record = DrawRecord();
      messages.push_back(record.message);
      uncommitted_.push_back(&(history_.sent[*messages.back().value] = std::move(record)));
    }
    const int compression = agent_.OneIn(2) ? 0 : agent_.Draw(0, static_cast<int>(last_allowed));
    return kafka::queues::BatchOf(messages, agent_.host().clock.WallNow(),
                                  static_cast<codec::Compression>(compression));
  }

  SentRecord DrawRecord() {
    const std::string name = "job-" + std::to_string(history_.sent.size());
    SentRecord record{.message = {.value = name}, .due = agent_.now()};
    checker::Message& message = record.message;
    if (agent_.OneIn(60)) *message.value += kPoisonSuffix;
    // A compacted topic requires keys.
    if (!history_.keeps_records || !agent_.OneIn(8)) {
      message.key = "key-" + std::to_string(agent_.Draw(1, kKeys));
    }
    if (agent_.OneIn(2)) message.headers.emplace_back("trace", "of " + name);
    if (agent_.OneIn(200)) {
      // It stays in the queue to the end, and must hold back no other record.
      message.key = name;
      Delay(record, kParkedDelay);
    } else if (agent_.OneIn(8)) {
      Delay(record, milliseconds(agent_.Draw(0, kDelayMaxMs)));
    }
    return record;
  }

  void Delay(SentRecord& record, milliseconds delay) {
    record.due = agent_.now() + delay;
    const WallTime due{agent_.host().clock.WallNow().ms + delay.count()};
    auto& headers = record.message.headers;
    if (agent_.OneIn(2)) {
      headers.emplace_back("weir-delay-ms", std::to_string(delay.count()));
    } else {
      headers.emplace_back("weir-deliver-at",
                           agent_.OneIn(2) ? Rfc3339Of(due) : std::to_string(due.ms));
    }
  }

  checker::QueueHistory& history_;
  const coordinated::Topic topic_;
  std::optional<coordinated::Transactor> transactor_;
  std::vector<SentRecord*> uncommitted_;
};

}  // namespace

std::unique_ptr<Actor> MakeQueueProducer(QueueStage& stage, coordinated::Topic topic,
                                         std::optional<std::string> transactional_id) {
  return std::make_unique<QueueProducer>(stage, std::move(topic), std::move(transactional_id));
}

}  // namespace weir::workload
