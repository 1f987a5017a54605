// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/protobuf_schema.h"

#include <gmock/gmock.h>
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/stubs/logging.h>
#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "common/base/strings.h"
#include "common/schema/protobuf/schemas_fixture.h"

namespace weir::schema {
namespace {

using google::protobuf::FileDescriptorProto;
using testing::HasSubstr;

std::string Normalized(std::string_view declarations) {
  return MustParse(Proto3(declarations))->NormalizedText();
}

std::string ParseError(std::string_view text, const std::vector<Reference>& references = {}) {
  const Checked<SchemaPtr> schema = ParseProtobuf(text, references);
  return schema ? ErrorOf((*schema)->CheckAsNew()) : ErrorOf(schema);
}

std::string LimitError(std::string_view text) {
  const Checked<SchemaPtr> schema = ParseProtobuf(text, {});
  return !schema && schema.error().is_over_limit ? schema.error().reason : "not over a limit";
}

std::string Base64Of(const FileDescriptorProto& file) {
  return EncodeBase64(file.SerializeAsString());
}

std::string Base64Of(const std::string& text_format) {
  FileDescriptorProto file;
  CHECK(google::protobuf::TextFormat::ParseFromString(text_format, &file));
  return Base64Of(file);
}

FileDescriptorProto DescriptorOf(const SchemaPtr& schema) {
  FileDescriptorProto file;
  CHECK(file.ParseFromString(DecodeBase64(schema->SerializedText()).value()));
  return file;
}

std::string NameAt(const SchemaPtr& schema, const std::vector<int32_t>& indexes) {
  return schema->RecordName(indexes);
}

TEST(ProtobufSchema, KeepsItsSourceWithoutTheByteOrderMark) {
  const std::string text = "// Größe\r\nsyntax = \"proto3\";\r\nmessage A { /* x */ }\r\n";
  const SchemaPtr schema = MustParse("\xEF\xBB\xBF" + text);
  EXPECT_EQ(schema->Text(), text);
  EXPECT_EQ(schema->NormalizedText(), "syntax = \"proto3\";\n\nmessage A {\n}\n");
  EXPECT_GT(schema->memory_bytes(), text.size());
}

TEST(ProtobufSchema, EveryFormGivesTheSameNormalizedText) {
  for (const std::string_view text : {kProto3Schema, kProto2Schema, kWellKnownSchema}) {
    const SchemaPtr schema = MustParse(text);
    const SchemaPtr from_descriptor = MustParse(schema->SerializedText());
    EXPECT_EQ(from_descriptor->NormalizedText(), schema->NormalizedText());
    EXPECT_EQ(MustParse(from_descriptor->Text())->Text(), from_descriptor->Text());
    EXPECT_EQ(MustParse(schema->NormalizedText())->NormalizedText(), schema->NormalizedText());
  }
}

TEST(ProtobufSchema, PrintsADescriptorAsSource) {
  const std::string base64 = Base64Of(R"(
      name: "a/b.proto" package: "p" syntax: "proto3"
      message_type {
        name: "A"
        field { name: "b_c" number: 2 label: LABEL_REPEATED type_name: "A" json_name: "bC" }
        field { name: "d" number: 1 label: LABEL_OPTIONAL type: TYPE_BOOL json_name: "D" }
      })");
  const std::string text = R"(syntax = "proto3";
package p;

message A {
  repeated .p.A b_c = 2;
  bool d = 1 [json_name = "D"];
}
)";
  EXPECT_EQ(MustParse(base64)->Text(), text);
  const std::string unpadded = base64.substr(0, base64.find('='));
  EXPECT_EQ(MustParse(unpadded.substr(0, 20) + "\r\n" + unpadded.substr(20) + "\n")->Text(), text);
}

TEST(ProtobufSchema, NormalizesSpellings) {
  const std::vector<std::pair<std::string, std::string>> same = {
      {"package p; message A { A a = 1; }", "package p; message A { .p.A a = 1; }"},
      {"message A { int32 a_b = 1; }", R"(message A { int32 a_b = 1 [json_name = "aB"]; })"},
      {"message A { bool a = 1; oneof o { bool b = 2; bool c = 3; } }",
       "message A { oneof o { bool c = 3; bool b = 2; } bool a = 1; }"},
      {R"(import "google/type/date.proto"; import "google/type/money.proto";)",
       R"(import "google/type/money.proto"; import "google/type/date.proto";)"},
      {R"(option go_package = "a"; option java_package = "b";)",
       R"(option java_package = 'b'; option go_package = "\x61";)"},
      {"message A { reserved 1, 3, 2; }", "message A { reserved 1 to 3; }"},
      {"enum E { Z = 0; A = 1; B = 2; } enum F { Y = 0; }",
       "enum F { Y = 0; } enum E { Z = 0; B = 2; A = 1; }"},
      {"message A { map<bool, A> a = 1; message B {} map<bool, A> b = 2; }",
       "message A { map<bool, A> b = 2; message B {} map<bool, A> a = 1; }"},
      {"message A { map<string, A> m = 1; }",
       "message A { repeated MEntry m = 1; "
       "message MEntry { option map_entry = true; string key = 1; A value = 2; } }"},
  };
  for (const auto& [a, b] : same) EXPECT_EQ(Normalized(a), Normalized(b));
}

TEST(ProtobufSchema, KeepsDifferencesInMeaning) {
  const std::vector<std::pair<std::string, std::string>> different = {
      {"message A {} message B {}", "message B {} message A {}"},
      {"message A { map<bool, A> m = 1; message B {} }",
       "message A { message B {} map<bool, A> m = 1; }"},
      {"message A { int32 a = 1; }", "message A { optional int32 a = 1; }"},
      {"message A { int32 a = 1; }", R"(message A { int32 a = 1 [json_name = "b"]; })"},
      {"message A { int32 a = 1; }", "message A { int32 a = 1 [debug_redact = true]; }"},
      {"enum E { option allow_alias = true; Z = 0; A = 1; B = 1; }",
       "enum E { option allow_alias = true; Z = 0; B = 1; A = 1; }"},
  };
  for (const auto& [a, b] : different) EXPECT_NE(Normalized(a), Normalized(b));
}

TEST(ProtobufSchema, CustomOptionsSurviveBothForms) {
  const auto with = [](const std::string& options) {
    return MustParse(
        Proto3(R"(import "confluent/meta.proto"; message A { bool a = 1 [)" + options + "]; }"));
  };
  const SchemaPtr schema = with(R"((confluent.field_meta).tags = "PII",
      (confluent.field_meta).params = { key: "z" value: "1" }, (confluent.field_meta).doc = "",
      (confluent.field_meta).params = { key: "a" })");
  const std::string printed = R"((confluent.field_meta) = { params: [{ key: "a", value: "" }, )"
                              R"({ key: "z", value: "1" }], tags: ["PII"] })";
  EXPECT_THAT(schema->NormalizedText(), HasSubstr(printed));
  EXPECT_EQ(with(printed)->NormalizedText(), schema->NormalizedText());
  EXPECT_THAT(MustParse(schema->SerializedText())->Text(), HasSubstr(printed));
}

TEST(ProtobufSchema, FindsConfluentsOptionsInAPackageThatHidesThem) {
  EXPECT_THAT(Normalized(R"(package io.confluent.shop; import "confluent/meta.proto";
                            message A { bool a = 1 [(confluent.field_meta).doc = "d"]; })"),
              HasSubstr(R"([(.confluent.field_meta) = { doc: "d" }])"));
}

TEST(ProtobufSchema, RejectsAnOptionThatNoImportDeclares) {
  FileDescriptorProto file = DescriptorOf(MustParse(Proto3("message A {}")));
  file.mutable_options()->mutable_unknown_fields()->AddVarint(5000, 1);
  EXPECT_THAT(ParseError(Base64Of(file)), HasSubstr("field 5000 of google.protobuf.FileOptions"));
}

TEST(ProtobufSchema, IndexesSurviveEveryForm) {
  const SchemaPtr source = MustParse(Proto3(R"(package p; message First {}
      message A { map<bool, A> z = 9; message B { message C {} }
                  map<bool, A> y = 1; message D {} })"));
  for (const SchemaPtr& schema :
       {source, MustParse(source->SerializedText()), MustParse(source->NormalizedText())}) {
    EXPECT_EQ(NameAt(schema, {}), "p.First");
    EXPECT_EQ(NameAt(schema, {1, 1, 0}), "p.A.B.C");
    EXPECT_EQ(NameAt(schema, {1, 3}), "p.A.D");
    EXPECT_EQ(NameAt(schema, {1, 4}), "");
    EXPECT_EQ(NameAt(schema, {-1}), "");
  }
  // JavaScript's client does not count map entries.
  EXPECT_EQ(NameAt(source, {1, 0, 0}), "p.A.B.C");
}

TEST(ProtobufSchema, ImportsBuiltInFiles) {
  for (const std::string path :
       {"google/protobuf/api", "google/protobuf/descriptor", "google/protobuf/empty",
        "google/type/color", "google/type/datetime", "google/type/interval",
        "google/type/phone_number", "confluent/type/variant"}) {
    EXPECT_EQ(ParseError(Proto3("import \"" + path + ".proto\";")), "no error");
  }
  for (const std::string folder : {"type", "types"}) {
    const SchemaPtr schema =
        MustParse(Proto3("import 'confluent/" + folder +
                         "/decimal.proto'; message A { confluent.type.Decimal d = 1; }"));
    EXPECT_EQ(schema->Decode("\x0A\x02\x18\x02", {}).value(),
              R"({"d":{"value":"","precision":0,"scale":2}})");
  }
}

TEST(ProtobufSchema, AReferenceReplacesABuiltInFile) {
  const SchemaPtr own =
      MustParse(Proto3("package google.protobuf; message Timestamp { bool b = 1; }"));
  const SchemaPtr schema = MustParse(Proto3(R"(import "google/protobuf/timestamp.proto";
                                               message A { google.protobuf.Timestamp at = 1; })"),
                                     {{"google/protobuf/timestamp.proto", own}});
  EXPECT_EQ(schema->Decode("\x0A\x02\x08\x01", {}).value(), R"({"at":{"b":true}})");
}

TEST(ProtobufSchema, LinksEachFileOfManyDiamondsOnce) {
  std::vector<Reference> below;
  for (int level = 0; level < 30; ++level) {
    std::string text = "package p" + std::to_string(level) + ";";
    for (const Reference& each : below) text += "import '" + each.name + "';";
    const std::string inner = "p" + std::to_string(std::max(level - 1, 0));
    std::vector<Reference> both;
    for (const std::string name : {"L", "R"}) {
      const std::string type = level == 0 ? "bool" : inner + (name == "L" ? ".R" : ".L");
      both.push_back(
          {name + std::to_string(level),
           MustParse(Proto3(text + "message " + name + "{" + type + " f = 1; }"), below)});
    }
    below = both;
  }
  EXPECT_EQ(below[0].schema->Encode(R"({"f":{"f":{}}})", "").value().payload,
            std::string("\x0A\x02\x0A\x00", 4));
}

TEST(ProtobufSchema, ExplainsImportsThatDoNotFit) {
  EXPECT_THAT(ParseError(Proto3("import 'b.proto';")),
              HasSubstr("import \"b.proto\": the file is neither built in nor referenced"));
  const SchemaPtr old_c = MustParse(Proto3("message Old {}"));
  const SchemaPtr b = MustParse(Proto3("import 'c'; message B { New n = 1; }"),
                                {{"c", MustParse(Proto3("message New {}"))}});
  EXPECT_THAT(ParseError(Proto3("import 'b';"), {{"b", b}, {"c", old_c}}),
              HasSubstr("reference one version of each file"));
  EXPECT_THAT(ParseError(Proto3("import 'c';"), {{"c", b}}), HasSubstr("imports itself"));
}

TEST(ProtobufSchema, SaysWhereTheTextIsWrong) {
  EXPECT_EQ(ParseError(Proto3("message A { int32 a = 1 }")), "line 2, column 25: Expected \";\"");
  EXPECT_EQ(ParseError(Proto3("message A { B b = 1; }")),
            "line 2, column 13: \"B\" is not defined");
  EXPECT_THAT(ParseError("// x\nedition = \"2023\";"), HasSubstr("editions are not supported"));
  EXPECT_THAT(ParseError(Base64Of("syntax: 'editions'")), HasSubstr("editions are not supported"));
  EXPECT_THAT(ParseError(" \n"), HasSubstr("the schema is empty"));
  EXPECT_THAT(ParseError("string"), HasSubstr("neither source text nor a descriptor"));
  EXPECT_THAT(ParseError("// \xFF\n"), HasSubstr("not valid UTF-8"));
  EXPECT_THAT(ParseError("message A { option message_set_wire_format = true; }"),
              HasSubstr("MessageSet"));
}

TEST(ProtobufSchema, BoundsWhatWouldExhaustTheStackOrTheClock) {
  const auto nested = [](int depth) {
    return Repeated("message A {", depth) + Repeated("}", depth);
  };
  EXPECT_EQ(ParseError(nested(31)), "no error");
  EXPECT_THAT(LimitError(nested(32)), HasSubstr("at most 31 levels"));
  EXPECT_THAT(LimitError(nested(80'000)), HasSubstr("at most 100 levels"));
  EXPECT_THAT(LimitError("option (a) = {" + Repeated("a <", 100'000)), HasSubstr("100 levels"));
  EXPECT_THAT(LimitError("option (a)" + Repeated(".a", 100'000)), HasSubstr("200 dots"));
  EXPECT_THAT(LimitError("message " + Repeated("A", 600) + "{}"), HasSubstr("512 bytes"));
  EXPECT_THAT(LimitError("message A { reserved 1" + Repeated(",1", 2000) + "; }"),
              HasSubstr("comparisons"));
  EXPECT_THAT(ParseError("? {" + Repeated("{{}}", 250'000)), HasSubstr("line 1, column 1"));
}

TEST(ProtobufSchema, BoundsAChainOfMessagesOnlyInOptions) {
  std::string chain = "import 'google/protobuf/descriptor.proto'; message M2000 {}";
  for (int i = 0; i < 2000; ++i) {
    chain += "message M" + std::to_string(i) + "{ M" + std::to_string(i + 1) + " m = 1; }";
  }
  const auto with_option = [&](const std::string& type) {
    return Proto3(chain + "extend google.protobuf.FileOptions {" + type +
                  " o = 5000; } option (o) = {};");
  };
  EXPECT_EQ(ParseError(with_option("M1600")), "no error");
  EXPECT_THAT(LimitError(with_option("M0")), HasSubstr("at most 500 message types"));
}

TEST(ProtobufSchema, LogsNothing) {
  static int lines = 0;
  auto* const handler = google::protobuf::SetLogHandler(
      [](google::protobuf::LogLevel, const char*, int, const std::string&) { ++lines; });
  EXPECT_EQ(ParseError("message NoSyntax {}"), "no error");
  EXPECT_THAT(ParseError(Proto3(R"(import "confluent/meta.proto";
                                   option (confluent.file_meta) = { doc: "\xFF" };)")),
              HasSubstr("not valid UTF-8"));
  EXPECT_FALSE(MustParse(kProto3Schema)->Decode("\x72\x01\xFF", {}));
  google::protobuf::SetLogHandler(handler);
  EXPECT_EQ(lines, 0);
}

}  // namespace
}  // namespace weir::schema
