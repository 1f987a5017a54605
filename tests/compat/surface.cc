// SPDX-License-Identifier: Apache-2.0
#include "tests/compat/surface.h"

#include <glog/logging.h>
#include <google/protobuf/descriptor.h>

#include <algorithm>
#include <sstream>

#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/mirrors.pb.h"
#include "proto/admin/schemas.pb.h"
#include "proto/metadata/answers.pb.h"
#include "proto/metadata/records.pb.h"
#include "proto/node/coordination.pb.h"
#include "proto/node/replication.pb.h"
#include "proto/node/schema_log.pb.h"
#include "proto/node/session.pb.h"
#include "proto/raft/raft.pb.h"
#include "tests/api/wire.h"
#include "tests/chaos/child.h"

namespace weir::compat {
namespace {

using google::protobuf::FileDescriptor;

std::vector<const FileDescriptor*> Files() {
  return {admin::v1::GetClusterRequest::descriptor()->file(),
          admin::v1::Group::descriptor()->file(),
          admin::v1::Mirror::descriptor()->file(),
          admin::v1::Schema::descriptor()->file(),
          node::v1::SchemaRecord::descriptor()->file(),
          node::v1::Sight::descriptor()->file(),
          log::v1::LocateRequest::descriptor()->file(),
          metadata::v1::RequestAnswer::descriptor()->file(),
          metadata::v1::Record::descriptor()->file(),
          node::v1::FromFollower::descriptor()->file(),
          node::v1::FromNode::descriptor()->file(),
          raft::v1::Message::descriptor()->file()};
}

// The first word of what a line of --help describes, and its other name; nothing where it goes on
// with what an earlier line said.
std::vector<std::string> NamesIn(const std::string& line) {
  if (line.size() < 3 || !line.starts_with("  ") || line[2] == ' ') return {};
  std::stringstream names(line.substr(2, line.find(' ', 2) - 2));
  std::vector<std::string> found;
  for (std::string name; std::getline(names, name, ',');) found.push_back(name);
  return found;
}

// `path` is a command with the words that name it: its subcommands are looked at too.
void AddCommand(const std::vector<std::string>& path, Lines& lines) {
  std::vector<std::string> command = {chaos::PathOf("weir")};
  std::string name = "weir";
  for (const std::string& word : path) {
    command.push_back(word);
    name += " " + word;
  }
  command.push_back("--help");
  const chaos::Ended help = chaos::Run(command);
  CHECK(help.code == 0) << name << ": " << help.output;
  lines.insert(name);
  std::stringstream text(help.output);
  std::string part;
  for (std::string line; std::getline(text, line);) {
    if (!line.starts_with(" ")) part = line;
    for (const std::string& word : NamesIn(line)) {
      if (part == "Options:" || part == "Positionals:") lines.insert(name + " " + word);
      if (part != "Subcommands:") continue;
      std::vector<std::string> longer = path;
      longer.push_back(word);
      AddCommand(longer, lines);
    }
  }
}

// Flags of its own main and of its features, as gflags prints them: "    -name (what it means)
// ...".
void AddService(const std::string& program, Lines& lines) {
  std::stringstream text(chaos::Run({chaos::PathOf(program), "--help"}).output);
  bool is_own = false;
  for (std::string line; std::getline(text, line);) {
    if (line.starts_with("  Flags from ")) {
      is_own = line.contains(program + "/main.cc") || line.contains(" storage/features/");
    } else if (is_own && line.starts_with("    -")) {
      lines.insert(program + " " + line.substr(4, line.find(' ', 4) - 4));
    }
  }
}

void AddShape(const std::string& name, const Json& value, Lines& lines) {
  if (value.is_array()) {
    for (const Json& each : value) AddShape(name + "[]", each, lines);
  } else if (value.is_object()) {
    for (const auto& [member, held] : value.items()) {
      AddShape(name.empty() ? member : name + "." + member, held, lines);
      if (member == "key" && held.is_string()) {
        lines.insert(name + ".key is " + held.get<std::string>());
      }
    }
  } else if (!value.is_null()) {
    lines.insert(name + " " + (value.is_number() ? "number" : value.type_name()));
  }
}

}  // namespace

Lines OfferedMessages() {
  Lines lines;
  for (const FileDescriptor* file : Files()) lines.merge(wire::LinesOf(*file));
  return lines;
}

Lines OfferedCommands() {
  Lines lines;
  AddCommand({}, lines);
  AddService("controller", lines);
  AddService("storage", lines);
  return lines;
}

Lines ShapeOf(const Json& value) {
  Lines lines;
  AddShape("", value, lines);
  return lines;
}

std::string Missing(const Lines& before, const Lines& now) {
  std::string missing;
  for (const std::string& line : before) {
    if (!now.contains(line)) missing += line + "\n";
  }
  return missing;
}

Lines LinesIn(const std::string& text) {
  Lines lines;
  std::stringstream rest(text);
  for (std::string line; std::getline(rest, line);) {
    if (!line.empty() && !line.starts_with("#")) lines.insert(line);
  }
  return lines;
}

}  // namespace weir::compat
