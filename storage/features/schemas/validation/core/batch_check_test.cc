// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/core/batch_check.h"

#include <gmock/gmock.h>

#include "storage/features/schemas/validation/core/validation_fixture.h"

namespace weir::registry {
namespace {

using namespace std::string_literals;
using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::Key;
using testing::Pair;

class BatchChecking : public ValidationCore {
 protected:
  using Checks = std::vector<std::shared_ptr<BatchCheck>>;

  Findings Check(const Bytes& batch) {
    const Checks checks = {std::make_shared<BatchCheck>(rules(), batch)};
    for (slices_ = 0; !checks[0]->is_done(); ++slices_) CheckSlice(checks, state_, parsed_);
    return checks[0]->findings();
  }
  std::map<int32_t, std::string> Errors(const std::vector<Input>& inputs) {
    return Check(BatchOf(inputs)).errors;
  }

  int slices_ = 0;
};

TEST_F(BatchChecking, NamesEachBadRecordWithItsReasonAndCure) {
  const Findings findings = Check(BatchOf({{With(kAvro), "any key"},
                                           {"plain"},
                                           {std::nullopt},
                                           {With(99)},
                                           {With(kOfPayments)},
                                           {""}}));
  EXPECT_THAT(
      findings.errors,
      ElementsAre(Pair(1, HasSubstr("record 1 of the batch has an invalid value: it has no schema "
                                    "id; use a serializer")),
                  Pair(3, HasSubstr("no schema has the id 99; point the producer")),
                  Pair(4, HasSubstr("id 4 is not registered under the subject 'orders-value'; ")),
                  Key(5)));
  EXPECT_EQ(findings.invalid_count, 4);
  EXPECT_TRUE(findings.has_miss);
  EXPECT_THAT(findings.uses, ElementsAre(SchemaUse{schema::Part::kValue, {"", kAvro}}));
  EXPECT_FALSE(Check(BatchOf({{"plain"}})).has_miss);
}

TEST_F(BatchChecking, ChecksKeysAgainstTheirOwnSubject) {
  rules_.key.is_validated = true;
  AddVersion("orders-key", 1, kOfPayments);
  EXPECT_THAT(Errors({{With(kAvro), With(kOfPayments)}, {With(kAvro), With(kAvro)}, {With(kAvro)}}),
              ElementsAre(Pair(1, AllOf(HasSubstr("invalid key"), HasSubstr("'orders-key'")))));
}

TEST_F(BatchChecking, TheLastHeaderNamesTheSchemaOfABarePayload) {
  rules_.checks_payloads = true;
  const std::string avro = "\1" + std::string(16, kAvro);
  const std::string unknown = "\1" + std::string(16, 'x');
  const std::string_view name = schema::kValueIdHeader;
  EXPECT_THAT(Errors({{"\1", {}, {{name, unknown}, {"trace", "1"}, {name, avro}}},
                      {With(kAvro), {}, {{name, avro}, {name, unknown}}},
                      {"\1", {}, {{schema::kKeyIdHeader, avro}}},
                      {"\7", {}, {{name, avro}}}}),
              ElementsAre(Pair(1, HasSubstr("no schema has the GUID 78787878-")),
                          Pair(2, HasSubstr("no schema id")), Pair(3, HasSubstr("paid"))));
}

TEST_F(BatchChecking, ReadsPayloadsOnlyInTheScopePayload) {
  const std::vector<Input> inputs = {
      {With(kAvro)},
      {With(kAvro, "\7")},
      {With(kProtobuf, "\2\2\x08\1")},
      {With(kProtobuf, "\0\x0a\5a"s)},
      {With(kProtobuf, "\1")},
      {With(kJson, R"({"count":1})")},
      {With(kJson, R"({"count":"one"})")},
  };
  EXPECT_THAT(Errors(inputs), IsEmpty());
  rules_.checks_payloads = true;
  EXPECT_THAT(Errors(inputs),
              ElementsAre(Pair(1, HasSubstr("paid")), Key(3), Pair(4, HasSubstr("message indexes")),
                          Pair(6, HasSubstr("count"))));
}

TEST_F(BatchChecking, NamesTheSubjectAfterTheRecordOrMessage) {
  const std::vector<Input> inputs = {{With(kAvro)},
                                     {With(kProtobuf, "\0"s)},
                                     {With(kProtobuf, "\2\2")},
                                     {With(kProtobuf, "\1")},
                                     {With(kJson, "{}")}};
  AddVersion("shop.Order", 1, kAvro);
  AddVersion("shop.B", 1, kProtobuf);
  AddVersion("orders-shop.A", 1, kProtobuf);
  rules_.value.strategy = NameStrategy::kRecord;
  EXPECT_THAT(Errors(inputs),
              ElementsAre(Pair(1, HasSubstr("'shop.A'")), Pair(3, HasSubstr("message indexes")),
                          Pair(4, HasSubstr("has no name"))));
  rules_.value.strategy = NameStrategy::kTopicRecord;
  EXPECT_THAT(Errors(inputs), ElementsAre(Pair(0, HasSubstr("'orders-shop.Order'")),
                                          Pair(2, HasSubstr("'orders-shop.B'")), Key(3), Key(4)));
}

TEST_F(BatchChecking, FindsTheSubjectInAContextOrBehindAnAlias) {
  Store(kOfPayments, admin::v1::Schema::TYPE_AVRO, R"("long")", ".team");
  AddVersion(":.team:orders-value", 1, kOfPayments);
  EXPECT_THAT(Check(BatchOf({{With(kOfPayments)}})).uses,
              ElementsAre(SchemaUse{schema::Part::kValue, {".team", kOfPayments}}));
  rules_.topic = "refunds";
  EXPECT_THAT(Errors({{With(kOfPayments)}}), ElementsAre(Key(0)));
  Settings alias;
  alias.set_alias("payments-value");
  ASSERT_TRUE(Apply(SettingsRecord("refunds-value", &alias), state_));
  EXPECT_THAT(Errors({{With(kOfPayments)}}), IsEmpty());
}

TEST_F(BatchChecking, ChecksNoPayloadWithASchemaThatMayNotBeItsOwn) {
  Store(kAvro, admin::v1::Schema::TYPE_AVRO, R"("long")", ".team");
  AddVersion(":.team:orders-value", 1, kAvro);
  const std::vector<Input> by_id_and_guid = {{With(kAvro)}, {std::string(18, kAvro)}};
  EXPECT_THAT(Errors(by_id_and_guid), IsEmpty());
  rules_.checks_payloads = true;
  EXPECT_THAT(Errors(by_id_and_guid),
              ElementsAre(Pair(0, HasSubstr("different schemas of the topic have the id 1")),
                          Pair(1, HasSubstr("context.name"))));
  rules_.context = ":.team:";
  EXPECT_THAT(Errors(by_id_and_guid), IsEmpty());
}

TEST_F(BatchChecking, TakesALargeBatchInSlicesWhateverItsCompression) {
  rules_.checks_payloads = true;
  std::vector<Input> inputs(20, {With(kJson, '"' + std::string(100'000, 'x') + '"')});
  inputs[17].value->pop_back();
  for (const codec::Compression compression : codec::kCompressions) {
    EXPECT_THAT(Check(BatchOf(inputs, compression)).errors, ElementsAre(Key(17)));
    EXPECT_GE(slices_, 4);
  }
}

TEST_F(BatchChecking, ASliceLeavesOnlyItsFirstCheckUnfinished) {
  const Bytes small = BatchOf({{"plain"}});
  const Bytes large = BatchOf(std::vector<Input>(10'000, {"plain"}));
  Checks checks;
  for (const Bytes& batch : {small, small, large, small}) {
    checks.push_back(std::make_shared<BatchCheck>(rules(), batch));
  }
  CheckSlice(checks, state_, parsed_);
  EXPECT_TRUE(checks[1]->is_done());
  EXPECT_EQ(checks[2]->findings().invalid_count, 0);
  EXPECT_FALSE(checks[3]->is_done());
}

TEST_F(BatchChecking, BoundsItsErrors) {
  const Findings findings = Check(BatchOf(std::vector<Input>(10'001, {"plain"})));
  EXPECT_EQ(findings.invalid_count, 10'001);
  EXPECT_EQ(findings.errors.size(), 10'000U);
  EXPECT_NE(findings.errors.at(99), "");
  EXPECT_EQ(findings.errors.at(100), "");
}

TEST_F(BatchChecking, DecompressesNoRecordBeyondTheLimit) {
  const std::vector<Input> inputs = {
      {With(kAvro)}, {With(kAvro, std::string(kSplitRecordBytesMax, 'x'))}, {With(kAvro)}};
  const Findings findings = Check(BatchOf(inputs, codec::Compression::kLz4));
  EXPECT_THAT(findings.errors, ElementsAre(Pair(1, HasSubstr("more than 33554432 bytes"))));
  EXPECT_EQ(findings.unchecked_count, 1);
  EXPECT_THAT(Errors(inputs), IsEmpty());
}

TEST_F(BatchChecking, CopiesALargeRecordOnlyIntoTheSharedBuffer) {
  const auto invalid_records = [&](size_t bytes) {
    const Checks checks = {std::make_shared<BatchCheck>(
        rules(), BatchOf({{With(kAvro, std::string(bytes, 'x'))}}, codec::Compression::kGzip),
        RecordBuffers{.own_bytes = 1 << 20, .shared_bytes = 4 << 20})};
    for (int i = 0; i < 3; ++i) CheckSlice(checks, state_, parsed_);
    EXPECT_TRUE(checks[0]->needs_shared_buffer());
    EXPECT_FALSE(checks[0]->is_done());
    checks[0]->UseSharedBuffer();
    while (!checks[0]->is_done()) CheckSlice(checks, state_, parsed_);
    return checks[0]->findings().errors;
  };
  EXPECT_THAT(invalid_records(3 << 20), IsEmpty());
  EXPECT_THAT(invalid_records(5 << 20), ElementsAre(Pair(0, HasSubstr("more than 4194304"))));
}

TEST_F(BatchChecking, LeavesCorruptAndControlBatchesToTheLogButNoMalformedRecord) {
  const Bytes batch = BatchOf({{"plain"}});
  std::string corrupt = batch.ToString();
  corrupt[corrupt.size() - 2] ^= 1;
  EXPECT_THAT(Check(Bytes::FromString(corrupt)).errors, IsEmpty());
  records::BatchHeader header = *records::ParseHeader(batch.view());
  const std::string_view contents = batch.view().substr(records::kHeaderBytes);
  EXPECT_THAT(Check(records::AssembleBatch(header, contents.substr(0, 5))).errors,
              ElementsAre(Pair(0, HasSubstr("malformed"))));
  header.attributes |= 0x20;
  EXPECT_THAT(Check(records::AssembleBatch(header, contents)).errors, IsEmpty());
}

}  // namespace
}  // namespace weir::registry
