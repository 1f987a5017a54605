// SPDX-License-Identifier: Apache-2.0
// Two simulated clusters in one world. By default the mirror runs in the west, and copies from the
// east through the east's proxy.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "proto/admin/mirrors.pb.h"
#include "tests/mirroring/region.h"

namespace weir::mirroring {

namespace v1 = admin::v1;
using Cause = v1::MirrorProblem::Cause;

inline constexpr char kMirror[] = "mirrors/dr";
inline constexpr char kOrders[] = "orders";

// "a0", "a1" and so on.
Values Numbered(const std::string& prefix, int count);
// In the order of their offsets.
Values ValuesOf(const ValuesByOffset& records);
// One record for each value, which is also its key.
Bytes BatchOf(const Values& values, WallTime now,
              codec::Compression compression = codec::Compression::kNone);

using FetchedPartition = kafka::FetchResponse::Partition;
// Lets `change` rewrite each partition of each response to a fetch.
void RewriteFetched(Proxy& proxy, std::function<void(FetchedPartition&)> change);

class MirrorTest : public testing::Test {
 protected:
  // Each has one controller, three nodes and a bucket. The east has the topic orders.
  explicit MirrorTest(uint64_t seed = 1);
  void TearDown() override;

  // Without a bucket, it gets a new one.
  Region& AddRegion(const std::string& name, security::Settings security = {},
                    std::shared_ptr<sim::SimBucket> bucket = nullptr);
  void RunFor(Duration time) { world_.RunFor(time); }
  // Asks every 50 ms.
  bool Eventually(const std::function<bool()>& holds, Duration within = kPatience);

  // Of all topics, with a round every 200 ms.
  static v1::MirrorSpec SpecOf(Region& source);
  v1::CreateMirrorResponse CreateMirror(Region& destination, const v1::MirrorSpec& spec);
  // From east to west. It returns when orders is copied.
  void StartMirror(const std::function<void(v1::MirrorSpec&)>& adjust = nullptr);
  void UpdateMirror(const std::function<void(v1::MirrorSpec&)>& adjust);
  v1::GetMirrorResponse Describe(Region& destination, const std::string& topic = kOrders);
  // Of partition 0 of orders in the west.
  v1::MirrorPartition Status();

  // Waits until each partition has the source's high watermark.
  void AwaitCopy(Region& source, Region& destination, const std::string& topic = kOrders);
  void AwaitCopy(const std::string& topic = kOrders) { AwaitCopy(east_, west_, topic); }
  // Also expects the same offsets and the same bytes, on every replica.
  void ExpectExactCopy(Region& source, Region& destination, const std::string& topic = kOrders);
  void ExpectExactCopy(const std::string& topic = kOrders) { ExpectExactCopy(east_, west_, topic); }
  void ExpectEqualReplicas(Region& region, const std::string& topic = kOrders);
  // Waits until partition 0 of orders has a problem of this cause, and the west's health has
  // `words`.
  v1::MirrorProblem AwaitProblem(Cause cause, const std::string& words);

  // These return when the request is accepted.
  v1::PromoteMirrorResponse Promote(Region& destination, const Values& topics = {});
  v1::FailOverMirrorResponse FailOver(Region& destination, const Values& topics = {});
  v1::MirrorTopic AwaitWritable(Region& destination, const std::string& topic = kOrders);
  client::Outcome<v1::FailBackMirrorResponse> FailBack(Region& destination, int64_t removed_max,
                                                       bool validate_only = false);

  sim::World world_;
  std::deque<Region> regions_;
  std::map<std::string, std::shared_ptr<sim::SimBucket>> buckets_;
  Region& east_;
  Region& west_;
};

}  // namespace weir::mirroring
