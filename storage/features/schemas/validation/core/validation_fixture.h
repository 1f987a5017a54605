// SPDX-License-Identifier: Apache-2.0
// A registry's state with a schema of each format, and batches for the topic orders.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "common/records/contents.h"
#include "storage/features/schemas/validation/core/batch_check.h"

namespace weir::registry {

class ValidationCore : public testing::Test {
 protected:
  using Field = std::optional<std::string>;
  struct Input {
    Field value;
    Field key = {};
    std::vector<records::Header> headers = {};
  };

  static constexpr int32_t kAvro = 1;
  static constexpr int32_t kProtobuf = 2;
  static constexpr int32_t kJson = 3;
  static constexpr int32_t kOfPayments = 4;

  ValidationCore() {
    using Schema = admin::v1::Schema;
    Store(kAvro, Schema::TYPE_AVRO,
          R"({"type":"record","name":"shop.Order","fields":[{"name":"paid","type":"boolean"}]})");
    Store(kProtobuf, Schema::TYPE_PROTOBUF,
          R"(syntax = "proto3"; package shop;
             message A { string a = 1; } message B { int32 b = 1; })");
    Store(kJson, Schema::TYPE_JSON, R"({"properties":{"count":{"type":"integer"}}})");
    Store(kOfPayments, Schema::TYPE_AVRO, R"("string")");
    for (const int32_t id : {kAvro, kProtobuf, kJson}) AddVersion("orders-value", id, id);
    AddVersion("payments-value", 1, kOfPayments);
  }

  // Its GUID is 16 times the byte `id`.
  void Store(int32_t id, admin::v1::Schema::Type type, const std::string& text,
             const std::string& context = "") {
    node::v1::StoredSchema stored;
    stored.mutable_schema()->set_type(type);
    stored.mutable_schema()->set_text(text);
    stored.set_fingerprint(text);
    stored.set_guid(std::string(16, static_cast<char>(id)));
    EXPECT_TRUE(Apply(SchemaRecord({context, id}, &stored), state_));
    EXPECT_TRUE(Apply(NextIdRecord(context, id + 1), state_));
  }
  void AddVersion(const std::string& subject, int32_t number, int32_t id) {
    const Version version{.id = id};
    EXPECT_TRUE(Apply(VersionRecord({subject, number}, &version), state_));
  }

  // For Protobuf, `rest` begins with the message indexes.
  static std::string With(int32_t id, const std::string& rest = "\1") {
    return schema::Framed(id, schema::Format::kAvro, {rest});
  }
  static Bytes BatchOf(const std::vector<Input>& inputs,
                       codec::Compression compression = codec::Compression::kNone) {
    records::BatchBuilder builder;
    for (const Input& each : inputs) builder.Add({1}, each.key, each.value, each.headers);
    const Bytes batch = builder.Build();
    return records::Repacked(*records::ParseHeader(batch.view()),
                             batch.view().substr(records::kHeaderBytes), compression,
                             codec::kUsualLevel);
  }

  RulesPtr rules() const { return std::make_shared<ValidationRules>(rules_); }

  State state_;
  ParsedSchemas parsed_{16 << 20};
  ValidationRules rules_{.topic = "orders", .value = {.is_validated = true}};
};

}  // namespace weir::registry
