// SPDX-License-Identifier: Apache-2.0
// weir.admin.v1.Records on a simulated cluster whose nodes have several threads. What it does with
// ACLs, quotas and the audit log is in tests/edges/security.
#include <glog/logging.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/edge/methods.h"
#include "common/records/contents.h"
#include "common/records/key_partition.h"
#include "common/records/marker.h"
#include "proto/admin/records.pb.h"
#include "storage/kafka/schema/every_api.h"
#include "tests/kafka/kafka_fixture.h"

namespace weir::kafka {
namespace {

namespace v1 = admin::v1;
using std::chrono::seconds;
using Values = std::vector<std::string>;
using Page = v1::SearchRecordsResponse;
template <class Response>
using Pending = std::shared_ptr<std::optional<Answer<Response>>>;

Values ValuesOf(const Page& page) {
  Values values;
  for (const v1::Record& record : page.records()) values.push_back(record.value());
  return values;
}

class RecordsApi : public KafkaTest {
 protected:
  RecordsApi() : KafkaTest({.disks = 2, .threads = 3}) {}

  // `text` is the request in Protobuf's text format, without the topic's name.
  template <class Request, class Response>
  Pending<Response> Start(const std::string& method, const std::string& text) {
    Request request;
    CHECK(google::protobuf::TextFormat::ParseFromString(text, &request)) << text;
    request.set_name("topics/" + topic_);
    auto pending = std::make_shared<std::optional<Answer<Response>>>();
    cluster_.client_process().host().network.Call(
        node_ + ":9292", "/weir.admin.v1.Records/" + method, edge::Encode(request), seconds(60),
        [pending](const host::CallStatus& status, const Bytes& bytes) {
          Response response;
          CHECK(edge::Decode(bytes, &response));
          *pending =
              status.ok() ? Answer<Response>(response) : std::unexpected(edge::ToRefusal(status));
        });
    return pending;
  }
  template <class Response>
  Answer<Response> Finish(const Pending<Response>& pending) {
    CHECK(cluster_.world().RunUntil([&] { return pending->has_value(); }, seconds(70)));
    return **pending;
  }
  template <class Response>
  static Response Ok(const Answer<Response>& answer) {
    EXPECT_TRUE(answer) << answer.error();
    return answer.value_or(Response());
  }
  template <class Response>
  static std::string_view ReasonOf(const Answer<Response>& answer) {
    return answer ? "none" : weir::NameOf(answer.error().code);
  }

  Pending<Page> StartSearch(const std::string& text) {
    return Start<v1::SearchRecordsRequest, Page>("SearchRecords", text);
  }
  Page Search(const std::string& text) { return Ok(Finish(StartSearch(text))); }
  Answer<v1::ProduceRecordResponse> Produce(const std::string& text) {
    return Finish(
        Start<v1::ProduceRecordRequest, v1::ProduceRecordResponse>("ProduceRecord", text));
  }
  Answer<v1::TrimRecordsResponse> Trim(const std::string& text) {
    return Finish(Start<v1::TrimRecordsRequest, v1::TrimRecordsResponse>("TrimRecords", text));
  }
  Answer<v1::ListOffsetsResponse> Offsets(const std::string& text) {
    return Finish(Start<v1::ListOffsetsRequest, v1::ListOffsetsResponse>("ListOffsets", text));
  }
  Answer<v1::DownloadRecordResponse> Download(const std::string& text) {
    return Finish(
        Start<v1::DownloadRecordRequest, v1::DownloadRecordResponse>("DownloadRecord", text));
  }

  // Follows the page tokens to the end.
  Values SearchAll(const std::string& text) {
    Values all;
    Page page;
    for (int pages = 0; pages < 1000 && !page.reached_end(); ++pages) {
      page = Search(text + " page_token: '" + page.next_page_token() + "'");
      std::ranges::copy(ValuesOf(page), std::back_inserter(all));
    }
    EXPECT_TRUE(page.reached_end());
    return all;
  }

  // "v0", "v1" and so on, to the four partitions in turn and at different times.
  Values Fill(int count) {
    Values values;
    for (int i = 0; i < count; ++i) {
      values.push_back("v" + std::to_string(i));
      Ok(Produce("partition: " + std::to_string(i % 4) + " value: '" + values.back() + "'"));
      cluster_.world().RunFor(seconds(1));
    }
    return values;
  }

