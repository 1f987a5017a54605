// SPDX-License-Identifier: Apache-2.0
#include "tests/mirroring/mirror_fixture.h"

#include <memory>

#include "tests/kafka/queues/topic_messages.h"
#include "tests/planted/bug_from_environment.h"
#include "tests/sim/sim_bucket.h"

namespace weir::mirroring {

Values Numbered(const std::string& prefix, int count) {
  Values values;
  for (int i = 0; i < count; ++i) values.push_back(prefix + std::to_string(i));
  return values;
}

Values ValuesOf(const ValuesByOffset& records) {
  Values values;
  for (const auto& [offset, value] : records) values.push_back(value);
  return values;
}

Bytes BatchOf(const Values& values, WallTime now, codec::Compression compression) {
  std::vector<kafka::queues::Message> messages;
  for (const std::string& value : values) messages.push_back({value, value});
  return kafka::queues::BatchOf(messages, now, compression);
}

void RewriteFetched(Proxy& proxy, std::function<void(FetchedPartition&)> change) {
  proxy.Rewrite<kafka::FetchApi>([change = std::move(change)](const auto&, auto& response) {
    for (auto& topic : response.responses) {
      for (FetchedPartition& partition : topic.partitions) change(partition);
    }
  });
}

MirrorTest::MirrorTest(uint64_t seed)
    : world_(seed), east_(AddRegion("east")), west_(AddRegion("west")) {
  PlantBugFromEnvironment();
  // A failback cannot remove records from a bucket, so only the tests of that tier their topics.
  for (Region& region : regions_) region.Configure("cluster", {{"remote.storage.enable", "false"}});
  east_.CreateTopic(kOrders);
}

void MirrorTest::TearDown() {
  for (Region& region : regions_) EXPECT_THAT(region.cluster().failures(), testing::IsEmpty());
}

Region& MirrorTest::AddRegion(const std::string& name, security::Settings security,
                              std::shared_ptr<sim::SimBucket> bucket) {
  const uint64_t seed = world_.chance().Next();
  if (!bucket) bucket = std::make_shared<sim::SimBucket>(seed);
  buckets_[name] = bucket;
  return regions_.emplace_back(
      world_, name, seed,
      cluster::ClusterShape{
          .controllers = 1, .security = std::move(security), .bucket = std::move(bucket)});
}

bool MirrorTest::Eventually(const std::function<bool()>& holds, Duration within) {
  const Instant deadline = world_.now() + within;
  while (!holds()) {
    if (world_.now() >= deadline) return false;
    RunFor(std::chrono::milliseconds(50));
  }
  return true;
}

v1::MirrorSpec MirrorTest::SpecOf(Region& source) {
  v1::MirrorSpec spec;
  for (const host::Endpoint& address : source.proxy().addresses()) {
    spec.mutable_source()->add_bootstrap_servers(address);
  }
  spec.set_replication_factor(3);
  spec.set_sync_interval_ms(200);
  return spec;
}

v1::CreateMirrorResponse MirrorTest::CreateMirror(Region& destination, const v1::MirrorSpec& spec) {
  auto request = Named<v1::CreateMirrorRequest>(kMirror);
  *request.mutable_spec() = spec;
  return destination.Call<v1::CreateMirrorResponse>("Mirrors/CreateMirror", request);
}

void MirrorTest::StartMirror(const std::function<void(v1::MirrorSpec&)>& adjust) {
  v1::MirrorSpec spec = SpecOf(east_);
  if (adjust) adjust(spec);
  CreateMirror(west_, spec);
  AwaitCopy();
}

void MirrorTest::UpdateMirror(const std::function<void(v1::MirrorSpec&)>& adjust) {
  auto request = Named<v1::UpdateMirrorRequest>(kMirror);
  *request.mutable_spec() = Describe(west_, "").mirror().spec();
  adjust(*request.mutable_spec());
  west_.Call<v1::UpdateMirrorResponse>("Mirrors/UpdateMirror", request);
}

v1::GetMirrorResponse MirrorTest::Describe(Region& destination, const std::string& topic) {
  auto request = Named<v1::GetMirrorRequest>(kMirror);
  request.set_topic(topic);
  return destination.Try<v1::GetMirrorResponse>("Mirrors/GetMirror", request)
      .value_or(v1::GetMirrorResponse());
}

v1::MirrorPartition MirrorTest::Status() {
  const v1::GetMirrorResponse described = Describe(west_);
  EXPECT_FALSE(described.partitions().empty());
  return described.partitions().empty() ? v1::MirrorPartition() : described.partitions(0);
}

void MirrorTest::AwaitCopy(Region& source, Region& destination, const std::string& topic) {
  for (int index = 0; index < source.topic(topic).partitions; ++index) {
    const int64_t end = source.ReadLog(topic, index).high_watermark;
    v1::GetMirrorResponse described;
    const bool is_copied = Eventually([&] {
      described = Describe(destination, topic);
      if (index >= described.partitions_size()) return false;
      const v1::MirrorPartition& copy = described.partitions(index);
      return copy.high_watermark() == end && copy.lag() == 0 && !copy.has_problem();
    });
    ASSERT_TRUE(is_copied) << topic << '-' << index << " does not reach " << end << ": "
                           << described.DebugString();
  }
}

void MirrorTest::ExpectExactCopy(Region& source, Region& destination, const std::string& topic) {
  ASSERT_NO_FATAL_FAILURE(AwaitCopy(source, destination, topic));
  ExpectEqualReplicas(destination, topic);
  for (int index = 0; index < source.topic(topic).partitions; ++index) {
    EXPECT_EQ(destination.ReadLog(topic, index), source.ReadLog(topic, index));
    EXPECT_EQ(destination.Read(topic, index), source.Read(topic, index));
  }
}

void MirrorTest::ExpectEqualReplicas(Region& region, const std::string& topic) {
  const std::vector<std::string> logs = region.ReadReplicas(topic);
  for (const std::string& log : logs) EXPECT_TRUE(log == logs.front()) << "the replicas differ";
}

v1::MirrorProblem MirrorTest::AwaitProblem(Cause cause, const std::string& words) {
  v1::MirrorProblem problem;
  EXPECT_TRUE(Eventually([&] {
    problem = Status().problem();
    return problem.cause() == cause && west_.Health().contains(words);
  })) << problem.DebugString()
      << west_.Health();
  return problem;
}

v1::PromoteMirrorResponse MirrorTest::Promote(Region& destination, const Values& topics) {
  auto request = Named<v1::PromoteMirrorRequest>(kMirror);
  request.mutable_topics()->Assign(topics.begin(), topics.end());
  return destination.Call<v1::PromoteMirrorResponse>("Mirrors/PromoteMirror", request);
}

v1::FailOverMirrorResponse MirrorTest::FailOver(Region& destination, const Values& topics) {
  auto request = Named<v1::FailOverMirrorRequest>(kMirror);
  request.mutable_topics()->Assign(topics.begin(), topics.end());
  return destination.Call<v1::FailOverMirrorResponse>("Mirrors/FailOverMirror", request);
}

v1::MirrorTopic MirrorTest::AwaitWritable(Region& destination, const std::string& topic) {
  v1::MirrorTopic found;
  EXPECT_TRUE(Eventually([&] {
    const v1::GetMirrorResponse described = Describe(destination, topic);
    if (!described.topics().empty()) found = described.topics(0);
    return found.state() == v1::MirrorTopic::STATE_PROMOTED ||
           found.state() == v1::MirrorTopic::STATE_FAILED_OVER;
  })) << Describe(destination, topic).DebugString();
  return found;
}

client::Outcome<v1::FailBackMirrorResponse> MirrorTest::FailBack(Region& destination,
                                                                 int64_t removed_max,
                                                                 bool validate_only) {
  auto request = Named<v1::FailBackMirrorRequest>(kMirror);
  request.set_max_removed_offsets(removed_max);
  request.set_validate_only(validate_only);
  return destination.Try<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request);
}

}  // namespace weir::mirroring
