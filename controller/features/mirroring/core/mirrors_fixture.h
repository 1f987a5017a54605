// SPDX-License-Identifier: Apache-2.0
// The metadata of a cluster with the mirror "old", and the requests that nodes send for it.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/metadata/mirror.h"
#include "controller/features/mirroring/core/decisions.h"
#include "controller/features/tiering/core/metadata_fixture.h"

namespace weir::decide {

class MirrorsFixture : public testing::Test {
 protected:
  using Request = node::v1::ChangeMirrorRequest;
  using Phase = metadata::v1::MirroringRecord::Topic;
  using Finding = Request::Findings::Finding;

  MirrorsFixture() { EXPECT_EQ(CreateMirror("old"), "OK"); }

  const metadata::Image& image() const { return cluster_.image(); }
  const metadata::Mirror& mirror() const { return *image().mirrors.Find("old"); }
  TopicId Id(const std::string& topic) const { return *image().topic_ids.Find(topic); }
  PartitionId Id(const std::string& topic, int32_t index) const {
    return {Id(topic), PartitionIndex(index)};
  }
  int32_t Epoch(const std::string& topic, int32_t index = 0) const {
    return image().partitions.Find(Id(topic, index))->leader_epoch.value();
  }
  const metadata::MirroredTopic& Mirrored(const std::string& topic) const {
    return *image().mirrored_topics.Find(Id(topic));
  }
  metadata::MirroredPartition Mirrored(const std::string& topic, int32_t index) const {
    const auto* stored = image().mirrored_partitions.Find(Id(topic, index));
    return stored != nullptr ? *stored : metadata::MirroredPartition();
  }

  Request RequestFor(const std::string& name = "old") const {
    Request request;
    request.set_name(name);
    if (const auto* stored = image().mirrors.Find(name)) {
      request.set_created_in(stored->created_in.value());
    }
    return request;
  }

  // "OK", or the error's name and message. It repeats the request until it is complete.
  std::string Submit(const Request& request) {
    const LogIndex before = image().index;
    Answer<Outcome> answer;
    do {
      answer = cluster_.Submit(ChangeMirror{.request = request, .seed = ++seed_}, now_);
    } while (answer && IsPartial(*answer));
    entries_ = image().index - before;
    EXPECT_THAT(metadata::Violations(image()), testing::IsEmpty());
    if (!answer) return std::string(NameOf(answer.error().code)) + ": " + answer.error().message;
    omissions_.clear();
    if (const auto* synced = std::get_if<MirrorSynced>(&*answer)) {
      for (const auto& [topic, message] : synced->omissions) {
        omissions_.push_back(topic + ": " + message);
      }
    }
    return "OK";
  }

  std::string CreateMirror(const std::string& name, const std::string& source = "source") {
    Request request;
    request.set_name(name);
    request.mutable_create()->set_spec("spec");
    request.mutable_create()->set_secret("secret");
    request.mutable_create()->set_source_cluster_id(source);
    return Submit(request);
  }
  std::string SetPaused(bool is_paused) {
    Request request = RequestFor();
    request.set_set_paused(is_paused);
    return Submit(request);
  }

  static Request::Topic Source(const std::string& name, const std::vector<int32_t>& epochs,
                               const TieredMetadata::Settings& settings = {}, uint64_t id = 1) {
    Request::Topic topic;
    topic.set_name(name);
    topic.set_source_topic_id((id == 0 ? Uuid() : Uuid::FromRandom(9, id)).ToBytes());
    topic.mutable_source_epochs()->Add(epochs.begin(), epochs.end());
    for (const auto& [key, value] : settings) {
      Request::Setting& setting = *topic.add_settings();
      setting.set_key(key);
      setting.set_value(value);
    }
    return topic;
  }
  std::string Sync(const std::vector<Request::Topic>& topics, const std::string& name = "old") {
    Request request = RequestFor(name);
    request.mutable_sync_topics()->mutable_topics()->Add(topics.begin(), topics.end());
    return Submit(request);
  }
  std::string Hold(const std::vector<Request::Topic>& topics, const std::string& name = "old") {
    Request request = RequestFor(name);
    request.mutable_hold_topics()->mutable_topics()->Add(topics.begin(), topics.end());
    return Submit(request);
  }

  // Without topics, it finishes the mirror.
  std::string SetPhase(Phase::Phase phase, const std::vector<std::string>& topics,
                       bool is_failover = false) {
    Request request = RequestFor();
    Request::Phase& change = *request.mutable_set_phase();
    for (const std::string& topic : topics) change.add_topic_ids(Id(topic).ToBytes());
    change.set_phase(phase);
    change.set_failover(is_failover);
    change.set_finishes(topics.empty());
    return Submit(request);
  }
  std::string FailOver(const std::vector<std::string>& topics) {
    return SetPhase(Phase::PHASE_SEALING, topics, true);
  }
  // Partition i ends at 100 + i, and has caught up at 500 - i.
  std::string FinishPromotion(const std::string& topic, int32_t partition_count) {
    Request request = RequestFor();
    for (int32_t i = 0; i < partition_count; ++i) {
      auto& partition = *request.mutable_finish_promotion()->add_partitions();
      partition.set_topic_id(Id(topic).ToBytes());
      partition.set_partition(i);
      partition.set_copied_end(100 + i);
      partition.set_lost_offsets(-1);
      partition.set_aborted_transactions(2);
      partition.set_caught_up_at_ms(500 - i);
    }
    return Submit(request);
  }
  void Promote(const std::string& topic) {
    ASSERT_EQ(FailOver({topic}), "OK");
    ASSERT_EQ(FinishPromotion(topic, image().PartitionCount(Id(topic))), "OK");
  }

  Request Truncation(const std::string& topic,
                     const std::vector<std::optional<int64_t>>& ends) const {
    Request request = RequestFor();
    for (const std::optional<int64_t>& end : ends) {
      const int32_t index = request.truncate().partitions_size();
      auto& partition = *request.mutable_truncate()->add_partitions();
      partition.set_topic_id(Id(topic).ToBytes());
      partition.set_partition(index);
      partition.set_leader_epoch(Epoch(topic, index));
      if (end) partition.set_end(*end);
    }
    return request;
  }

  // Of partition 0, in its present epoch.
  Finding FindingOf(const std::string& topic) const {
    Finding finding;
    finding.set_topic_id(Id(topic).ToBytes());
    finding.set_leader_epoch(Epoch(topic));
    return finding;
  }
  std::string Report(const std::vector<Finding>& findings) {
    Request request = RequestFor();
    request.mutable_findings()->mutable_findings()->Add(findings.begin(), findings.end());
    return Submit(request);
  }
  std::string Skip(const std::string& topic, int64_t start, int64_t end) {
    Finding finding = FindingOf(topic);
    finding.mutable_skip()->set_start(start);
    finding.mutable_skip()->set_end(end);
    return Report({finding});
  }
  std::string ReportTruncated(const std::string& topic) {
    Finding finding = FindingOf(topic);
    finding.set_truncated(true);
    return Report({finding});
  }

  TieredMetadata cluster_;
  WallTime now_{1000};
  // Of the last request.
  int64_t entries_ = 0;
  std::vector<std::string> omissions_;

 private:
  static bool IsPartial(const Outcome& outcome) {
    const auto* synced = std::get_if<MirrorSynced>(&outcome);
    return synced != nullptr ? synced->is_partial : std::holds_alternative<DecidedInPart>(outcome);
  }

  uint64_t seed_ = 0;
};

}  // namespace weir::decide
