// SPDX-License-Identifier: Apache-2.0
// A secured cluster of four nodes with a bucket, in which orders has five records and the group
// billing has read two of them.
#pragma once

#include <gmock/gmock.h>

#include <memory>
#include <string>

#include "common/api/changes.h"
#include "common/consent/effect_field.h"
#include "common/metadata/image.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/records.pb.h"
#include "tests/edges/security/secured_ports_fixture.h"
#include "tests/sim/sim_bucket.h"

namespace weir::edges {

class ConsentTest : public SecuredPortsTest {
 protected:
  ConsentTest()
      : SecuredPortsTest(cluster::SecuredSettings(), 1, std::make_shared<sim::SimBucket>(1),
                         /*nodes=*/4) {}

  void SetUp() override {
    SecuredPortsTest::SetUp();
    Produce(5);
    Must("Groups/SeekGroup", "name: 'groups/billing' topics: 'orders' offset: 2");
  }

  // It retries while an internal topic is being created, or a leader opens its log.
  Received Must(const std::string& method, const std::string& text) {
    Received received = CallAdmin(kAdmin, method, text);
    for (int i = 0; i < 50 && received.status.code == host::StatusCode::kUnavailable; ++i) {
      Wait(std::chrono::milliseconds(200));
      received = CallAdmin(kAdmin, method, text);
    }
    EXPECT_TRUE(received.status.ok()) << method << ' ' << text << ": " << received.status;
    EXPECT_TRUE(security_.AwaitNodes());
    return received;
  }
  void Produce(int count, const std::string& topic = "orders") {
    for (int i = 0; i < count; ++i) {
      Must("Records/ProduceRecord", "name: 'topics/" + topic + "' key: 'k' value: '1'");
    }
  }

  static admin::v1::Effect EffectOf(const std::string& method, const Received& received) {
    return consent::EffectIn(*api::FindMethod("/weir.admin.v1." + method),
                             received.As<google::protobuf::Empty>());
  }
  admin::v1::Effect Preview(const std::string& method, const std::string& text) {
    return EffectOf(method, Must(method, text + " validate_only: true"));
  }
  static std::string With(const admin::v1::Effect& effect) {
    admin::v1::Effect token;
    token.set_consent_token(effect.consent_token());
    return " " + token.ShortDebugString();
  }
  // Its losses and dependents, one on each line.
  static std::string TextOf(const admin::v1::Effect& effect) {
    std::string text;
    for (const auto& each : effect.losses()) text += each.description() + "\n";
    for (const auto& each : effect.dependents()) text += each.description() + "\n";
    return text;
  }
  void Consent(const std::string& method, const std::string& text) {
    Must(method, text + With(Preview(method, text)));
  }

  admin::v1::PartitionOffsets OffsetsOfOrders() {
    return Must("Records/ListOffsets", "name: 'topics/orders'")
        .As<admin::v1::ListOffsetsResponse>()
        .partitions(0);
  }
  int64_t CommittedByBilling() {
    const auto group = Must("Groups/GetGroup", "name: 'groups/billing'").As<admin::v1::Group>();
    return group.positions().empty() ? -1 : group.positions(0).committed();
  }
};

}  // namespace weir::edges
