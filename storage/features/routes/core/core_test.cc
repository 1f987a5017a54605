// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "common/records/key_partition.h"
#include "common/records/marker.h"
#include "common/records/routed_batch.h"
#include "common/schema/decoder_fixture.h"
#include "storage/features/routes/core/outbox.h"
#include "storage/features/routes/core/record_matcher.h"

namespace weir::route {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

constexpr size_t kUnlimited = size_t{1} << 30;

TopicId TopicNumbered(char number) {
  return TopicId::FromBytes(std::string(16, number)).value_or(TopicId());
}

std::vector<records::Record> RecordsIn(const Bytes& batch) {
  records::RecordReader reader(records::ParseBatch(batch.view()).value(), batch.view());
  std::vector<records::Record> all;
  while (auto record = reader.Next().value()) all.push_back(*record);
  return all;
}

Offset SourceEndIn(const Bytes& batch) {
  const records::BatchHeader header = records::ParseHeader(batch.view()).value();
  return records::SourceEndOf(header.producer_epoch, header.last_sequence(), header.base_offset);
}

// Targets, by name: "a" for kind a, "ab" for a and b, and "broken".
class RouteCore : public testing::Test {
 protected:
  RouteCore() { UpdateLayouts(checkpoint_, targets_, Offset(0)); }

  // One record for each letter, which is its kind. '!' is not JSON.
  static Bytes BatchAt(int64_t base, std::string_view kinds,
                       std::optional<std::string_view> key = std::nullopt) {
    records::BatchBuilder builder;
    for (const char kind : kinds) {
      builder.Add({1000}, key, kind == '!' ? "{" : R"({"kind":")" + std::string(1, kind) + "\"}");
    }
    std::string batch = builder.Build().ToString();
    records::Stamp(batch.data(), Offset(base), LeaderEpoch(0));
    return Bytes::FromString(std::move(batch));
  }

  Selection SelectFrom(const Bytes& batch, std::optional<Offset> from = std::nullopt,
                       size_t bytes_max = kUnlimited) const {
    const records::BatchHeader header = records::ParseHeader(batch.view()).value();
    return Select(plan_, targets_, checkpoint_,
                  {.partition = PartitionIndex(3),
                   .batches = batch,
                   .from = from.value_or(header.base_offset),
                   .end = std::min(header.end_offset(), outbox_.read_limit()),
                   .skip = skip_},
                  bytes_max);
  }

  static std::vector<int64_t> OffsetsFor(const Selection& selection, const PartitionId& target) {
    std::vector<int64_t> offsets;
    for (const auto& [id, copies] : selection.copies) {
      if (id != target) continue;
      for (const SelectedRecord& copy : copies) offsets.push_back(copy.offset.value());
    }
    return offsets;
  }

  const metadata::Route route_{
      .rules = {{.pattern = R"({"value": {"kind": ["a", "b"]}})", .target = "ab"},
                {.pattern = R"({"value": {"kind": ["a"]}})", .target = "a"},
                {.pattern = R"({"value": {"kind": [{"prefix": "a"}]}})", .target = "ab"}},
      .invalid_target = "broken"};
  Plan plan_ = Plan::Compile(route_).value();
  std::vector<Target> targets_ = {{.id = TopicNumbered(1), .partition_count = 1},
                                  {.id = TopicNumbered(2), .partition_count = 1},
                                  {.id = TopicNumbered(3), .partition_count = 1}};
  const PartitionId a_{TopicNumbered(1), PartitionIndex(0)};
  const PartitionId ab_{TopicNumbered(2), PartitionIndex(0)};
  const PartitionId broken_{TopicNumbered(3), PartitionIndex(0)};
  Checkpoint checkpoint_;
  std::optional<metadata::RouteSkip> skip_;
  Outbox outbox_{records::RouteProducer(LogIndex(7), 0), Offset(0), /*earlier_end=*/Offset(5)};
};

TEST_F(RouteCore, SelectsARecordOnceForEachTarget) {
  const Selection selection = SelectFrom(BatchAt(10, "abc!a"));
  EXPECT_THAT(OffsetsFor(selection, a_), ElementsAre(10, 14));
  EXPECT_THAT(OffsetsFor(selection, ab_), ElementsAre(10, 11, 14));
  EXPECT_THAT(OffsetsFor(selection, broken_), ElementsAre(13));
  EXPECT_EQ(selection.counts.ShortDebugString(), "matched: 3 unmatched: 1 invalid: 1");
  EXPECT_EQ(selection.end, Offset(15));
}

