// SPDX-License-Identifier: Apache-2.0
// The admin API of mirrors: defining one, checking a source, verifying a copy, and the guards of a
// failback.
#include <chrono>
#include <optional>
#include <string>

#include "proto/admin/tiering.pb.h"
#include "storage/kafka/schema/describe_log_dirs.h"
#include "storage/kafka/schema/offset_for_leader_epoch.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class MirrorApi : public MirrorTest {
 protected:
  template <class Response, class Request>
  std::string ErrorOf(const std::string& method, const Request& request) {
    const auto outcome = west_.Try<Response>("Mirrors/" + method, request);
    return outcome ? "none" : outcome.error().reason + ": " + outcome.error().message;
  }
  std::string ErrorOfCreating(const v1::MirrorSpec& spec) {
    auto request = Named<v1::CreateMirrorRequest>(kMirror);
    *request.mutable_spec() = spec;
    return ErrorOf<v1::CreateMirrorResponse>("CreateMirror", request);
  }
  std::string ErrorOfUpdating(const v1::MirrorSpec& spec) {
    auto request = Named<v1::UpdateMirrorRequest>(kMirror);
    *request.mutable_spec() = spec;
    return ErrorOf<v1::UpdateMirrorResponse>("UpdateMirror", request);
  }
  v1::CheckMirrorResponse CheckEast() {
    v1::CheckMirrorRequest request;
    *request.mutable_spec() = SpecOf(east_);
    return west_.Call<v1::CheckMirrorResponse>("Mirrors/CheckMirror", request);
  }
  // The sum of all pages.
  v1::VerifyMirrorResponse Verify() {
    auto request = Named<v1::VerifyMirrorRequest>(kMirror);
    v1::VerifyMirrorResponse sum;
    pages_ = 0;
    do {
      const auto page = west_.Call<v1::VerifyMirrorResponse>("Mirrors/VerifyMirror", request);
      sum.set_partition_count(sum.partition_count() + page.partition_count());
      sum.set_batch_count(sum.batch_count() + page.batch_count());
      sum.set_uncompared_offsets(sum.uncompared_offsets() + page.uncompared_offsets());
      sum.mutable_differences()->MergeFrom(page.differences());
      request.set_page_token(page.next_page_token());
    } while (++pages_ < 100 && !request.page_token().empty());
    return sum;
  }
  void Pause() {
    west_.Call<v1::PauseMirrorResponse>("Mirrors/PauseMirror",
                                        Named<v1::PauseMirrorRequest>(kMirror));
  }

  int pages_ = 0;
};

TEST_F(MirrorApi, LogsInBeforeItStoresASource) {
  EXPECT_THAT(ErrorOfCreating(SpecOf(west_)), HasSubstr("this cluster's own"));
  east_.proxy().Cut();
  EXPECT_THAT(ErrorOfCreating(SpecOf(east_)), HasSubstr("OPERATION_NOT_ATTEMPTED"));
  east_.proxy().Reset();
  StartMirror();
  EXPECT_EQ(Describe(west_).mirror().source_cluster_id(), east_.image().cluster_id.ToString());
  EXPECT_THAT(ErrorOfCreating(SpecOf(east_)), HasSubstr("DUPLICATE_RESOURCE"));
  EXPECT_THAT(ErrorOfUpdating(SpecOf(west_)), HasSubstr("INCONSISTENT_CLUSTER_ID"));

  east_.proxy().Cut();
  v1::MirrorSpec throttled = SpecOf(east_);
  throttled.set_bytes_per_second(2048);
  EXPECT_EQ(ErrorOfUpdating(throttled), "none");
  auto list = v1::ListMirrorsRequest();
  list.set_filter("spec.bytes_per_second = 2048");
  EXPECT_EQ(west_.Call<v1::ListMirrorsResponse>("Mirrors/ListMirrors", list).mirrors_size(), 1);
  auto failover = Named<v1::FailOverMirrorRequest>(kMirror);
  failover.add_topics("order");
  EXPECT_THAT(ErrorOf<v1::FailOverMirrorResponse>("FailOverMirror", failover),
              HasSubstr("did you mean orders?"));
}

