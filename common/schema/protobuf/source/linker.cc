// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/source/linker.h"

#include <glog/logging.h>

#include <optional>
#include <tuple>

#include "common/schema/limits.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/source/builtin_files.h"

namespace weir::schema::protobuf {
namespace {

// Clients expect this name of a schema's own file.
constexpr const char* kFileName = "default";
// Built-in files import each other below the last reference.
constexpr size_t kImportDepthMax = kReferenceDepthMax + 4;

class FirstLinkError : public pb::DescriptorPool::ErrorCollector {
 public:
  explicit FirstLinkError(const pb::compiler::SourceLocationTable& locations)
      : locations_(locations) {}

  void AddError(const std::string& /*file_name*/, const std::string& element_name,
                const pb::Message* descriptor, ErrorLocation location,
                const std::string& message) override {
    if (problem_) return;
    int line = 0;
    int column = 0;
    const bool is_located = locations_.Find(descriptor, location, &line, &column) ||
                            locations_.FindImport(descriptor, element_name, &line, &column);
    problem_ = Problem{is_located ? SourcePosition(line, column) : Legible(element_name),
                       AsReason(message)};
  }

  Problem problem() const { return problem_.value_or(Problem{"", "the file cannot be linked"}); }

 private:
  const pb::compiler::SourceLocationTable& locations_;
  std::optional<Problem> problem_;
};

std::string ImportStatement(const std::string& path) { return "import \"" + Legible(path) + "\""; }

}  // namespace

Linker::Linker(const Imports& imports) : imports_(imports), pool_(&OptionsPool()) {}

Checked<const pb::FileDescriptor*> Linker::Link(ParsedFile& file) {
  file.proto.set_name(kFileName);
  has_custom_options_ = file.has_custom_options;
  if (auto linked = LinkImports(file.proto); !linked) return std::unexpected(linked.error());
  if (has_custom_options_) {
    option_messages_.Add(file.proto);
    if (auto bounded = option_messages_.Check(); !bounded) return std::unexpected(bounded.error());
  }
  return Build(file.proto, file.locations);
}

std::vector<const pb::FileDescriptor*> Linker::FilesForAny() {
  if (pool_.FindMessageTypeByName("google.protobuf.Any") == nullptr) return {};
  for (const std::string name :
       {"duration", "empty", "field_mask", "struct", "timestamp", "wrappers"}) {
    // It fails if the schema declares such a type itself, and then that one counts.
    std::ignore = LinkImport("google/protobuf/" + name + ".proto");
  }
  return files_;
}

Checked<void> Linker::LinkImports(const pb::FileDescriptorProto& file) {
  for (const std::string& path : file.dependency()) {
    if (auto linked = LinkImport(path); !linked) return linked;
  }
  return {};
}

Checked<void> Linker::LinkImport(const std::string& path) {
  if (linked_paths_.contains(path)) return {};
  pb::FileDescriptorProto file;
  if (const auto reference = imports_.find(path); reference != imports_.end()) {
    CHECK(file.ParseFromString(*reference->second));
  } else if (const pb::FileDescriptorProto* builtin = FindBuiltinFile(path)) {
    file = *builtin;
  } else if (OptionsPool().FindFileByName(path) != nullptr) {
    return {};
  } else {
    return Reject(ImportStatement(path), "the file is neither built in nor referenced",
                  "register it under a subject, and add a reference with this path as its name");
  }
  if (!open_paths_.insert(path).second) {
    return Reject(ImportStatement(path), "the file imports itself",
                  "give each referenced file a path of its own");
  }
  if (open_paths_.size() > kImportDepthMax) {
    return OverLimit(
        ImportStatement(path),
        "imports may be nested at most " + std::to_string(kReferenceDepthMax) + " levels deep");
  }
  if (auto linked = LinkImports(file); !linked) return linked;
  open_paths_.erase(path);
  file.set_name(path);
  if (has_custom_options_) option_messages_.Add(file);
  if (const auto built = Build(file, {}); !built) {
    return Reject(ImportStatement(path), built.error().ToString(),
                  "reference one version of each file, under one path");
  }
  linked_paths_.insert(path);
  return {};
}

Checked<const pb::FileDescriptor*> Linker::Build(
    const pb::FileDescriptorProto& file, const pb::compiler::SourceLocationTable& locations) {
  FirstLinkError error(locations);
  const pb::FileDescriptor* built = pool_.BuildFileCollectingErrors(file, &error);
  if (built == nullptr) return std::unexpected(error.problem());
  files_.push_back(built);
  return built;
}

}  // namespace weir::schema::protobuf
