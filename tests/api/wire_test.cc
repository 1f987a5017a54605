// SPDX-License-Identifier: Apache-2.0
// All that any .proto of the tree offers is on record, and each kind of break is seen there.
// The public API and stored formats never lose a line. Those that the protocols between
// processes have lost are listed in retired.txt.
#include "tests/api/wire.h"

#include <glog/logging.h>
#include <google/protobuf/compiler/importer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <set>
#include <sstream>
#include <string_view>
#include <vector>

#include "tests/chaos/child.h"

namespace weir::wire {
namespace {

namespace fs = std::filesystem;
namespace protobuf = google::protobuf;

// A test's files are links into the source tree; the README's stands at the root.
fs::path Root() { return fs::canonical("README.md").parent_path(); }

std::string TextOf(const fs::path& path) {
  std::ostringstream text;
  text << std::ifstream(path).rdbuf();
  return text.str();
}

struct Edit {
  std::string name;
  std::string before;
  std::string after;
  std::string file = "proto/admin/admin.proto";
};

class Protos : public protobuf::compiler::SourceTree {
 public:
  void Apply(const Edit& edit) {
    std::string& text = Text(edit.file);
    const size_t at = text.find(edit.before);
    CHECK(at != std::string::npos) << edit.file << " lacks " << edit.before;
    text.replace(at, edit.before.size(), edit.after);
  }

  // By the files with these names, or else by all.
  Lines Offered(const std::set<std::string>& stems = {}) {
    protobuf::compiler::SourceTreeDescriptorDatabase sources(this);
    const protobuf::DescriptorPool pool(&sources);
    Lines lines;
    for (const fs::path& path : fs::recursive_directory_iterator(Root() / "proto")) {
      if (path.extension() != ".proto") continue;
      if (!stems.empty() && !stems.contains(path.stem().string())) continue;
      const auto* file = pool.FindFileByName(path.lexically_relative(Root()).string());
      CHECK(file != nullptr) << path << " does not compile";
      lines.merge(LinesOf(*file));
    }
    return lines;
  }

  protobuf::io::ZeroCopyInputStream* Open(const std::string& name) override {
    const std::string& text = Text(name);
    return new protobuf::io::ArrayInputStream(text.data(), static_cast<int>(text.size()));
  }

 private:
  std::string& Text(const std::string& name) {
    const fs::path folder = name.starts_with("google/") ? "/usr/include" : Root();
    return texts_.try_emplace(name, TextOf(folder / name)).first->second;
  }