TEST_F(MirrorApi, TriesASchemaRegistryBeforeItStoresItsUrl) {
  const auto serve = [&](const std::string& url, int status, const std::string& body) {
    world_.http().Serve(url, [status, body](const host::OutboundRequest&, auto respond) {
      respond(host::OutboundResponse{status, body});
    });
  };
  const auto with_registry = [&](const std::string& url) {
    v1::MirrorSpec spec = SpecOf(east_);
    spec.mutable_source()->set_schema_registry_url(url);
    return spec;
  };
  serve("http://registry", 200, "[]");
  serve("http://website", 200, "<html>");
  serve("http://secured", 401, "");
  EXPECT_THAT(ErrorOfCreating(with_registry("http://absent")),
              HasSubstr("INVALID_CONFIG: schema_registry_url: cannot read"));
  EXPECT_THAT(ErrorOfCreating(with_registry("http://website")), HasSubstr("not list subjects"));
  EXPECT_TRUE(west_.image().mirrors.empty());
  ASSERT_EQ(ErrorOfCreating(with_registry("http://registry")), "none");
  EXPECT_THAT(ErrorOfUpdating(with_registry("http://secured")), HasSubstr("the right password"));

  world_.http().Stop("http://registry");
  east_.proxy().Cut();
  v1::MirrorSpec throttled = with_registry("http://registry");
  throttled.set_bytes_per_second(2048);
  EXPECT_EQ(ErrorOfUpdating(throttled), "none");
  EXPECT_EQ(ErrorOfUpdating(SpecOf(east_)), "none");
}