class DecodingRoute : public RouteCore {
 protected:
  using Decoder = schema::ReversingDecoder;

  Selection SelectAt(pattern::Version version, const std::vector<std::string>& values,
                     size_t bytes_max = kUnlimited) {
    metadata::Route route = route_;
    route.pattern_version = std::to_underlying(version);
    route.invalid_target = invalid_target_;
    records::BatchBuilder builder;
    for (const std::string& value : values) {
      builder.Add({1000}, Decoder::Framed(Decoder::kDenied), value);
    }
    const SourceRun run{.batches = builder.Build(), .end = Offset(std::ssize(values))};
    return Select(Plan::Compile(route).value(), targets_, checkpoint_, run, bytes_max, &decoder_);
  }

  const std::string kind_a_ = Decoder::Framed(Decoder::kReversed, R"({"kind":"a"})");
  std::string invalid_target_ = "broken";
  Decoder decoder_;
};

TEST_F(DecodingRoute, MatchesTheJsonAndCopiesTheBytesFromVersionThreeOn) {
  const std::vector<std::string> values = {kind_a_, Decoder::Framed(Decoder::kInvalid),
                                           Decoder::Framed(Decoder::kUnknown),
                                           Decoder::Framed(Decoder::kOverLimit), R"({"kind":"a"})"};
  EXPECT_THAT(OffsetsFor(SelectAt(pattern::Version::kEventBridge, values), broken_),
              ElementsAre(0, 1, 2, 3));
  EXPECT_EQ(decoder_.calls(), 0);

  const Selection selection = SelectAt(pattern::Version::kSchemas, values);
  EXPECT_THAT(OffsetsFor(selection, a_), ElementsAre(0, 4));
  EXPECT_THAT(OffsetsFor(selection, broken_), ElementsAre(1, 2, 3));
  EXPECT_TRUE(selection.copies.front().second.front().body.contains(kind_a_));
  // No pattern looks at the keys.
  EXPECT_EQ(decoder_.calls(), 4);
}

TEST_F(DecodingRoute, HoldsAtWhatItMayNotOrCannotDecode) {
  const Selection denied =
      SelectAt(pattern::Version::kSchemas, {kind_a_, Decoder::Framed(Decoder::kDenied), kind_a_});
  EXPECT_EQ(denied.end, Offset(1));
  EXPECT_THAT(denied.hold.value_or(Hold()).reason, testing::HasSubstr("owner needs READ"));

  invalid_target_ = "";
  const Selection too_large =
      SelectAt(pattern::Version::kSchemas, {"{", Decoder::Framed(Decoder::kOverLimit)});
  EXPECT_EQ(too_large.end, Offset(1));
  EXPECT_THAT(too_large.hold.value_or(Hold()).reason, testing::HasSubstr("exceeds the limits"));
}

TEST_F(DecodingRoute, NeverDropsAValueThatNamesASchemaAndIsNotDecoded) {
  invalid_target_ = "";
  for (const Decoder::Id id : {Decoder::kInvalid, Decoder::kUnknown, Decoder::kAmbiguous}) {
    const Selection selection =
        SelectAt(pattern::Version::kTaggedUnions, {kind_a_, Decoder::Framed(id), kind_a_});
    EXPECT_EQ(selection.end, Offset(1)) << int{id};
    EXPECT_THAT(selection.hold.value_or(Hold()).reason, testing::HasSubstr("cannot be decoded"));
  }
}

TEST_F(DecodingRoute, HoldsAtAnAmbiguousSchemaDespiteAnInvalidTarget) {
  const Selection selection =
      SelectAt(pattern::Version::kTaggedUnions, {Decoder::Framed(Decoder::kAmbiguous)});
  EXPECT_THAT(selection.copies, IsEmpty());
  EXPECT_TRUE(selection.hold.value_or(Hold()).is_ambiguous);
}

