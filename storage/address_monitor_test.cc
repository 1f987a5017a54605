// SPDX-License-Identifier: Apache-2.0
#include "storage/address_monitor.h"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include "tests/sim/world.h"

namespace weir::storage {
namespace {

template <class T>
host::Task<T> Ready(T value) {
  co_return value;
}

class AdvertisedAddress : public testing::Test {
 protected:
  void Monitor(const std::string& bound, const std::string& advertised) {
    monitor_.emplace(
        host_, KafkaListener{"kafka", bound}, advertised,
        AddressMonitor::Hooks{
            .probe = [this] { return Ready(found_); },
            .take_arrivals = [this] { return Ready(std::exchange(has_arrivals_, false)); },
            .report = [this](auto unreached) { unreached_ = std::move(unreached); }});
  }
  std::string VerdictAfter(int seconds) {
    world_.RunFor(std::chrono::seconds(seconds));
    if (!unreached_) return "fine";
    return unreached_->is_conclusive() ? "unreachable" : "unverified";
  }

  Result<void> found_ = Fail(Error::Kind::kUnavailable, "connection refused");
  bool has_arrivals_ = false;

 private:
  sim::World world_{1};
  host::Host host_ = world_.AddProcess("node").host();
  std::optional<AddressMonitor::Unreached> unreached_;
  std::optional<AddressMonitor> monitor_;
};

TEST_F(AdvertisedAddress, OnLoopbackIsUnreachableIfTheListenerIsOnLoopbackToo) {
  Monitor("127.0.0.1:9092", "localhost:9093");
  EXPECT_EQ(VerdictAfter(10), "fine");
  EXPECT_EQ(VerdictAfter(10), "unreachable");
  found_ = {};
  EXPECT_EQ(VerdictAfter(4), "fine");
}

TEST_F(AdvertisedAddress, OfAPublishedPortIsOnlyUnverifiedEvenIfAnotherNodeResponds) {
  found_ = Fail(Error::Kind::kNotFound, "another node answers");
  Monitor("0.0.0.0:9092", "127.0.0.1:9093");
  EXPECT_EQ(VerdictAfter(20), "unverified");
}

TEST_F(AdvertisedAddress, IsUnreachableIfItLeadsToAnotherNode) {
  found_ = Fail(Error::Kind::kNotFound, "another node answers");
  Monitor("0.0.0.0:9092", "node-2.example:9092");
  EXPECT_EQ(VerdictAfter(20), "unreachable");
}

TEST_F(AdvertisedAddress, IsVerifiedByOneClientUntilTheProbeFailsInAnotherWay) {
  Monitor("0.0.0.0:9092", "192.0.2.1:30001");
  EXPECT_EQ(VerdictAfter(20), "unverified");
  has_arrivals_ = true;
  EXPECT_EQ(VerdictAfter(4), "fine");
  EXPECT_EQ(VerdictAfter(3600), "fine");
  found_ = Fail(Error::Kind::kUnavailable, "no route to host");
  EXPECT_EQ(VerdictAfter(15), "unverified");
}

TEST_F(AdvertisedAddress, ThatStopsWorkingIsNotExcusedByEarlierClients) {
  const Result<void> refused = std::exchange(found_, {});
  Monitor("0.0.0.0:9092", "192.0.2.1:30001");
  EXPECT_EQ(VerdictAfter(20), "fine");
  has_arrivals_ = true;
  found_ = refused;
  EXPECT_EQ(VerdictAfter(30), "unreachable");
}

}  // namespace
}  // namespace weir::storage