TEST_F(MirrorApi, ChecksASourceAndChangesNothing) {
  east_.Write(kOrders, Values(12, std::string(100'000, 'v')));
  east_.CreateTopic("both", 2);
  west_.CreateTopic("both");
  east_.Commit("billing", kOrders, {.offset = 1});
  const v1::CheckMirrorResponse report = CheckEast();
  EXPECT_EQ(report.broker_count(), 3);
  EXPECT_EQ(report.partition_count(), 3);
  EXPECT_EQ(report.offset_count(), 12);
  EXPECT_EQ(report.group_count(), 1);
  EXPECT_NEAR(static_cast<double>(report.bytes()), 2'400'000, 100'000);
  EXPECT_EQ(report.needed_bytes(), 3 * report.bytes());
  EXPECT_GT(report.free_bytes(), report.needed_bytes());
  EXPECT_GT(report.expected_seconds(), 0);
  ASSERT_GE(report.findings_size(), 2) << report.DebugString();
  EXPECT_THAT(report.findings(0).message(), HasSubstr("exist here, and would not be copied: both"));
  EXPECT_FALSE(report.findings(1).is_blocking()) << report.DebugString();
  EXPECT_FALSE(west_.Has(kOrders));

  east_.proxy().Rewrite<kafka::DescribeLogDirsApi>(
      [](const auto&, auto& response) { response.results.clear(); });
  EXPECT_NEAR(static_cast<double>(CheckEast().bytes()), 2'400'000, 100'000);
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) {
    if (!partition.records || SizeOf(*partition.records) == 0) return;
    std::string old = Join(*partition.records).ToString();
    old[16] = 1;
    partition.records = Pieces{Bytes::FromString(old)};
  });
  EXPECT_THAT(CheckEast().findings(0).message(), HasSubstr("before Kafka 0.11: orders"));
}

TEST_F(MirrorApi, VerifiesInPagesUpToThePromotion) {
  east_.CreateTopic("empty", 2);
  east_.Write(kOrders, Values(10, std::string(200'000, 'v')));
  StartMirror();
  Pause();
  east_.Trim(kOrders, 1);
  east_.Write(kOrders, {"lag"});
  east_.proxy().Delay(std::chrono::seconds(1));
  v1::VerifyMirrorResponse verified = Verify();
  EXPECT_GT(pages_, 1);
  EXPECT_THAT(verified.differences(), IsEmpty());
  EXPECT_EQ(verified.partition_count(), 3);
  EXPECT_EQ(verified.batch_count(), 9);
  EXPECT_EQ(verified.uncompared_offsets(), 2);

  east_.proxy().Reset();
  FailOver(west_);
  AwaitWritable(west_);
  west_.Write(kOrders, {"west"});
  verified = Verify();
  EXPECT_THAT(verified.differences(), IsEmpty());
  EXPECT_EQ(verified.batch_count(), 9);
}

TEST_F(MirrorApi, VerifyNamesTheFirstDifference) {
  east_.Write(kOrders, Numbered("a", 3));
  StartMirror();
  Pause();
  RewriteFetched(east_.proxy(), [](FetchedPartition& partition) {
    if (!partition.records || SizeOf(*partition.records) == 0) return;
    std::string changed = Join(*partition.records).ToString();
    changed[changed.size() - 2] ^= 1;
    partition.records = Pieces{Bytes::FromString(changed)};
  });
  const v1::VerifyMirrorResponse verified = Verify();
  ASSERT_EQ(verified.differences_size(), 1);
  EXPECT_EQ(verified.differences(0).offset(), 2);
  east_.proxy().Reset();
  east_.DeleteTopic(kOrders);
  east_.CreateTopic(kOrders);
  EXPECT_THAT(Verify().DebugString(), HasSubstr("created again"));
}

TEST_F(MirrorApi, VerifiesRecordsThatAreOnlyInTheBucket) {
  east_.Configure("topics/orders", {{"internal.segment.bytes", "1000"}});
  StartMirror();
  west_.Configure("topics/orders",
                  {{"remote.storage.enable", "true"}, {"local.retention.bytes", "1"}});
  for (int i = 0; i < 4; ++i) {
    east_.Write(kOrders, Values(5, std::string(300, 'v')));
    AwaitCopy();
  }
  ASSERT_TRUE(Eventually([&] {
    const auto tiering = west_.Call<v1::TopicTiering>(
        "Tiering/GetTopicTiering", Named<v1::GetTopicTieringRequest>("topics/orders"));
    return !tiering.partitions().empty() && tiering.partitions(0).local_start_offset() > 0;
  }));
  const v1::VerifyMirrorResponse verified = Verify();
  EXPECT_THAT(verified.differences(), IsEmpty());
  EXPECT_EQ(verified.batch_count(), 20);

  east_.DeleteTopic(kOrders);
  east_.CreateTopic(kOrders);
  const auto preview = FailBack(west_, 100, /*validate_only=*/true);
  ASSERT_FALSE(preview);
  EXPECT_THAT(preview.error().message, HasSubstr("in the bucket"));
}

TEST_F(MirrorApi, AFailbackRemovesNoWriteThatCameAfterItsFirstPlan) {
  east_.Write(kOrders, {"east"});
  west_.CreateTopic(kOrders);
  west_.Write(kOrders, {"west"});
  CreateMirror(west_, SpecOf(east_));
  // The plan has read the west's log end when it asks the east for an epoch.
  bool is_planning = false;
  east_.proxy().Rewrite<kafka::OffsetForLeaderEpochApi>(
      [&](const auto&, auto&) { is_planning = true; });
  east_.proxy().Delay(std::chrono::milliseconds(300));
  auto request = Named<v1::FailBackMirrorRequest>(kMirror);
  request.set_max_removed_offsets(1);
  std::optional<client::Outcome<v1::FailBackMirrorResponse>> outcome;
  client::Admin other(west_.agent().host(), west_.cluster().routing(), {kPatience, kPatience / 2});
  other.Call<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request,
                                         [&](auto got) { outcome = std::move(got); });
  ASSERT_TRUE(Eventually([&] { return is_planning; }));
  west_.Write(kOrders, {"late"});
  ASSERT_TRUE(Eventually([&] { return outcome.has_value(); }));
  ASSERT_FALSE(*outcome);
  EXPECT_THAT(outcome->error().message, HasSubstr("would remove 2 offsets"));
  EXPECT_THAT(outcome->error().message, HasSubstr("HELD"));
  EXPECT_EQ(Describe(west_).topics(0).state(), v1::MirrorTopic::STATE_HELD);
  EXPECT_EQ(west_.Read(kOrders).size(), 2U);

  east_.proxy().Reset();
  ASSERT_TRUE(FailBack(west_, 2));
  ExpectExactCopy();
  EXPECT_THAT(FailBack(west_, 0).value().topics(), IsEmpty());
}

}  // namespace
}  // namespace weir::mirroring
