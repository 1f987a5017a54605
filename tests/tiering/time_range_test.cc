// SPDX-License-Identifier: Apache-2.0
// Searches, consumers, seeks and trims by time, compared with a plain filter over a random history.
#include <algorithm>
#include <chrono>
#include <optional>
#include <random>
#include <string>
#include <tuple>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "common/records/marker.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/records.pb.h"
#include "tests/tiering/tiering_fixture.h"

namespace weir::tier {
namespace {

// The parameters are a seed, and whether most records are only in the bucket.
class TimeRange : public TieringTest, public testing::WithParamInterface<std::tuple<int, bool>> {
 protected:
  using Offsets = std::vector<int64_t>;
  using SearchRequest = admin::v1::SearchRecordsRequest;
  static constexpr char kTopic[] = "events";
  static constexpr char kResource[] = "topics/events";
  static constexpr int64_t kSpanMs = 200'000;

  enum class Fate { kCommitted, kAborted, kOpen };
  struct Written {
    int64_t offset = 0;
    int64_t timestamp_ms = 0;
    Fate fate = Fate::kCommitted;
  };
  struct Query {
    int64_t from_ms = 0;
    int64_t until_ms = 0;
    bool is_committed = false;
  };

  void SetUp() override {
    ASSERT_NO_FATAL_FAILURE(TieringTest::SetUp());
    CreateTopic(kTopic, {{"remote.storage.enable", is_tiered() ? "true" : "false"},
                         {"local.retention.bytes", is_tiered() ? "8192" : "-2"},
                         {"index.interval.bytes", "512"}});
    ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
    began_ms_ = Now().ms - 10 * kSpanMs;
  }

  bool is_tiered() const { return std::get<1>(GetParam()); }
  WallTime Now() { return cluster_.client_process().host().clock.WallNow(); }
  int64_t Below(int64_t limit) {
    return static_cast<int64_t>(random_() % static_cast<uint64_t>(limit));
  }
  int64_t End() { return LeaderOf(kTopic).log()->end().value(); }

  // Its records are up to two seconds later than `time_ms`, in any order.
  void WriteBatch(int64_t time_ms, Fate fate, std::optional<ProducerId> producer = std::nullopt) {
    records::BatchBuilder builder;
    if (producer) {
      builder.SetAttributes(records::kTransactionalBit);
      builder.SetProducer(*producer, ProducerEpoch(0), 0);
    }
    for (int64_t left = 1 + Below(4); left > 0; --left) {
      written_.push_back({End() + builder.count(), began_ms_ + time_ms + Below(2000), fate});
      builder.Add({written_.back().timestamp_ms}, "key", std::string(300, 'v'));
    }
    const Bytes batch = builder.Build();
    const auto compression = Below(4) == 0 ? codec::Compression::kLz4 : codec::Compression::kNone;
    AppendAtLeader(kTopic, records::Repacked(*records::ParseHeader(batch.view()),
                                             batch.view().substr(records::kHeaderBytes),
                                             compression, codec::kUsualLevel));
  }

  // Its marker is later than every record.
  void WriteTransaction(int64_t time_ms, Fate fate) {
    const records::ProducerLife producer{ProducerId(1000 + End()), ProducerEpoch(0)};
    WriteBatch(time_ms, fate, producer.id);
    if (fate == Fate::kOpen) return;
    const records::Marker marker{.producer = producer, .commits = fate == Fate::kCommitted};
    AppendAtLeader(kTopic, records::BatchOf(marker, Now()));
  }

  // Three clocks differ by 30 seconds, and a few records have any time at all.
  void WriteHistory() {
    for (int64_t time_ms = 0; time_ms < kSpanMs; time_ms += kSpanMs / 80) {
      const int64_t skewed_ms = Below(20) == 0 ? Below(kSpanMs) : time_ms + (Below(3) - 1) * 30'000;
      if (Below(8) == 0) {
        WriteTransaction(skewed_ms, Below(2) == 0 ? Fate::kAborted : Fate::kCommitted);
      } else {
        WriteBatch(skewed_ms, Fate::kCommitted);
      }
    }
  }

  void AwaitOffloaded() {
    if (!is_tiered()) return;
    ASSERT_TRUE(Await([&] { return LeaderOf(kTopic).log()->start().value() > End() / 2; },
                      std::chrono::minutes(10)));
  }

  Offsets Filter(const Query& query) const {
    Offsets offsets;
    for (const Written& each : written_) {
      if (query.is_committed && each.fate == Fate::kOpen) break;
      if (query.is_committed && each.fate == Fate::kAborted) continue;
      if (each.timestamp_ms >= query.from_ms && each.timestamp_ms < query.until_ms) {
        offsets.push_back(each.offset);
      }
    }
    return offsets;
  }

  Offsets Search(const Query& query) {
    auto request = Named<SearchRequest>(kResource);
    request.set_start(SearchRequest::START_TIMESTAMP);
    request.set_timestamp_ms(query.from_ms);
    request.set_until_timestamp_ms(query.until_ms);
    request.set_read_uncommitted(!query.is_committed);
    request.set_page_size(static_cast<int32_t>(5 + Below(50)));
    request.set_max_scan_bytes(Below(2) == 0 ? 0 : 1);
    Offsets offsets;
    for (int pages = 0; pages < 1000; ++pages) {
      const auto page = Call<admin::v1::SearchRecordsResponse>(cluster_.admin(),
                                                               "Records/SearchRecords", request);
      for (const auto& record : page.records()) offsets.push_back(record.offset());
      scanned_records_ += page.scanned_records();
      scanned_bytes_ += page.scanned_bytes();
      if (page.reached_end()) return offsets;
      request.set_page_token(page.next_page_token());
    }
    ADD_FAILURE() << "the search does not end";
    return offsets;
  }

