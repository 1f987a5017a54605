// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/record_format.h"

#include <gtest/gtest.h>

#include <utility>

namespace weir::cli {
namespace {

std::string Printed(std::string_view text, const client::ReadRecord& record,
                    std::string null = "") {
  auto format = RecordFormat::Parse(text, std::move(null));
  EXPECT_TRUE(format) << format.error();
  std::string out;
  if (format) format->Print(out, "orders", PartitionIndex(4), record);
  return out;
}

TEST(RecordFormat, PrintsEveryField) {
  client::ReadRecord record{.offset = Offset(17),
                            .timestamp = WallTime{1234},
                            .key = Bytes::FromString("k"),
                            .value = Bytes::FromString("value")};
  EXPECT_EQ(Printed("%t/%p/%o %k=%v (%s bytes at %T) 100%%\\n", record),
            "orders/4/17 k=value (5 bytes at 1234) 100%\n");
}

TEST(RecordFormat, PrintsNothingForNoKeyAndNoValue) {
  EXPECT_EQ(Printed("[%k][%v]%s\\t\\\\", {}), "[][]0\t\\");
}

TEST(RecordFormat, TellsWhatIsEmptyFromWhatIsNotThere) {
  client::ReadRecord empty{.key = Bytes(), .value = Bytes()};
  EXPECT_EQ(Printed("[%k][%v] %K %S", {}, "NULL"), "[NULL][NULL] -1 -1");
  EXPECT_EQ(Printed("[%k][%v] %K %S", empty, "NULL"), "[][] 0 0");
}

TEST(RecordFormat, PrintsHeadersAsAList) {
  client::ReadRecord record{
      .headers = {{"a", Bytes::FromString("1")}, {"b", Bytes()}, {"a", std::nullopt}}};
  EXPECT_EQ(Printed("%h", record), "a=1,b=,a=");
  EXPECT_EQ(Printed("%h", record, "NULL"), "a=1,b=,a=NULL");
  EXPECT_EQ(Printed("%h", {}), "");
}

TEST(RecordFormat, ReadsTheEscapesOfPrintf) {
  EXPECT_EQ(Printed(R"(\x1f%k\001\0%v\r\n)", {}), std::string("\x1f\x01\0\r\n", 5));
}

TEST(RecordFormat, RefusesUnknownEscapes) {
  EXPECT_FALSE(RecordFormat::Parse("%x"));
  EXPECT_FALSE(RecordFormat::Parse("%"));
  EXPECT_FALSE(RecordFormat::Parse("\\q"));
}

}  // namespace
}  // namespace weir::cli
