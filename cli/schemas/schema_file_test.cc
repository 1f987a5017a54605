// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/schema_file.h"

#include <gtest/gtest.h>

#include "cli/schemas/schema_words.h"

namespace weir::cli {
namespace {

// The type, or the error.
std::string TypeIn(std::string_view bytes, const std::string& file = "-") {
  const auto read = SchemaIn(bytes, {.file = file});
  return read ? WordOf(read->type()) : read.error().message;
}

TEST(SchemaFile, HasTheTypeOfItsExtensionOrContent) {
  EXPECT_EQ(TypeIn(R"({"type": "string"})", "A.AVSC"), "AVRO");
  EXPECT_EQ(TypeIn(R"({"type": "record", "properties": {}})", "a.json"), "AVRO");
  EXPECT_EQ(TypeIn(R"(["null", "int"])"), "AVRO");
  EXPECT_EQ(TypeIn(R"({"type": "object"})"), "JSON");
  EXPECT_EQ(TypeIn(R"({"$schema": "x", "type": "string"})"), "JSON");
  EXPECT_EQ(TypeIn("true", "a.json"), "JSON");
  EXPECT_EQ(TypeIn("// {\nmessage M {}"), "PROTOBUF");
  EXPECT_EQ(WordOf(SchemaIn("{}", {.file = "a.proto", .type = "Json"})->type()), "JSON");
}

TEST(SchemaFile, SaysWhyItCannotBeUsed) {
  for (const auto& [bytes, words] : std::vector<std::pair<std::string, std::string>>{
           {R"({"type": "string"})", "give --type avro or --type json"},
           {" /* */\n", "standard input: it is empty"},
           {"/* a\nb */ {,}", "line 2, column 7"},
           {R"({"id": 1, "schema": "\"int\""})", "jq -r .schema"},
           {std::string(100'000, '['), "levels deep"},
           {std::string((1 << 20) + 1, 'a'), "at most 1048576 bytes"}}) {
    EXPECT_TRUE(TypeIn(bytes).contains(words)) << TypeIn(bytes);
  }
  EXPECT_TRUE(TypeIn("protocol P {}", "a.avdl").contains("Avro IDL"));
}

TEST(SchemaFile, HasBlanksInPlaceOfCommentsInJson) {
  EXPECT_EQ(SchemaIn(R"(/**/"a\"//b"// c)", {.file = "-"})->text(), R"(    "a\"//b"    )");
}

TEST(SchemaFile, TakesReferencesToSubjectsOfAnyName) {
  EXPECT_EQ(WordOf(*ParseSchemaReference("a.proto=:.c:x=y")), "a.proto=:.c:x=y@latest");
  EXPECT_EQ(ParseSchemaReference("n=me@example@7")->subject(), "me@example");
  for (const char* text : {"n", "=s", "n=", "n=@1", "n=s@0", "n=s@first"}) {
    EXPECT_FALSE(ParseSchemaReference(text)) << text;
  }
}

}  // namespace
}  // namespace weir::cli
