// SPDX-License-Identifier: Apache-2.0
// What the codec refuses, what it passes over, and what it borrows.
#include "storage/kafka/wire/codec.h"

#include <gtest/gtest.h>

#include <functional>

#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/delete_topics.h"
#include "storage/kafka/schema/describe_configs.h"
#include "storage/kafka/schema/fetch.h"
#include "storage/kafka/schema/metadata.h"
#include "storage/kafka/schema/produce.h"
#include "storage/kafka/testing/sample.h"
#include "storage/kafka/wire/least_size.h"

namespace weir::kafka {
namespace {

void ForEachVersion(const std::function<void(const Message&, int version)>& visit) {
  for (const Message* message : AllMessages()) {
    for (int version = message->versions.first; version <= message->versions.last; ++version) {
      SCOPED_TRACE(NameOf(*message, version));
      visit(*message, version);
    }
  }
}

template <class M>
std::string WhyNot(std::string text, int version) {
  Bytes bytes = Bytes::FromString(std::move(text));
  auto read = Decode<M>(bytes, version);
  return read ? "it was read" : read.error().message;
}

template <class M>
std::string WhyNotWritten(const M& value, int version) {
  auto written = Encode(value, version);
  return written ? "it was written" : written.error().message;
}

std::string Zeros(size_t count) { return std::string(count, '\0'); }

TEST(Codec, ReadsWhatItWroteWithSeveralElementsInEachArray) {
  ForEachVersion([](const Message& message, int version) {
    auto sample = MakeSample(message, version, {.elements = 2});
    auto written = EncodeAny(message, version, sample.get());
    ASSERT_TRUE(written) << written.error();
    Part part{&message, version, sample.get()};
    EXPECT_EQ(SizeOf({&part, 1}), written->size());
    Bytes bytes = Bytes::FromString(*written);
    auto read = MakeFresh(message);
    ASSERT_TRUE(DecodeInto(message, version, bytes, read.get()));
    EXPECT_EQ(EncodeAny(message, version, read.get()), written);
  });
}

TEST(Codec, ReadsCompactLengthsOfSeveralBytes) {
  std::string name(300, 'n');
  MetadataRequest request;
  request.topics = std::vector(20000, MetadataRequest::Topic{.name = name});
  auto written = Encode(request, 9);
  ASSERT_TRUE(written) << written.error();
  Bytes bytes = Join(*written);
  EXPECT_TRUE(bytes.view().starts_with("\xA1\x9C\x01\xAD\x02nnn"));
  EXPECT_EQ(Decode<MetadataRequest>(bytes, 9), request);
}

TEST(Codec, RefusesEveryMessageThatIsCutShort) {
  ForEachVersion([](const Message& message, int version) {
    auto whole = EncodeAny(message, version, MakeSample(message, version, {}).get());
    ASSERT_TRUE(whole);
    for (size_t size = 0; size < whole->size(); ++size) {
      auto read = MakeFresh(message);
      EXPECT_FALSE(
          DecodeInto(message, version, Bytes::FromString(whole->substr(0, size)), read.get()));
    }
  });
}

TEST(Codec, SaysWhatItCouldNotRead) {
  std::string head = Zeros(4 + 4 + 4 + 4 + 1);
  EXPECT_EQ(WhyNot<FetchRequest>(head, 4),
            "FetchRequest version 4, topics: 4 bytes are wanted, and 0 are left");
  EXPECT_EQ(WhyNot<FetchRequest>(head + "\x7F\xFF\xFF\xFF" + Zeros(9), 4),
            "FetchRequest version 4, topics: 12884901882 bytes are wanted, and 9 are left");
  std::string topic = std::string("\0\0\0\1\0\1t\0\0\0\1", 11);
  EXPECT_EQ(WhyNot<FetchRequest>(head + topic + Zeros(15), 4),
            "FetchRequest version 4, topics.partitions: 16 bytes are wanted, and 15 are left");
  EXPECT_EQ(WhyNot<FetchRequest>("", 3), "FetchRequest version 3: there are 4 to 18");
}

TEST(Codec, RefusesLengthsThatNothingCanHave) {
  EXPECT_EQ(WhyNot<ProduceRequest>(std::string("\xFF\xFE", 2), 3),
            "ProduceRequest version 3, transactional_id: its length is -2");
  EXPECT_EQ(WhyNot<ProduceRequest>(std::string("\xFF\xFF\xFF\xFF\x1F", 5), 9),
            "ProduceRequest version 9, transactional_id: its length is no varint of 32 bits");
  EXPECT_EQ(WhyNot<MetadataRequest>(std::string("\xFF\xFF\xFF\xFF", 4), 0),
            "MetadataRequest version 0, topics: it is null, which this version does not allow");
  // Elements of an array that may be null are not null themselves.
  EXPECT_EQ(
      WhyNot<DescribeConfigsRequest>(std::string("\0\0\0\1\2\0\0\0\0\0\1\xFF\xFF", 13), 1),
      "DescribeConfigsRequest version 1, resources.configuration_keys: it is null, which this "
      "version does not allow");
}

// An ApiVersions request of version 3: two empty names, then tagged fields.
std::string WithTags(std::string_view tags) { return "\x01\x01" + std::string(tags); }

TEST(Codec, PassesOverTaggedFieldsThatItDoesNotKnow) {
  Bytes two = Bytes::FromString(WithTags(std::string_view("\x02\x00\x03xyz\x09\x00", 8)));
  auto read = Decode<ApiVersionsRequest>(two, 3);
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(*read, ApiVersionsRequest{});
  EXPECT_EQ(WhyNot<ApiVersionsRequest>(WithTags("\x02\x09\x03xyz"), 3),
            "ApiVersionsRequest version 3: a tagged field begins with no two varints of 32 bits");
  EXPECT_EQ(WhyNot<ApiVersionsRequest>(WithTags("\xFF\x7Fxyz"), 3),
            "ApiVersionsRequest version 3: 32766 bytes are wanted, and 3 are left");
}

TEST(Codec, HoldsATaggedFieldToItsLength) {
  // Nothing, no APIs, no throttling; then finalized_features_epoch, which has 8 bytes.
  std::string head = std::string("\0\0\1\0\0\0\0\1\1", 9);
  Bytes right = Bytes::FromString(head + "\x08" + Zeros(8));
  auto read = Decode<ApiVersionsResponse>(right, 3);
  ASSERT_TRUE(read) << read.error();
  EXPECT_EQ(read->finalized_features_epoch, 0);
  EXPECT_EQ(WhyNot<ApiVersionsResponse>(head + "\x09" + Zeros(9), 3),
            "ApiVersionsResponse version 3, finalized_features_epoch: it ends 1 bytes before its "
            "length does");
  EXPECT_EQ(
      WhyNot<ApiVersionsResponse>(head + "\x07" + Zeros(9), 3),
      "ApiVersionsResponse version 3, finalized_features_epoch: 8 bytes are wanted, and 7 are "
      "left");
}

TEST(Codec, WritesNothingThatItsVersionCannotSay) {
  DeleteTopicsRequest by_id{.topics = {{.topic_id = {{1}}}}};
  EXPECT_TRUE(Encode(by_id, 6));
  EXPECT_EQ(
      Encode(by_id, 5).error(),
      (Refusal{ErrorCode::kUnsupportedVersion,
               "DeleteTopicsRequest version 5, topics: it is set, and this version has no such "
               "field"}));
  MetadataRequest all{.topics = std::nullopt};
  EXPECT_TRUE(Encode(all, 1));
  EXPECT_EQ(WhyNotWritten(all, 0),
            "MetadataRequest version 0, topics: it is null, which this version does not allow");
  std::string long_name(32768, 'x');
  DeleteTopicsRequest by_name{.topic_names = {long_name}};
  EXPECT_TRUE(Encode(by_name, 4));
  EXPECT_EQ(
      WhyNotWritten(by_name, 3),
      "DeleteTopicsRequest version 3, topic_names: its length is 32768, and at most 32767 can "
      "be said");
}

TEST(Codec, DropsWhatMayBeIgnored) {
  FetchRequest request{.rack_id = "a rack"};
  auto written = Encode(request, 10);
  ASSERT_TRUE(written) << written.error();
  Bytes bytes = Join(*written);
  EXPECT_EQ(Decode<FetchRequest>(bytes, 10)->rack_id, "");
}

TEST(Codec, LeavesRecordsAndNamesWhereTheyAre) {
  Bytes records = Bytes::FromString("records");
  ProduceRequest request{
      .acks = -1,
      .topic_data = {{.name = "topic", .partition_data = {{.records = Pieces{records, records}}}}}};
  auto written = Encode(request, 9);
  ASSERT_TRUE(written) << written.error();
  ASSERT_EQ(written->size(), 4U);
  EXPECT_EQ((*written)[1].data(), records.data());
  EXPECT_EQ((*written)[2].data(), records.data());

  Bytes frame = Join(*written);
  auto read = Decode<ProduceRequest>(frame, 9);
  ASSERT_TRUE(read) << read.error();
  const auto& topic = read->topic_data.at(0);
  EXPECT_EQ(topic.name, "topic");
  EXPECT_TRUE(frame.data() < topic.name.data() && topic.name.data() < frame.data() + frame.size());
  const Bytes& borrowed = topic.partition_data.at(0).records->at(0);
  EXPECT_EQ(borrowed.view(), "recordsrecords");
  EXPECT_EQ(borrowed.data(), frame.data() + frame.view().find("records"));
}

TEST(Codec, BoundsTheElementsOfARequest) {
  ProduceRequest request;
  request.topic_data.resize(2);
  for (auto& topic : request.topic_data) topic.partition_data.resize(124'999);
  auto why_not = [&] { return WhyNot<ProduceRequest>(Join(*Encode(request, 9)).ToString(), 9); };
  EXPECT_EQ(why_not(), "it was read");
  request.topic_data.back().partition_data.emplace_back();
  EXPECT_NE(why_not().find("more than 250000 elements"), std::string::npos);
}

// The most memory for a byte that an element of any array below `layout` takes.
size_t MemoryPerByte(const Layout& layout, int version, bool is_flexible) {
  size_t most = 0;
  for (const Field& field : layout.fields) {
    if (!field.versions.Has(version)) continue;
    if (field.layout != nullptr) {
      most = std::max(most, MemoryPerByte(*field.layout, version, is_flexible));
    }
    if (!field.is_array) continue;
    size_t least = LeastBytesOfElement(field, version, is_flexible);
    most = std::max(most, (field.holder->element_bytes + least - 1) / least);
  }
  return most;
}

TEST(Codec, TakesNoMoreMemoryForARequestThanItSays) {
  ForEachVersion([](const Message& message, int version) {
    bool is_request = std::string_view(message.name).ends_with("Request");
    size_t most = MemoryPerByte(*message.layout, version, message.flexible.Has(version));
    if (is_request) EXPECT_LE(most, kMemoryPerByteMax);
  });
}

}  // namespace
}  // namespace weir::kafka