  Offsets ConsumeRange(const Query& query) {
    Offsets offsets;
    bool has_ended = false;
    const auto collect = [&](PartitionIndex, const std::vector<client::ReadRecord>& records) {
      for (const auto& each : records) offsets.push_back(each.offset.value());
    };
    const auto end = [&](const Answer<void>& how) {
      EXPECT_TRUE(how) << how.error().message;
      has_ended = true;
    };
    client::ConsumerConfig config;
    config.topic = kTopic;
    config.until_end = true;
    config.from_time = WallTime{query.from_ms};
    config.until_time = WallTime{query.until_ms};
    config.read_committed = query.is_committed;
    client::Consumer consumer(cluster_.client_process().host(), cluster_.routing(), config,
                              {.records = collect, .end = end});
    consumer.Start();
    EXPECT_TRUE(Await([&] { return has_ended; }, std::chrono::seconds(10)));
    return offsets;
  }

  int64_t FirstAt(int64_t time_ms) {
    const auto first = std::ranges::find_if(written_, [&](const Written& each) {
      return each.fate != Fate::kAborted && each.timestamp_ms >= time_ms;
    });
    return first == written_.end() ? End() : first->offset;
  }

  int64_t SeekTo(int64_t time_ms) {
    auto request = Named<admin::v1::SeekGroupRequest>("groups/readers");
    request.add_topics(kTopic);
    request.set_timestamp_ms(time_ms);
    request.set_validate_only(true);
    const auto sought =
        Call<admin::v1::SeekGroupResponse>(cluster_.admin(), "Groups/SeekGroup", request);
    return sought.moves().empty() ? -1 : sought.moves(0).after();
  }

  int64_t TrimTo(int64_t time_ms) {
    auto request = Named<admin::v1::TrimRecordsRequest>(kResource);
    request.set_timestamp_ms(time_ms);
    request.set_validate_only(true);
    const auto trimmed =
        Call<admin::v1::TrimRecordsResponse>(cluster_.admin(), "Records/TrimRecords", request);
    return trimmed.partitions().empty() ? -1 : trimmed.partitions(0).new_log_start_offset();
  }

  // Half of the times are those of records, which tests both borders of a range.
  int64_t AnyTime() {
    if (Below(2) == 0) return began_ms_ + Below(2 * kSpanMs) - kSpanMs / 2;
    return written_[static_cast<size_t>(Below(std::ssize(written_)))].timestamp_ms;
  }

  void CheckRandomRanges() {
    for (int round = 0; round < 12; ++round) {
      const auto [from_ms, until_ms] = std::minmax({AnyTime(), AnyTime()});
      const Query query{from_ms, until_ms, Below(2) == 0};
      SCOPED_TRACE(testing::Message() << from_ms << " to " << until_ms);
      EXPECT_EQ(Search(query), Filter(query));
      EXPECT_EQ(ConsumeRange(query), Filter(query));
      EXPECT_EQ(SeekTo(from_ms), FirstAt(from_ms));
      EXPECT_EQ(TrimTo(until_ms), FirstAt(until_ms));
    }
  }

  std::mt19937_64 random_{static_cast<uint64_t>(std::get<0>(GetParam()))};
  int64_t began_ms_ = 0;
  std::vector<Written> written_;
  int64_t scanned_records_ = 0;
  int64_t scanned_bytes_ = 0;
};

TEST_P(TimeRange, HasTheRecordsThatAPlainFilterFinds) {
  WriteHistory();
  ASSERT_NO_FATAL_FAILURE(AwaitOffloaded());
  CheckRandomRanges();

  const int64_t start = 1 + Below(End() / 3);
  DeleteRecords(kTopic, start);
  std::erase_if(written_, [&](const Written& each) { return each.offset < start; });
  FailOver(kTopic);
  ASSERT_TRUE(cluster_.RunUntilHealthy(kPatience));
  WriteTransaction(kSpanMs + 40'000, Fate::kOpen);
  WriteBatch(kSpanMs / 2, Fate::kCommitted);
  CheckRandomRanges();
}

class TimeIndexUse : public TimeRange {};

TEST_P(TimeIndexUse, SkipsOldRecordsBeforeBetweenAndAfterTheMatches) {
  for (int batch = 0; batch < 300; ++batch) {
    WriteBatch(batch % 150 == 50 ? kSpanMs : 0, Fate::kCommitted);
  }
  const uint64_t stored =
      LeaderOf(kTopic).log()->bytes() + static_cast<uint64_t>(RemoteLogOf(kTopic).bytes);
  ASSERT_NO_FATAL_FAILURE(AwaitOffloaded());
  const Query query{began_ms_ + kSpanMs, began_ms_ + 2 * kSpanMs, true};
  EXPECT_EQ(Search(query), Filter(query));
  EXPECT_EQ(scanned_records_, std::ssize(Filter(query)));
  EXPECT_LT(scanned_bytes_, static_cast<int64_t>(stored / 2));
  EXPECT_EQ(ConsumeRange(query), Filter(query));
}

INSTANTIATE_TEST_SUITE_P(Seeds, TimeRange, testing::Combine(testing::Range(1, 7), testing::Bool()));
INSTANTIATE_TEST_SUITE_P(Tiers, TimeIndexUse,
                         testing::Combine(testing::Values(1), testing::Bool()));

}  // namespace
}  // namespace weir::tier
