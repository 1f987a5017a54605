// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/record_json.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(RecordJson, KeepsEveryByteOnOneLine) {
  for (int byte = 0; byte < 256; ++byte) {
    const std::string text = {'\n', static_cast<char>(byte)};
    const client::ReadRecord record{Offset(1),
                                    WallTime{-1},
                                    std::nullopt,
                                    Bytes::FromString(text),
                                    {{text, std::nullopt}, {text, Bytes::FromString("")}}};
    std::string line;
    AppendRecordJson(line, "t", PartitionIndex(2), record, {.value = "{\n}"});
    EXPECT_EQ(line.find('\n'), line.size() - 1);
    EXPECT_EQ(ParseRecordJson(line).value(), (InputRecord{.value = text,
                                                          .headers = record.headers,
                                                          .timestamp = WallTime{-1},
                                                          .partition = PartitionIndex(2),
                                                          .is_value_encoded = true}));
  }
}

TEST(RecordJson, RefusesSecondsAsATimestampUnlessTheRecordWasConsumed) {
  EXPECT_FALSE(ParseRecordJson(R"({"value":"","timestamp_ms":1777643100})"));
  EXPECT_TRUE(ParseRecordJson(R"({"value":"","timestamp_ms":1777643100,"offset":7})"));
  EXPECT_TRUE(ParseRecordJson(R"({"value":"","timestamp_ms":1777643100000})"));
}

TEST(RecordJson, RefusesWhatItWouldHaveToGuess) {
  for (const char* line :
       {"text", "[]", R"({"key":"a"})", R"({"value":1})", R"({"value":"","kye":"a"})",
        R"({"value":"","value_base64":""})", R"({"value_base64":"a"})",
        R"({"value":"","headers":{"a":"b"}})", R"({"value":"","headers":[{"value":"b"}]})",
        R"({"value":"","partition":4294967296})", R"({"value":"","timestamp_ms":1.5})"})
    EXPECT_FALSE(ParseRecordJson(line)) << line;
}

}  // namespace
}  // namespace weir::cli