TEST_F(DecodingRoute, TakesAKeyForBinaryOnlyIfTheTopicHasNoSubjectForKeys) {
  const auto rules = pattern::RuleSet::Compile(
      std::vector<std::string>{R"({"key": {"shop": ["eu"]}})"}, pattern::Version::kTaggedUnions);
  const auto outcome = [&](Decoder::Id id, bool has_invalid_target) {
    const std::string key = Decoder::Framed(id);
    const records::Record record{.key = key};
    schema::DecodedRecord decoded(record, &decoder_);
    RecordMatcher matcher(rules.value(), pattern::Version::kTaggedUnions, has_invalid_target);
    const auto verdict = matcher.Evaluate(record, decoded, pattern::JsonSupport::kAll);
    if (!verdict.hold_reason.empty()) return "held";
    return verdict.match.is_invalid ? "invalid" : "bytes";
  };
  EXPECT_STREQ(outcome(Decoder::kInvalid, false), "bytes");
  EXPECT_STREQ(outcome(Decoder::kUnknown, false), "bytes");
  EXPECT_STREQ(outcome(Decoder::kOverLimit, false), "held");
  decoder_.AddSubjects();
  for (const Decoder::Id id : {Decoder::kInvalid, Decoder::kUnknown}) {
    EXPECT_STREQ(outcome(id, false), "held");
    EXPECT_STREQ(outcome(id, true), "invalid");
  }
}

TEST_F(DecodingRoute, CountsTheJsonAgainstTheSizeOfARun) {
  const std::vector<std::string> values(10, Decoder::Framed(Decoder::kHuge));
  EXPECT_EQ(SelectAt(pattern::Version::kSchemas, values, 2 << 20).end, Offset(2));
}