  // To partition 0, with Kafka's protocol. Version 12 adds the partition to the transaction.
  void Append(const Bytes& batch, std::optional<std::string_view> transactional_id = {}) {
    const ProduceRequest request{
        transactional_id, -1, 10'000, {{topic_, {}, {{0, Pieces{batch}}}}}};
    const auto answer = Ask<ProduceApi>(LeaderOf(topic_, 0), request, 12);
    EXPECT_EQ(answer.response.responses.at(0).partition_responses.at(0).error_code, 0);
  }
  WallTime Now() { return cluster_.client_process().host().clock.WallNow(); }

  std::string node_ = "node-1";
  std::string topic_ = "orders";
};

TEST_F(RecordsApi, PagesThroughAllPartitionsInEitherDirectionAtAnyNode) {
  Values values = Fill(22);
  const Values reversed(values.rbegin(), values.rend());
  for (const std::string& node : cluster_.node_names()) {
    node_ = node;
    EXPECT_EQ(SearchAll("start: START_OLDEST page_size: 5"), values);
    EXPECT_EQ(SearchAll("page_size: 3"), reversed);
  }
  EXPECT_EQ(Search("").next_page_token(), "");
  EXPECT_EQ(SearchAll("start: START_OFFSET offset: 4 partitions: [3, 1, 1]"),
            (Values{"v17", "v19", "v21"}));
  const int64_t time = Search("page_size: 2").records(1).timestamp_ms();
  EXPECT_EQ(SearchAll("start: START_TIMESTAMP timestamp_ms: " + std::to_string(time)),
            (Values{"v20", "v21"}));
  EXPECT_EQ(SearchAll("start: START_OFFSET offset: 9223372036854775807"), Values());
}

TEST_F(RecordsApi, IgnoresRecordsThatArriveAfterTheFirstPageIfAskedTo) {
  const Values values = Fill(6);
  const std::string search = "start: START_OLDEST ignore_new_records: true ";
  const Page first = Search(search + "page_size: 2");
  Fill(6);
  const Page rest = Search(search + "page_token: '" + first.next_page_token() + "'");
  EXPECT_EQ(ValuesOf(rest), Values(values.begin() + 2, values.end()));
  EXPECT_TRUE(rest.reached_end());
}

TEST_F(RecordsApi, RejectsATimeRangeThatEndsBeforeItBegins) {
  for (const char* range :
       {"until_timestamp_ms: -1", "start: START_TIMESTAMP timestamp_ms: 5 until_timestamp_ms: 4"}) {
    EXPECT_EQ(ReasonOf(Finish(StartSearch(range))), "INVALID_REQUEST") << range;
  }
}

TEST_F(RecordsApi, SaysWhenTheBudgetRanOutAndContinuesFromThere) {
  for (const codec::Compression compression : codec::kCompressions) {
    records::BatchBuilder builder;
    builder.Add(Now(), "key", std::string(40'000, 'x'));
    builder.Add(Now(), "key", "needle " + std::string(codec::NameOf(compression)));
    const Bytes plain = builder.Build();
    Append(records::Repacked(*records::ParseHeader(plain.view()),
                             plain.view().substr(records::kHeaderBytes), compression,
                             codec::kUsualLevel));
  }
  const std::string search = "conditions { operand: 'needle' } max_scan_bytes: 1000 partitions: 0";
  const Page first = Search(search);
  EXPECT_TRUE(first.budget_exhausted());
  EXPECT_FALSE(first.reached_end());
  EXPECT_EQ(first.scanned_records(), 2);
  EXPECT_GE(first.scanned_bytes(), 40'000);
  EXPECT_EQ(SearchAll(search),
            (Values{"needle zstd", "needle lz4", "needle snappy", "needle gzip", "needle none"}));
  EXPECT_EQ(Ok(Download("offset: 8")).data(), std::string(40'000, 'x'));
  EXPECT_EQ(Ok(Download("offset: 8 key: true")).data(), "key");
}

TEST_F(RecordsApi, TailsFromTheFirstPageWithoutAGap) {
  Fill(4);
  const std::string tail = "start: START_TAIL wait_ms: 5000 page_token: '";
  const Page first = Search("");
  Ok(Produce("value: 'meanwhile'"));
  const Page second = Search(tail + first.tail_page_token() + "'");
  EXPECT_EQ(ValuesOf(second), Values{"meanwhile"});
  const auto waiting = StartSearch(tail + second.next_page_token() + "'");
  cluster_.world().RunFor(seconds(2));
  EXPECT_FALSE(waiting->has_value());
  Ok(Produce("value: 'later'"));
  cluster_.world().RunFor(seconds(1));
  EXPECT_TRUE(waiting->has_value());
  EXPECT_EQ(ValuesOf(Ok(Finish(waiting))), Values{"later"});
  EXPECT_EQ(ValuesOf(Search(tail + "'")), Values());
}

TEST_F(RecordsApi, BoundsConcurrentSearchesAndServesProducersMeanwhile) {
  std::vector<Pending<Page>> tails;
  for (int i = 0; i < 80; ++i) {
    tails.push_back(StartSearch("start: START_TAIL wait_ms: 2000 conditions { operand: 'no' }"));
  }
  cluster_.world().RunFor(seconds(1));
  Ok(Produce("value: 'served'"));
  const auto rejected = std::ranges::count_if(tails, [&](const auto& tail) {
    return ReasonOf(Finish(tail)) == "THROTTLING_QUOTA_EXCEEDED";
  });
  EXPECT_GE(rejected, 80 - 64);
  EXPECT_LT(rejected, 80);
  EXPECT_EQ(ValuesOf(Search("")), Values{"served"});
}

TEST_F(RecordsApi, LeavesOutOpenAndAbortedTransactionsAndTheirMarkers) {
  Ask<FindCoordinatorApi>(node_, {"t", 1}, 3);
  cluster_.world().RunFor(seconds(3));
  const std::string coordinator =
      "node-" + std::to_string(Ask<FindCoordinatorApi>(node_, {"t", 1}, 3).response.node_id);
  auto transact = [&](const std::string& value, std::optional<bool> commits) {
    const auto producer = Ask<InitProducerIdApi>(coordinator, {"t", 60'000}).response;
    records::BatchBuilder batch;
    batch.SetAttributes(records::kTransactionalBit);
    batch.SetProducer(ProducerId(producer.producer_id), ProducerEpoch(producer.producer_epoch), 0);
    batch.Add(Now(), "key", value);
    Append(batch.Build(), "t");
    if (!commits) return;
    Ask<EndTxnApi>(coordinator, {"t", producer.producer_id, producer.producer_epoch, *commits}, 5);
    cluster_.world().RunFor(seconds(1));
  };
  transact("committed", true);
  transact("aborted", false);
  Append(BatchOf({"plain"}));
  transact("open", std::nullopt);
  EXPECT_EQ(SearchAll("start: START_OLDEST page_size: 1"), (Values{"committed", "plain"}));
  EXPECT_EQ(SearchAll("page_size: 1"), (Values{"plain", "committed"}));
  EXPECT_EQ(SearchAll("read_uncommitted: true"), (Values{"open", "plain", "aborted", "committed"}));
  EXPECT_EQ(Ok(Offsets("partitions: 0")).ShortDebugString(),
            "partitions { high_watermark: 6 last_stable_offset: 5 }");
  EXPECT_EQ(ReasonOf(Download("offset: 1")), "RESOURCE_NOT_FOUND");
}

TEST_F(RecordsApi, ReadsAcrossTheGapsOfACompactedTopic) {
  topic_ = "states";
  ASSERT_TRUE(cluster_.CreateTopic(topic_, 1, 3,
                                   {{"cleanup.policy", "compact"},
                                    {"min.cleanable.dirty.ratio", "0.1"},
                                    {"internal.segment.bytes", "4096"}}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
  Ok(Produce("key: 'once' value: 'first'"));
  for (int i = 0; i < 200; ++i) Append(BatchOf({std::to_string(i)}));
  cluster_.world().RunFor(seconds(60));
  Values oldest_first = SearchAll("start: START_OLDEST page_size: 7");
  ASSERT_LT(oldest_first.size(), 100U);
  EXPECT_EQ(oldest_first.front(), "first");
  EXPECT_EQ(oldest_first.back(), "199");
  std::ranges::reverse(oldest_first);
  EXPECT_EQ(SearchAll("page_size: 7"), oldest_first);
  EXPECT_EQ(ReasonOf(Download("offset: 5")), "RESOURCE_NOT_FOUND");
  EXPECT_EQ(ReasonOf(Produce("value: 'no key'")), "INVALID_RECORD");
  EXPECT_EQ(ReasonOf(Trim("end: true validate_only: true")), "POLICY_VIOLATION");
}

TEST_F(RecordsApi, NamesThePartitionsOfALeaderThatIsDownAndReadsThemLater) {
  topic_ = "single";
  ASSERT_TRUE(cluster_.CreateTopic(topic_, 4, 1, {}));
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(10)));
  const Values values = Fill(4);
  const std::string down = LeaderOf(topic_, 2);
  node_ = down == "node-1" ? "node-2" : "node-1";
  cluster_.Kill(down);
  const Page page = Search("");
  EXPECT_GT(page.records_size(), 0);
  EXPECT_EQ(page.records_size() + page.unavailable_size(), 4);
  EXPECT_EQ(std::ranges::count(page.unavailable(), 2, &v1::PartitionError::partition), 1);
  EXPECT_EQ(Ok(Offsets("")).unavailable_size(), page.unavailable_size());
  EXPECT_FALSE(Produce("partition: 2 value: 'lost'"));
  EXPECT_FALSE(Trim("end: true"));

  cluster_.Restart(down);
  ASSERT_TRUE(cluster_.RunUntilHealthy(seconds(30)));
  cluster_.world().RunFor(seconds(1));
  Values all = ValuesOf(Search("page_token: '" + page.next_page_token() + "'"));
  std::ranges::copy(ValuesOf(page), std::back_inserter(all));
  std::ranges::sort(all);
  EXPECT_EQ(all, values);
  EXPECT_EQ(SearchAll("start: START_OLDEST"), values);
}

TEST_F(RecordsApi, ProducesByKeyAndKeepsNullApartFromEmpty) {
  EXPECT_EQ(Ok(Produce("key: 'a' value: 'dry' validate_only: true")).offset(), -1);
  for (const char* key : {"a", "b", "c", "d"}) {
    EXPECT_EQ(Ok(Produce("validate_only: true key: '" + std::string(key) + "'")).partition(),
              records::PartitionOfKey(key, 4).value());
  }
  EXPECT_EQ(Ok(Produce("partition: 0 key: '' headers { key: 'h' value: '' }")).offset(), 0);
  EXPECT_EQ(Ok(Produce("partition: 0 value: '' headers { key: 'h' }")).offset(), 1);
  Page page = Search("start: START_OLDEST");
  ASSERT_EQ(page.records_size(), 2);
  for (v1::Record& record : *page.mutable_records()) record.clear_timestamp_ms();
  EXPECT_EQ(page.records(0).ShortDebugString(),
            R"(key: "" value_size: -1 headers { key: "h" value: "" } header_count: 1 )"
            R"(compression: "none")");
  EXPECT_EQ(page.records(1).ShortDebugString(),
            R"(offset: 1 key_size: -1 value: "" headers { key: "h" value_size: -1 } )"
            R"(header_count: 1 compression: "none")");
  EXPECT_EQ(ReasonOf(Download("offset: 0")), "RESOURCE_NOT_FOUND");
  EXPECT_EQ(Ok(Download("offset: 1")).data(), "");
}

TEST_F(RecordsApi, TrimsWhatItsPreviewShowed) {
  const Values values = Fill(12);
  const std::string before =
      "timestamp_ms: " + std::to_string(Search("page_size: 6").records(5).timestamp_ms());
  auto preview = Ok(Trim(before + " validate_only: true"));
  preview.mutable_effect()->clear_consent_token();
  EXPECT_EQ(ReasonOf(Trim("offset: 4")), "OFFSET_OUT_OF_RANGE");
  EXPECT_EQ(SearchAll("start: START_OLDEST"), values);
  EXPECT_EQ(Ok(Trim(before)).ShortDebugString(), preview.ShortDebugString());
  EXPECT_EQ(SearchAll("start: START_OLDEST"), Values(values.begin() + 6, values.end()));
  Ok(Trim("offset: 2 partitions: 2"));
  Ok(Trim("end: true partitions: [0, 1]"));
  EXPECT_EQ(SearchAll(""), (Values{"v11", "v10", "v7"}));
  const auto offsets = Ok(Offsets("page_size: 1 page_token: '2'"));
  EXPECT_EQ(offsets.partitions(0).log_start_offset(), 2);
  EXPECT_EQ(offsets.next_page_token(), "3");
}

TEST_F(RecordsApi, RejectsBadRequests) {
  const std::string forwards = Search("start: START_OLDEST").next_page_token();
  for (const std::string& text :
       Values{"page_size: -1", "offset: 5", "start: 77", "page_token: 'nonsense'",
              "page_token: '" + forwards + "'",
              "conditions { comparison: COMPARISON_REGEX operand: '(' }"}) {
    EXPECT_EQ(ReasonOf(Finish(StartSearch(text))), "INVALID_REQUEST") << text;
  }
  for (const char* text : {"", "end: false", "offset: -1", "timestamp_ms: -1"}) {
    EXPECT_EQ(ReasonOf(Trim(text)), "INVALID_REQUEST") << text;
  }
  EXPECT_EQ(ReasonOf(Offsets("page_token: '1x'")), "INVALID_REQUEST");
  EXPECT_EQ(ReasonOf(Download("offset: -1")), "OFFSET_OUT_OF_RANGE");
  EXPECT_EQ(ReasonOf(Produce("partition: 4")), "UNKNOWN_TOPIC_OR_PARTITION");
  EXPECT_EQ(ReasonOf(Produce("value: '" + std::string(2 << 20, 'x') + "'")), "MESSAGE_TOO_LARGE");
  topic_ = "absent";
  EXPECT_EQ(ReasonOf(Offsets("")), "UNKNOWN_TOPIC_OR_PARTITION");
}

}  // namespace
}  // namespace weir::kafka