  std::map<std::string, std::string> texts_;
};

Lines LinesIn(const std::string& record) {
  std::istringstream text(record);
  Lines lines;
  for (std::string line; std::getline(text, line);) {
    const std::string kind = line.substr(0, line.find(' '));
    if (kind == "method" || kind == "field" || kind == "value") lines.insert(line);
    // The record of an optional field stands for both of its lines.
    constexpr std::string_view kOptional = " optional";
    if (const size_t at = line.find(" optional "); kind == "field" && at != std::string::npos) {
      lines.insert(line.erase(at, kOptional.size()));
    }
  }
  return lines;
}

Lines Retired() { return LinesIn(TextOf(Root() / "tests/api/retired.txt")); }

Lines Recorded() {
  Lines lines = LinesIn(TextOf(Root() / "tests/api/offered.txt"));
  for (const fs::path& version : fs::directory_iterator(Root() / "tests/compat")) {
    if (!fs::exists(version / "surface.txt.xz")) continue;
    const chaos::Ended read = chaos::Run({"/usr/bin/xzcat", version / "surface.txt.xz"});
    CHECK(read.code == 0) << read.output;
    lines.merge(LinesIn(read.output));
  }
  for (const std::string& line : Retired()) lines.erase(line);
  return lines;
}

// The message or enum of a field or value, or the full name of a method.
std::string SubjectOf(const std::string& line) {
  const size_t begin = line.find(' ') + 1;
  return line.substr(begin, line.find(' ', begin) - begin);
}

std::string Without(const Lines& all, const Lines& some) {
  std::string rest;
  for (const std::string& line : all) {
    if (!some.contains(line)) rest += line + "\n";
  }
  return rest;
}

TEST(Wire, HasAllThatIsOnRecord) {
  const std::string lost = Without(Recorded(), Protos().Offered());
  EXPECT_TRUE(lost.empty()) << "mend the change, for peers rely on these:\n" << lost;
}

TEST(Wire, IsAllOnRecord) {
  const std::string added = Without(Protos().Offered(), Recorded());
  EXPECT_TRUE(added.empty()) << "add these lines to tests/api/offered.txt:\n" << added;
}

TEST(Wire, RetiresNothingPublicOrStored) {
  std::set<std::string> stored;
  for (const std::string& line : Protos().Offered(
           {"group_offsets", "restore_points", "routing", "schema_log", "share_state"})) {
    stored.insert(SubjectOf(line));
  }
  for (const std::string& line : Retired()) {
    const std::string subject = SubjectOf(line);
    EXPECT_TRUE(subject.contains("weir.node.") || subject.contains("weir.raft.")) << line;
    EXPECT_FALSE(stored.contains(subject)) << line;
  }
}

TEST(Wire, MayGrow) {
  Protos protos;
  protos.Apply({"Field", "message Topic {", "message Topic { bool more = 999;"});
  protos.Apply({"Value", "ELECTION_UNCLEAN = 2;", "ELECTION_UNCLEAN = 2; ELECTION_MORE = 99;"});
  protos.Apply({"Method", "service Nodes {", "service Nodes { rpc More(Node) returns (Node);"});
  EXPECT_EQ(Without(Recorded(), protos.Offered()), "");
}

std::vector<Edit> Breaks() {
  const std::string field = "int64 node_epoch = 3;";
  const std::string value = "ELECTION_UNCLEAN = 2;";
  return {
      {"FieldRemoved", field, "reserved 3;"},
      {"FieldRenamed", field, "int64 epoch = 3;"},
      {"FieldRenumbered", field, "int64 node_epoch = 999;"},
      {"FieldNarrowed", field, "int32 node_epoch = 3;"},
      {"FieldEncodedOtherwise", field, "sint64 node_epoch = 3;"},
      {"FieldRepeated", field, "repeated " + field},
      {"FieldInAChoice", field, "oneof choice { " + field + " }"},
      {"FieldRenamedInJson", field, "int64 node_epoch = 3 [json_name = 'epoch'];"},
      {"FieldUnpacked", "isr = 7;", "isr = 7 [packed = false];"},
      {"FieldWithoutPresence", "optional int64 clock_ahead_ms", "int64 clock_ahead_ms"},
      {"FieldOfAnotherMessage", "Node node = 1;", "Topic node = 1;"},
      {"NestedFieldRemoved", "bool learner = 6;", ""},
      {"ValueRemoved", value, ""},
      {"ValueRenamed", value, "ELECTION_ANY = 2;"},
      {"ValueRenumbered", value, "ELECTION_UNCLEAN = 99;"},
      {"MethodRemoved", "rpc GetNode(", "// rpc GetNode("},
      {"MethodRenamed", "rpc GetNode(", "rpc ReadNode("},
      {"RequestReplaced", "(GetNodeRequest)", "(Node)"},
      {"RequestStreamed", "(GetNodeRequest)", "(stream GetNodeRequest)"},
      {"ResponseReplaced", "(GetNodeResponse)", "(Node)"},
      {"ResponseStreamed", "(GetNodeResponse)", "(stream GetNodeResponse)"},
      {"ServiceRenamed", "service Nodes", "service Brokers"},
      {"PackageRenamed", "package google.rpc;", "package weir.rpc;", "proto/rpc/status.proto"},
      {"MapOfOtherValues", "<string, string>", "<string, int32>", "proto/rpc/status.proto"},
      {"StoredFieldRenumbered", "port = 3;", "port = 999;", "proto/metadata/records.proto"},
  };
}

class Break : public testing::TestWithParam<Edit> {};

TEST_P(Break, IsSeen) {
  Protos protos;
  protos.Apply(GetParam());
  EXPECT_NE(Without(Recorded(), protos.Offered()), "");
}

INSTANTIATE_TEST_SUITE_P(Wire, Break, testing::ValuesIn(Breaks()),
                         [](const auto& edit) { return edit.param.name; });

}  // namespace
}  // namespace weir::wire
