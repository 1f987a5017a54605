// SPDX-License-Identifier: Apache-2.0
// Any bytes as each response of a source registry.
#include <glog/logging.h>

#include "common/schema/import/source_documents.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void Feed(std::string_view input) {
  const bool is_list = schema::ParseNameList(input) || schema::ParseVersionList(input) ||
                       schema::ParseUseList(input);
  const bool is_object = schema::ParseSettingsDocument(input).has_value();
  CHECK_GE(schema::ParseMaxId(input).value_or(0), 0);
  CHECK(!is_list || !is_object);
  const auto version = schema::ParseVersionDocument(input);
  if (!version) return;
  CHECK_GE(version->id(), 0);
  // Protobuf rejects a string that is not UTF-8.
  CHECK(admin::v1::SchemaVersion().ParseFromString(version->SerializeAsString()));
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {R"(["a", ":.b:c"])", "[1, 2147483647]", R"([{"subject": "s", "version": 1}])",
                    R"({"maxId": 9})",
                    R"({"compatibilityLevel": "FULL", "normalize": true, "defaultMetadata": {}})",
                    R"({"id": 7, "schemaType": "JSON", "schema": "{}", "ruleSet": {"a": []},)"
                    R"( "references": [{"name": "\u00e9", "subject": "s", "version": 1}]})"},
          .feed = Feed,
          .bytes_per_byte_max = 256,
          .inputs = 3'000};
}

}  // namespace weir::fuzz
