// SPDX-License-Identifier: Apache-2.0
// What the rest of the cluster may do with a mirror's topics, and how it reads the end of a copy.
#include "proto/admin/coordinators.pb.h"
#include "storage/kafka/schema/write_txn_markers.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using std::chrono::seconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

class Guards : public MirrorTest {};

TEST_F(Guards, ATransactionOfTheSourceNeitherHangsNorCanBeAborted) {
  auto open = east_.Begin("open", kOrders, {"o0"});
  StartMirror();
  RunFor(seconds(30));
  EXPECT_THAT(west_.Health(), Not(HasSubstr("no coordinator")));

  v1::AbortHangingTransactionsRequest abort;
  abort.set_partition("topics/orders/partitions/0");
  const auto refused = west_.Try<v1::AbortHangingTransactionsResponse>(
      "Transactions/AbortHangingTransactions", abort);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("abort the transaction at the source"));

  using kafka::WriteTxnMarkersApi;
  const kafka::WriteTxnMarkersRequest markers{{{1, 0, false, {{kOrders, {0}}}}}};
  const auto written = west_.Run(west_.agent().Ask<WriteTxnMarkersApi>(
      {kafka::coordinated::Addressee::kLeader, kOrders}, markers, 1,
      [](const kafka::WriteTxnMarkersResponse& response) {
        return response.markers.at(0).topics.at(0).partitions.at(0).error_code;
      }));
  EXPECT_EQ(written.code, ErrorCode::kPolicyViolation);

  ASSERT_TRUE(east_.Run(open.Commit()));
  RunFor(seconds(1));
  AwaitCopy();
  EXPECT_THAT(ValuesOf(west_.Read(kOrders)), ElementsAre("o0"));
}

TEST_F(Guards, CompactionAndTieringPassOverTheEndOfACopy) {
  east_.Write(kOrders, {"kept", "replaced"});
  auto open = east_.Begin("open", kOrders, {"aborted"});
  StartMirror();
  FailOver(west_);
  AwaitWritable(west_);
  west_.Configure("cluster", {{"weir.remote.loss.window.ms", "2000"}});
  west_.Configure("topics/orders", {{"cleanup.policy", "compact"},
                                    {"min.cleanable.dirty.ratio", "0.01"},
                                    {"internal.segment.bytes", "500"},
                                    {"remote.storage.enable", "true"},
                                    {"local.retention.bytes", "1"}});
  west_.Write(kOrders, {"replaced"});
  west_.Write(kOrders, Numbered("later", 20));
  // Offsets 3 and 4 are the abort marker and the producer reset.
  ASSERT_TRUE(Eventually([&] { return !west_.Read(kOrders).contains(1); }, seconds(300)));
  const ValuesByOffset read = west_.Read(kOrders);
  EXPECT_EQ(read.size(), 22);
  EXPECT_EQ(read.at(0), "kept");
  EXPECT_EQ(read.at(5), "replaced");
  const PartitionId id{west_.image().TopicNamed(kOrders)->id, PartitionIndex(0)};
  EXPECT_GT(west_.image().remote_logs.Find(id)->end, Offset(5));
}

}  // namespace
}  // namespace weir::mirroring
