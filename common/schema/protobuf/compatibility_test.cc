// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "common/schema/limits.h"
#include "common/schema/protobuf/schemas_fixture.h"

namespace weir::schema {
namespace {

using testing::HasSubstr;

std::string Refusals(const SchemaPtr& reader, const SchemaPtr& writer, bool is_forward) {
  std::string text;
  for (const Problem& problem : reader->Incompatibilities(*writer, {.is_forward = is_forward})) {
    EXPECT_FALSE(problem.path.empty() || problem.cure.empty()) << problem.ToString();
    text += problem.ToString() + "\n";
  }
  return text;
}

SchemaPtr WithFields(const std::string& fields) {
  return MustParse("package p; message A {" + fields +
                   "} message B {} message C {} enum E {X = 0;}");
}

// An empty expectation means that the change is compatible.
struct Change {
  std::string before;
  std::string after;
  std::string backward;
  std::string forward;
};

void ExpectRefusal(const std::string& actual, const std::string& expected) {
  EXPECT_THAT(actual, HasSubstr(expected));
  EXPECT_EQ(actual.empty(), expected.empty()) << actual;
}

void ExpectChanges(const std::vector<Change>& changes) {
  for (const Change& change : changes) {
    SCOPED_TRACE(change.before + " -> " + change.after);
    const SchemaPtr before = WithFields(change.before);
    const SchemaPtr after = WithFields(change.after);
    ExpectRefusal(Refusals(after, before, false), change.backward);
    ExpectRefusal(Refusals(before, after, true), change.forward);
  }
}

TEST(ProtobufCompatibility, ScalarsMayChangeWithinTheirGroup) {
  const std::map<std::string, int> groups = {
      {"int32", 0},   {"int64", 0},    {"uint32", 0},  {"uint64", 0},   {"bool", 0},  {"E", 0},
      {"sint32", 1},  {"sint64", 1},   {"string", 2},  {"bytes", 2},    {"float", 3}, {"double", 4},
      {"fixed32", 5}, {"sfixed32", 5}, {"fixed64", 6}, {"sfixed64", 6}, {"B", 7},     {"C", 8}};
  std::map<std::string, SchemaPtr> schemas;
  for (const auto& [type, group] : groups)
    schemas[type] = WithFields("optional " + type + " a = 1;");
  for (const auto& [reader, reader_group] : groups) {
    for (const auto& [writer, writer_group] : groups) {
      EXPECT_EQ(Refusals(schemas[reader], schemas[writer], false).empty(),
                reader_group == writer_group)
          << reader << " reads " << writer;
    }
  }
}

TEST(ProtobufCompatibility, ComparesFieldsByNumber) {
  const std::string retyped = "p.A.b: the type of field 1 changed from int32 to string; keep";
  ExpectChanges({
      {"optional int32 a = 1;", "optional int32 b = 1; optional string c = 2;", "", ""},
      {"optional int32 a = 1;", "optional string b = 1;", retyped, retyped},
      {"optional string a = 1; optional B b = 2;", "repeated string a = 1; repeated B b = 2;", "",
       ""},
      {"optional E a = 1;", "repeated E a = 1;", "became repeated", "became repeated"},
      {"map<int32, B> a = 1;", "map<int64, B> renamed = 1;", "", ""},
      {"map<int32, B> a = 1;", "", "", ""},
      {"map<int32, B> a = 1;", "map<int32, C> a = 1;", "to map<int32, p.C>", "to map<int32, p.C>"},
      {"map<int32, B> a = 1;", "repeated B a = 1;", "to p.B", "to p.B"},
      {"enum F { Y = 0; } optional F a = 1;", "enum G { Z = 5; } optional G a = 1;", "", ""},
      {"", "required int32 a = 1;", "added as required", "added as required"},
      {"required int32 a = 1;", "", "is removed", "is removed"},
      {"required int32 a = 1;", "optional int32 a = 1;", "no longer required",
       "no longer required"},
  });
}

TEST(ProtobufCompatibility, GuardsOneofs) {
  const std::string both = "oneof o { bool a = 1; bool b = 2; }";
  ExpectChanges({
      {"", both, "", ""},
      {both, "oneof renamed { bool a = 1; bool b = 2; }", "", ""},
      {"optional bool a = 1;", both, "", ""},
      {"oneof o { bool a = 1; }", both, "", "p.A.b: field 2 was added to the oneof o"},
      {both, "oneof o { bool a = 1; }", "p.A.b: field 2 was removed from the oneof o", ""},
      {"optional bool a = 1; optional bool b = 2;", both, "together with another field", ""},
      {both, "optional bool a = 1; optional bool b = 2;", "", "moved out of the oneof o"},
      {"oneof o { bool a = 1; } optional bool b = 2;", both, "which existed before", ""},
  });
}

TEST(ProtobufCompatibility, MessagesMayBeAddedOrMovedButNotRemoved) {
  ExpectChanges({
      {"", "message N {}", "", "p.A.N: the message was added"},
      {"message N {}", "", "p.A.N: the message was removed", ""},
      {"message M {} message N {}", "message N {} message M {}", "", ""},
      {"message N { optional bool a = 1; }", "message N { optional float a = 1; }", "p.A.N.a",
       "p.A.N.a"},
  });
  EXPECT_THAT(Refusals(MustParse("message A {}"), WithFields(""), false),
              testing::StartsWith("package: the package changed from p to none"));
}

TEST(ProtobufCompatibility, FollowsFieldsIntoImportedAndRecursiveMessages) {
  const auto with_import = [](const std::string& type) {
    return MustParse(Proto3("import 'b'; message A { A a = 1; map<bool, B> b = 2; }"),
                     {{"b", MustParse(Proto3("message B { B b = 1; " + type + " c = 2; }"))}});
  };
  EXPECT_EQ(Refusals(with_import("int64"), with_import("int32"), false), "");
  EXPECT_THAT(Refusals(with_import("float"), with_import("int32"), false), HasSubstr("B.c: "));
}

TEST(ProtobufCompatibility, ReportsAtMostSoManyProblems) {
  std::string fields;
  for (int i = 1; i < 50; ++i) {
    fields += "required bool f" + std::to_string(i) + " = " + std::to_string(i) + ";";
  }
  EXPECT_EQ(WithFields(fields)->Incompatibilities(*WithFields(""), {}).size(),
            kIncompatibilitiesMax);
}

TEST(ProtobufCompatibility, AFieldsMessageMayMoveToAnotherPackageWithItsFields) {
  const auto with = [](const std::string& package, const std::string& type) {
    const SchemaPtr money =
        MustParse(Proto3("package " + package + "; message Money { " + type + " cents = 1; }"));
    return MustParse(Proto3("import \"m\"; message A { " + package + ".Money total = 1; }"),
                     {{"m", money}});
  };
  EXPECT_EQ(Refusals(with("b", "int32"), with("a", "int32"), false), "");
  EXPECT_THAT(Refusals(with("b", "string"), with("a", "int32"), false), HasSubstr("cents"));
}

}  // namespace
}  // namespace weir::schema
