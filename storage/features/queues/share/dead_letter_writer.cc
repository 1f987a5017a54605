// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/share/dead_letter_writer.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <utility>

#include "common/base/planted_bug.h"
#include "common/edge/methods.h"
#include "common/edge/refusal_status.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "common/records/limits.h"
#include "common/security/identity.h"
#include "proto/admin/admin.pb.h"
#include "storage/features/queues/share/log_read.h"
#include "storage/internal_client/batch/fitted_batch.h"
#include "storage/internal_client/internal_client.h"
#include "storage/internal_client/resumable_append.h"

namespace weir::share {
namespace {

constexpr size_t kJobRunsMax = 1024;
constexpr size_t kSourceReadBytes = 512 << 10;
constexpr Duration kDeadLetterPauseMin = std::chrono::milliseconds(20);
constexpr Duration kDeadLetterPauseMax = std::chrono::seconds(5);
constexpr Duration kHoldPauseMax = std::chrono::seconds(10);
// Longer than a download takes, or a deposed leader's last request.
constexpr Duration kDoubtTime = std::chrono::minutes(1);
constexpr Duration kDeadLetterTimeout = storage::kLeaderTimeout + std::chrono::seconds(5);

// A topic that is created for dead letters takes this much more than their source, for the headers.
constexpr int64_t kHeaderAllowanceBytes = 64 << 10;

bool IsCausedByARecord(ErrorCode code) {
  return code == ErrorCode::kMessageTooLarge || code == ErrorCode::kRecordListTooLarge ||
         code == ErrorCode::kInvalidRecord;
}

storage::InternalClient WriterOf(const Tenure& tenure) {
  const auto& owner = tenure.config.dead_letter_owner;
  if (!owner) return tenure.environment.client;
  auto identity = std::make_shared<const security::Identity>(
      security::Identity{.principal = owner->principal, .groups = owner->groups});
  return tenure.environment.client.As({{.address = owner->host, .identity = std::move(identity)}});
}

}  // namespace

Instant DeadLetterWriter::next_attempt() const {
  // A job wakes the driver when it ends, and a plan when it is durable.
  return retry_at_.value_or(job_ || plan_ ? Instant::Never() : revisit_at_);
}

void DeadLetterWriter::ImageChanged(bool has_new_settings) {
  retry_at_.reset();
  if (has_new_settings && held_to_ > Offset(0)) revisit_at_ = now();
}

void DeadLetterWriter::Advance(SharePartition& state, partition::Partition& partition) {
  if (!std::exchange(has_resumed_, true)) Resume(state);
  if (retry_at_ && *retry_at_ <= now()) retry_at_.reset();
  if (job_ && job_->written_to) Archive(state, *job_->written_to);
  if (!job_) Step(state, partition);
  if (!plan_) state.SetDeadLetterPlan("");
}

void DeadLetterWriter::Resume(SharePartition& state) {
  if (PLANTED_BUG("share: a new leader forgets the planned dead letters")) return;
  plan_ = DeadLetterPlan::Decode(state.dead_letter_plan(), state.frontier());
  if (!plan_) return;
  state.SetDeadLetterPlan(plan_->Encode());
  in_doubt_until_ = now() + kDoubtTime;
}

void DeadLetterWriter::Step(SharePartition& state, partition::Partition& partition) {
  if (state.awaiting_dead_letter() == 0 || tenure_.config.dead_letter_topic.empty()) {
    plan_.reset();
    error_.clear();
    return ForgetHeld();
  }
  if (retry_at_ || state.is_sweeping()) return;
  if (plan_ && !state.is_dead_letter_plan_durable()) return;
  std::vector<Run> runs = NextRuns(state);
  if (runs.empty()) return;
  const std::optional<TopicId> topic = FindTopic();
  if (!topic) return;
  if (!plan_ || plan_->target().topic != *topic) return Plan(state, *topic, runs);
  if (PLANTED_BUG("share: archives before the dead letter is durable")) {
    for (const Run& run : runs) state.Archive(run);
  }
  Start(partition, std::move(runs));
}

std::vector<Run> DeadLetterWriter::NextRuns(const SharePartition& state) {
  std::vector<Run> runs;
  if (plan_) runs = plan_->RemainingIn(state);
  if (runs.empty()) {
    plan_.reset();
    if (revisit_at_ <= now()) {
      held_to_ = {};
      revisit_at_ = Instant::Never();
      hold_pause_ = std::min(hold_pause_ * 2, kHoldPauseMax);
    }
    runs = state.DeadLetters(kJobRunsMax, held_to_);
  }
  if (runs.empty() || runs.front().first >= singly_to_) return runs;
  return {runs.front().Within(runs.front().first, runs.front().first + 1)};
}

void DeadLetterWriter::Archive(SharePartition& state, Offset end) {
  for (const Run& run : job_->runs) {
    if (run.first < end) state.Archive(run.Within(run.first, end));
  }
  const ProducerEpoch position = plan_->PositionOf(end);
  if (is_own_plan_ && position == plan_->PositionOf(Offset::Max()) &&
      position < DeadLetterPlan::kLastPosition) {
    next_position_ = {plan_->producer(), position};
  }
  job_.reset();
  error_.clear();
  pause_ = {};
  if (held_to_ == Offset(0)) ForgetHeld();
}

void DeadLetterWriter::ForgetHeld() {
  held_to_ = {};
  revisit_at_ = Instant::Never();
  hold_pause_ = {};
  held_error_.clear();
  failing_since_.reset();
}

std::optional<TopicId> DeadLetterWriter::FindTopic() {
  const metadata::Image& image = tenure_.environment.image();
  const std::string& name = tenure_.config.dead_letter_topic;
  if (const auto& owner = tenure_.config.dead_letter_owner;
      owner && !WriterOf(tenure_).MayAudited("queues/" + tenure_.key.group,
                                             security::Operation::kWrite, name)) {
    Fail(owner->principal + ", who has named the dead-letter topic, needs WRITE on " + name +
         ": add that ACL, or set the topic's name again as another user");
    return std::nullopt;
  }
  const Answer<TopicId> topic = metadata::FindDeadLetterTopic(image, name);
  if (topic && image.PartitionCount(*topic) > 0) return *topic;
  if (topic) {
    Fail("the dead-letter topic was deleted");
  } else if (topic.error().code == ErrorCode::kUnknownTopicOrPartition &&
             metadata::CreatesDeadLetterTopics(image)) {
    CreateTopic(name);
  } else {
    Fail(topic.error().message);
  }
  return std::nullopt;
}

void DeadLetterWriter::Plan(SharePartition& state, const TopicId& topic,
                            const std::vector<Run>& runs) {
  plan_.reset();
  if (!next_position_) return TakeProducerId();
  const PartitionIndex index(tenure_.key.partition.index.value() %
                             tenure_.environment.image().PartitionCount(topic));
  plan_.emplace(PartitionId{topic, index}, *next_position_, runs);
  next_position_.reset();
  is_own_plan_ = true;
  in_doubt_until_ = {};
  state.SetDeadLetterPlan(plan_->Encode());
}

void DeadLetterWriter::TakeProducerId() {
  job_.emplace();
  auto taken = [this](const Answer<ProducerId>& id) {
    if (!id) return Fail("cannot get a producer id: " + id.error().message);
    next_position_ = {*id, ProducerEpoch(0)};
    job_.reset();
    tenure_.wake();
  };
  host::Spawn<Answer<ProducerId>>(tenure_.environment.client.NextProducerId(),
                                  lifetime_.Bind(taken));
}

void DeadLetterWriter::Start(partition::Partition& partition, std::vector<Run> runs) {
  const Offset first = runs.front().first;
  job_ = Job{.runs = std::move(runs)};
  const Offset log_start = partition.log_start();
  if (!tenure_.config.copies_to_dead_letter) return Build({first, Offset::Max(), {}});
  if (first < log_start) return Build({first, log_start, {}});
  if (first >= partition.readable().end(partition::Isolation::kUncommitted)) {
    return Fail("the partition's new leader is waiting for its followers");
  }
  Read(partition);
}

void DeadLetterWriter::Read(partition::Partition& partition) {
  const Offset first = job_->runs.front().first;
  const Offset local_start = partition.log()->start();
  auto read = [this, first, local_start](Answer<BatchList> source) {
    const bool is_remote = first < local_start;
    if (!source) {
      // Its neighbours would probably fail too.
      const Offset page_end = BeginOf(PageOf(first) + 1);
      return Unreadable(is_remote ? std::min(page_end, local_start) : page_end,
                        "cannot read it: " + source.error().message);
    }
    if (source->end() > source->from()) return Build(std::move(*source));
    if (is_remote) return Unreadable(local_start, "the bucket has not sent it yet");
    Fail("no memory is free to read the record");
  };
  ReadBatches(tenure_.environment, partition, {first, kSourceReadBytes}, lifetime_.Bind(read),
              nullptr);
}

// Holding the record would give up the plan, and with it the positions of what may be written.
void DeadLetterWriter::Unreadable(Offset end, const std::string& why) {
  if (now() >= in_doubt_until_) return Hold(end, why);
  Fail("offset " + std::to_string(job_->runs.front().first.value()) + " is held: " + why);
}

void DeadLetterWriter::CreateTopic(const std::string& name) {
  const int64_t source_bytes_max =
      metadata::TopicConfigOf(tenure_.environment.image(), tenure_.key.partition.topic)
          .max_message_bytes;
  const int64_t bytes_max = std::min(source_bytes_max + kHeaderAllowanceBytes,
                                     static_cast<int64_t>(records::kBatchBytesMax));
  job_.emplace();
  admin::v1::CreateTopicRequest request;
  request.set_topic(name);
  const auto set = [&request](const std::string& key, const std::string& value) {
    admin::v1::Config* config = request.add_configs();
    config->set_key(key);
    config->set_value(value);
  };
  set(metadata::kAcceptsDeadLetters, "true");
  set("cleanup.policy", "delete");
  set("max.message.bytes", std::to_string(bytes_max));
  // A restore would otherwise bring the rejections back without their dead letters.
  if (metadata::IsTiered(tenure_.environment.image(), tenure_.key.partition.topic)) {
    set("remote.storage.enable", "true");
  }
  auto created = [this, name](const host::CallStatus& status, const Pieces&) {
    if (!status.ok() && edge::ToRefusal(status).code != ErrorCode::kTopicAlreadyExists) {
      return Fail("cannot create topic " + name + ": " + status.message);
    }
    job_.reset();
    retry_at_ = tenure_.environment.host.clock.Now() + kDeadLetterPauseMin;
    tenure_.wake();
  };
  tenure_.environment.ask_controllers(admin::v1::Topics::kCreateTopic, Join(edge::Encode(request)),
                                      lifetime_.Bind(created));
}

void DeadLetterWriter::Build(BatchList source) {
  const Environment& environment = tenure_.environment;
  const TopicId topic = plan_->target().topic;
  if (environment.image().PartitionCount(topic) == 0) {
    return Fail("the dead-letter topic was deleted");
  }
  DeadLetterOptions options{.group = tenure_.key.group,
                            .topic = tenure_.topic_name,
                            .partition = tenure_.key.partition.index,
                            .copies_records = tenure_.config.copies_to_dead_letter,
                            .batch_bytes_max = storage::BatchBytesMaxOf(
                                metadata::TopicConfigOf(environment.image(), topic)),
                            .now = environment.host.clock.WallNow()};
  auto letters = std::make_shared<DeadLetterBatch>();
  environment.host.work.Run(
      [letters, runs = job_->runs, source = std::move(source), options = std::move(options)] {
        *letters = BuildDeadLetters(runs, source, options);
      },
      lifetime_.Bind([this, letters] { Append(*letters); }));
}

void DeadLetterWriter::Append(const DeadLetterBatch& letters) {
  if (!letters.batch) return Hold(letters.end, letters.batch.error());
  const PartitionId target = plan_->target();
  auto appended = [this, end = letters.end, target](const Answer<void>& outcome) {
    if (outcome) {
      job_->written_to = end;
      return tenure_.wake();
    }
    const auto& [code, message] = outcome.error();
    const std::string& topic = tenure_.config.dead_letter_topic;
    if (IsCausedByARecord(code) || storage::IsPartlyStored(code)) {
      return Refused(end, topic + " refuses it: " + message);
    }
    in_doubt_until_ = now() + kDoubtTime;
    if (PLANTED_BUG("queues: an append is built anew after a time-out")) plan_.reset();
    Fail("cannot append to partition " + std::to_string(target.index.value()) + " of " + topic +
         ": " + message);
  };
  storage::ResumableBatch batch{.producer = plan_->producer(),
                                .first = plan_->PositionOf(job_->runs.front().first),
                                .end = plan_->PositionOf(letters.end),
                                .bytes = *letters.batch};
  const Duration work_time = kDeadLetterTimeout - coordinator::Peers::kPatience;
  host::Spawn<Answer<void>>(
      storage::AppendOnce(WriterOf(tenure_), target, std::move(batch), work_time),
      lifetime_.Bind(appended));
}

void DeadLetterWriter::Refused(Offset end, const std::string& why) {
  if (end == job_->runs.front().first + 1) return Hold(end, why);
  singly_to_ = std::max(singly_to_, end);
  job_.reset();
  tenure_.wake();
}

void DeadLetterWriter::Hold(Offset end, const std::string& why) {
  if (held_to_ == Offset(0)) {
    held_error_ = "offset " + std::to_string(job_->runs.front().first.value()) + " is held: " + why;
  }
  job_.reset();
  plan_.reset();
  error_.clear();
  held_to_ = end;
  hold_pause_ = std::max(hold_pause_, kDeadLetterPauseMin);
  revisit_at_ = now() + hold_pause_;
  failing_since_ = failing_since_.value_or(now());
  if (hold_pause_ == kHoldPauseMax) {
    LOG_EVERY_T(WARNING, 60) << tenure_.Name() << " cannot write a dead letter: " << held_error_;
  }
  tenure_.wake();
}

void DeadLetterWriter::Fail(const std::string& why) {
  job_.reset();
  failing_since_ = failing_since_.value_or(now());
  error_ = why;
  pause_ = std::clamp(pause_ * 2, kDeadLetterPauseMin, kDeadLetterPauseMax);
  retry_at_ = tenure_.environment.host.clock.Now() + pause_;
  if (pause_ == kDeadLetterPauseMax) {
    LOG_EVERY_T(WARNING, 10) << tenure_.Name() << " cannot write dead letters: " << why;
  }
  tenure_.wake();
}

}  // namespace weir::share