TEST_F(RouteCore, GoesThroughACompressedBatchInBoundedSteps) {
  const Bytes plain = BatchAt(0, std::string(20'000, 'b'));
  const Bytes packed = records::Repacked(records::ParseHeader(plain.view()).value(),
                                         plain.view().substr(records::kHeaderBytes),
                                         records::Compression::kZstd, codec::kUsualLevel);
  int64_t next = 0;
  while (next < 20'000) {
    const Selection selection = SelectFrom(packed, Offset(next), 256 << 10);
    const std::vector<int64_t> offsets = OffsetsFor(selection, ab_);
    ASSERT_LT(offsets.size(), 5000U);
    for (const int64_t offset : offsets) ASSERT_EQ(offset, next++);
    ASSERT_EQ(selection.end, Offset(next));
  }
}

TEST_F(RouteCore, PassesOverMarkers) {
  const Bytes marker =
      records::BatchOf(records::Marker{{ProducerId(1), ProducerEpoch(0)}, true}, {1000});
  const Selection selection = SelectFrom(marker);
  EXPECT_THAT(selection.copies, IsEmpty());
  EXPECT_EQ(selection.counts.ShortDebugString(), "");
  EXPECT_EQ(selection.end, Offset(1));
}

TEST_F(RouteCore, HoldsAtARecordWithTooManyHeadersUntilItMayBeSkipped) {
  records::BatchBuilder builder;
  builder.Add({1}, std::nullopt, R"({"kind":"a"})",
              std::vector<records::Header>(kRecordHeadersMax + 1));
  builder.Add({1}, std::nullopt, R"({"kind":"a"})");
  const Bytes batch = builder.Build();
  outbox_.Add(SelectFrom(batch));
  EXPECT_EQ(outbox_.read_limit(), Offset(0));
  EXPECT_THAT(outbox_.Ready(), IsEmpty());
  outbox_.ForgetHold();
  skip_ = {.end = Offset(1)};
  const Selection selection = SelectFrom(batch);
  EXPECT_THAT(OffsetsFor(selection, a_), ElementsAre(1));
  EXPECT_EQ(selection.counts.rejected(), 1);
}

TEST_F(RouteCore, HoldsAtARecordThatIsTooLargeToMatchUnlessItHasATargetForIt) {
  std::string value = R"({"kind":["a")";
  for (size_t i = 0; i < 250'000; ++i) value += ",0";
  records::BatchBuilder builder;
  builder.Add({1}, std::nullopt, value + "]}");
  const Bytes batch = builder.Build();
  AcceptAllJson(checkpoint_, Offset(0));
  EXPECT_THAT(OffsetsFor(SelectFrom(batch), broken_), ElementsAre(0));
  plan_.invalid_target.reset();
  EXPECT_TRUE(SelectFrom(batch).hold);
}

TEST_F(RouteCore, AnOldRouteReadsAllJsonWhereNoEarlierLeaderHasBeen) {
  records::BatchBuilder builder;
  for (int i = 0; i < 3; ++i) builder.Add({1}, std::nullopt, R"({"kind":"a","n":1e999})");
  const Bytes batch = builder.Build();
  EXPECT_THAT(OffsetsFor(SelectFrom(batch), broken_), ElementsAre(0, 1, 2));
  EXPECT_TRUE(AcceptAllJson(checkpoint_, Offset(2)));
  EXPECT_FALSE(AcceptAllJson(checkpoint_, Offset(3)));
  EXPECT_THAT(OffsetsFor(SelectFrom(batch), broken_), ElementsAre(0, 1));
  EXPECT_THAT(OffsetsFor(SelectFrom(batch), a_), ElementsAre(2));
}

TEST_F(RouteCore, UsesNewPartitionsOnlyFromTheLogEnd) {
  targets_[0].partition_count = 7;
  EXPECT_TRUE(UpdateLayouts(checkpoint_, targets_, Offset(2)));
  EXPECT_FALSE(UpdateLayouts(checkpoint_, targets_, Offset(9)));
  const PartitionId of_key{a_.topic, records::PartitionOfKey("customer", 7)};
  ASSERT_NE(of_key, a_);
  const Selection keyed = SelectFrom(BatchAt(0, "aaaa", "customer"));
  EXPECT_THAT(OffsetsFor(keyed, a_), ElementsAre(0, 1));
  EXPECT_THAT(OffsetsFor(keyed, of_key), ElementsAre(2, 3));
  EXPECT_THAT(OffsetsFor(SelectFrom(BatchAt(1, "aa")), {a_.topic, PartitionIndex(3)}),
              ElementsAre(2));

  SetPosition(checkpoint_, Offset(1), {});
  EXPECT_EQ(checkpoint_.layouts(0).steps_size(), 2);
  SetPosition(checkpoint_, Offset(2), {});
  EXPECT_EQ(checkpoint_.layouts(0).steps_size(), 1);
}

TEST_F(RouteCore, UsesAllPartitionsOfARecreatedTargetAtOnce) {
  targets_[0] = {.id = TopicNumbered(9), .partition_count = 5};
  EXPECT_TRUE(UpdateLayouts(checkpoint_, targets_, Offset(100)));
  EXPECT_EQ(PartitionCountAt(checkpoint_.layouts(0), Offset(0)), 5);
}

TEST_F(RouteCore, ChangesItsProducerOnlyWhenOffsetsAreUsedAgain) {
  const PartitionId source{TopicNumbered(8), PartitionIndex(0)};
  const ProducerId first = ProducerOf(LogIndex(7), source, checkpoint_);
  SetPosition(checkpoint_, Offset(50), {});
  checkpoint_.set_leader_epoch(1);
  EXPECT_EQ(ProducerOf(LogIndex(7), source, checkpoint_), first);
  EXPECT_NE(ProducerOf(LogIndex(7), {TopicNumbered(9), source.index}, checkpoint_), first);

  StartGeneration(checkpoint_, Offset(30));
  EXPECT_EQ(checkpoint_.position(), 30);
  EXPECT_NE(ProducerOf(LogIndex(7), source, checkpoint_), first);
}

TEST(RoutedBatch, NamesItsRouteAfterAQuorumRecovery) {
  const LogIndex created_in(213'000'000'000'042);
  const ProducerId id = records::RouteProducer(created_in, UINT32_MAX);
  EXPECT_TRUE(records::IsRouteProducer(id));
  EXPECT_EQ(records::RouteTagOf(id), records::RouteTag(created_in));
}

TEST(RoutedBatch, HoldsASourceEndWhereSequenceAndEpochWrap) {
  for (const int64_t wrap : {records::kSequenceCount, records::kSourceEndCount}) {
    for (int64_t end = wrap - 2; end < wrap + 8; ++end) {
      records::BatchHeader header{.last_offset_delta = 4};
      records::SetSourceEnd(header, Offset(end));
      for (const Offset near : {Offset(end - 1000), Offset(end + 1000)}) {
        EXPECT_EQ(records::SourceEndOf(header.producer_epoch, header.last_sequence(), near),
                  Offset(end));
      }
    }
  }
}

TEST_F(RouteCore, SendsRecordsUnchanged) {
  records::BatchBuilder builder;
  const std::vector<records::Header> headers = {{.key = "trace", .value = "7"}, {.key = "null"}};
  builder.Add({5000}, "key", R"({"kind":"a"})", headers);
  builder.Add({-1}, std::nullopt, R"({"kind":"a"})");
  const Bytes source = builder.Build();
  outbox_.Add(SelectFrom(source));
  const Bytes sent = outbox_.TakeBatch(a_).Encode();
  EXPECT_EQ(RecordsIn(sent), RecordsIn(source));
  EXPECT_EQ(SourceEndIn(sent), Offset(2));
}

TEST_F(RouteCore, AdvancesAndCountsOnlyWhatEveryTargetHasCommitted) {
  outbox_.Add(SelectFrom(BatchAt(0, "ac")));
  outbox_.TakeBatch(a_);
  outbox_.TakeBatch(ab_);
  outbox_.Add(SelectFrom(BatchAt(2, "b")));
  EXPECT_THAT(outbox_.Ready(), IsEmpty());
  outbox_.Appended(ab_);
  outbox_.Failed(a_);
  EXPECT_EQ(outbox_.position(), Offset(0));
  EXPECT_EQ(outbox_.TakeCounts().ShortDebugString(), "");

  EXPECT_THAT(outbox_.Ready(), ElementsAre(a_, ab_));
  outbox_.TakeBatch(a_);
  outbox_.Appended(a_);
  EXPECT_EQ(outbox_.position(), Offset(2));
  outbox_.TakeBatch(ab_);
  outbox_.Appended(ab_);
  EXPECT_EQ(outbox_.position(), Offset(3));
  EXPECT_EQ(outbox_.TakeCounts().ShortDebugString(), "matched: 2 unmatched: 1");
  EXPECT_EQ(outbox_.bytes(), 0U);
}

TEST_F(RouteCore, SkipsWhatATargetHasAlready) {
  outbox_.Add(SelectFrom(BatchAt(0, "bbb")));
  outbox_.TakeBatch(ab_);
  ASSERT_TRUE(outbox_.AlreadyServed(ab_, Offset(2)));
  EXPECT_EQ(records::ParseHeader(outbox_.TakeBatch(ab_).plain.view())->base_offset, Offset(2));
  ASSERT_TRUE(outbox_.AlreadyServed(ab_, Offset(5)));
  outbox_.Add(SelectFrom(BatchAt(3, "bbb")));
  EXPECT_EQ(RecordsIn(outbox_.TakeBatch(ab_).plain).size(), 1U);
}

TEST_F(RouteCore, SkipsNothingForRecordsThatNoLeaderOfThisLogHasSent) {
  outbox_.Add(SelectFrom(BatchAt(0, "bbbbbbb")));
  outbox_.TakeBatch(ab_);
  EXPECT_FALSE(outbox_.AlreadyServed(ab_, Offset(7)));
  EXPECT_EQ(outbox_.position(), Offset(0));
  outbox_.TakeBatch(ab_);
  outbox_.Failed(ab_);
  outbox_.TakeBatch(ab_);
  EXPECT_TRUE(outbox_.AlreadyServed(ab_, Offset(7)));
  EXPECT_EQ(outbox_.position(), Offset(7));
}

TEST_F(RouteCore, KeepsABatchInFlightAcrossARewind) {
  outbox_.Add(SelectFrom(BatchAt(0, "bb")));
  outbox_.TakeBatch(ab_);
  outbox_.Rewind();
  EXPECT_EQ(outbox_.bytes(), 0U);
  outbox_.Add(SelectFrom(BatchAt(0, "bbb")));
  EXPECT_THAT(outbox_.Ready(), IsEmpty());
  outbox_.Appended(ab_);
  EXPECT_EQ(records::ParseHeader(outbox_.TakeBatch(ab_).plain.view())->base_offset, Offset(2));
}

TEST_F(RouteCore, CompressesAsTheSourceDid) {
  const Bytes plain = BatchAt(0, "bbbb");
  outbox_.Add(SelectFrom(OutgoingBatch{plain, codec::Compression::kLz4}.Encode()));
  const Bytes sent = outbox_.TakeBatch(ab_).Encode();
  const records::BatchHeader header = records::ParseBatch(sent.view()).value();
  EXPECT_EQ(header.compression(), codec::Compression::kLz4);
  EXPECT_EQ(records::Contents::Of(header, sent)->bytes().view(),
            plain.view().substr(records::kHeaderBytes));
  EXPECT_EQ(SourceEndIn(sent), Offset(4));
}

TEST_F(RouteCore, ComesUpToARefusedRecordAndPassesItOnlyWhenItIsAccepted) {
  const Bytes batch = BatchAt(0, "bbbb");
  outbox_.Add(SelectFrom(batch));
  outbox_.TakeBatch(ab_);
  EXPECT_TRUE(outbox_.Refused(ab_, std::vector{2, 3}, "no key"));
  outbox_.Add(SelectFrom(batch));
  EXPECT_EQ(SourceEndIn(outbox_.TakeBatch(ab_).plain), Offset(2));
  outbox_.Appended(ab_);
  EXPECT_EQ(outbox_.position(), Offset(2));
  EXPECT_EQ(outbox_.read_limit(), Offset(2));
  EXPECT_EQ(outbox_.TakeCounts().ShortDebugString(), "matched: 2");

  outbox_.RetryHeld();
  outbox_.Add(SelectFrom(batch, Offset(2)));
  EXPECT_EQ(SourceEndIn(outbox_.TakeBatch(ab_).plain), Offset(3));
  EXPECT_TRUE(outbox_.hold());
  outbox_.Appended(ab_);
  EXPECT_FALSE(outbox_.hold());
}

TEST_F(RouteCore, SkipsOnlyRefusedRecordsThatAnOperatorHasNamedAndCountsThemOnce) {
  skip_ = {.end = Offset(3)};
  const Bytes batch = BatchAt(0, "bbbb");
  outbox_.Add(SelectFrom(batch));
  outbox_.TakeBatch(ab_);
  EXPECT_FALSE(outbox_.Refused(ab_, std::vector{0, 2, 3}, ""));
  EXPECT_EQ(RecordsIn(outbox_.TakeBatch(ab_).plain).size(), 2U);
  EXPECT_TRUE(outbox_.Refused(ab_, std::vector{1}, ""));
  outbox_.Add(SelectFrom(batch));
  outbox_.TakeBatch(ab_);
  EXPECT_FALSE(outbox_.Refused(ab_, std::vector{0, 2}, ""));
  EXPECT_EQ(records::ParseHeader(outbox_.TakeBatch(ab_).plain.view())->base_offset, Offset(1));
  outbox_.Appended(ab_);
  EXPECT_EQ(outbox_.position(), Offset(3));
  EXPECT_EQ(outbox_.TakeCounts().ShortDebugString(), "matched: 3 rejected: 2");
}

TEST_F(RouteCore, DoesNotSkipALaterLeadersRecordAtTheSameOffset) {
  skip_ = {.end = Offset(1), .leader_epoch = LeaderEpoch(0)};
  std::string batch = BatchAt(0, "b").ToString();
  records::Stamp(batch.data(), Offset(0), LeaderEpoch(1));
  outbox_.Add(SelectFrom(Bytes::FromString(batch)));
  outbox_.TakeBatch(ab_);
  EXPECT_TRUE(outbox_.Refused(ab_, std::vector{0}, ""));
}

TEST_F(RouteCore, HalvesAndThenCompressesABatchThatIsTooLargeBeforeItHolds) {
  outbox_.Add(SelectFrom(BatchAt(0, std::string(64, 'b'))));
  while (RecordsIn(outbox_.TakeBatch(ab_).plain).size() > 1) {
    ASSERT_FALSE(outbox_.Refused(ab_, {}, ""));
  }
  EXPECT_FALSE(outbox_.Refused(ab_, {}, ""));
  EXPECT_EQ(outbox_.TakeBatch(ab_).compression, codec::Compression::kZstd);
  EXPECT_TRUE(outbox_.Refused(ab_, {}, ""));
  EXPECT_EQ(outbox_.read_limit(), Offset(0));
}

}  // namespace
}  // namespace weir::route
