// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/manifest_files.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "cli/manifest/format/rendering.h"
#include "common/base/strings.h"
#include "common/input/bounded_read.h"

namespace weir::cli::manifest {
namespace {

namespace fs = std::filesystem;

constexpr char kStandardInput[] = "<stdin>";
// Links to directories can make a small tree look endless.
constexpr size_t kDirectoryEntriesMax = 200'000;

bool IsYamlFile(const fs::path& path) {
  const std::string extension = LowerCase(path.extension().string());
  return extension == ".yaml" || extension == ".yml";
}

// Hidden entries are those of git and editors, and Kubernetes' second copy of a ConfigMap.
Result<std::set<std::string>> FilesBelow(const std::string& directory) {
  std::set<std::string> files;
  std::error_code failure;
  fs::recursive_directory_iterator at(directory, fs::directory_options::follow_directory_symlink,
                                      failure);
  for (size_t count = 0; !failure && at != fs::recursive_directory_iterator();
       at.increment(failure)) {
    if (++count > kDirectoryEntriesMax) {
      return Invalid(directory + " has more than " + std::to_string(kDirectoryEntriesMax) +
                     " entries: name the directories that hold the manifests");
    }
    std::error_code ignored;
    if (at->path().filename().string().starts_with('.')) {
      at.disable_recursion_pending();
    } else if (IsYamlFile(at->path()) && !at->is_directory(ignored)) {
      files.insert(at->path().string());
    }
  }
  if (failure) return Invalid("cannot read all of " + directory + ": " + failure.message());
  if (files.empty()) return Invalid(directory + " has no file that ends in .yaml or .yml");
  return files;
}

void CheckForPruning(Manifest& manifest, const std::string& file, const std::string& content,
                     bool defines_nothing) {
  if (defines_nothing) {
    manifest.mistakes.push_back({{file, 1},
                                 "this file defines nothing, and --prune would delete what it "
                                 "used to define: restore it, or remove it"});
  }
  const std::string text = "\n" + std::string(content);
  const size_t mark = text.find("\n" + std::string(kIncompleteMark));
  if (mark == std::string::npos) return;
  const auto line = static_cast<int>(std::ranges::count(text.substr(0, mark + 1), '\n'));
  manifest.mistakes.push_back({{file, line},
                               "this export is incomplete, and --prune could delete what it lacks: "
                               "add that, and remove these comments"});
}

void AddFile(Manifest& manifest, const std::string& file, bool will_prune) {
  const Result<std::string> content = file == kStandardInput
                                          ? input::ReadStandardInput(input::kManifest)
                                          : input::ReadFile(file, input::kManifest);
  if (!content) return manifest.mistakes.push_back({{}, content.error().message});
  const size_t before = manifest.objects.size() + manifest.mistakes.size();
  ParseInto(manifest, file, *content,
            [](const std::string& path) { return input::ReadFile(path, input::kPem); });
  const bool defines_nothing = manifest.objects.size() + manifest.mistakes.size() == before;
  if (will_prune) CheckForPruning(manifest, file, *content, defines_nothing);
}

}  // namespace

Manifest ReadManifest(const std::vector<std::string>& paths, bool will_prune) {
  Manifest manifest;
  // A file may be named both by itself and through its directory.
  std::set<std::string> seen;
  for (const std::string& path : paths) {
    std::error_code ignored;
    Result<std::set<std::string>> files =
        std::set<std::string>{path == "-" ? kStandardInput : path};
    if (path != "-" && fs::is_directory(path, ignored)) files = FilesBelow(path);
    if (!files) {
      manifest.mistakes.push_back({{}, files.error().message});
      continue;
    }
    for (const std::string& file : *files) {
      if (manifest.is_beyond_limits()) break;
      const std::string real = fs::canonical(file, ignored).string();
      if (seen.insert(real.empty() ? file : real).second) AddFile(manifest, file, will_prune);
    }
  }
  if (manifest.is_beyond_limits()) {
    manifest.mistakes.insert(manifest.mistakes.begin(),
                             {{}, "the input was not read to its end, because of these errors"});
  }
  // It is what a failed command leaves in a pipe.
  if (manifest.objects.empty() && manifest.mistakes.empty()) {
    manifest.mistakes.push_back({{}, "the input defines nothing; weir export shows the format"});
  }
  return manifest;
}

Result<std::string> ReadSecret(const SecretReference& reference) {
  // It may be a private key, with certificates beside it.
  if (reference.is_file) return input::ReadFile(reference.name, input::kPem);
  const char* value = std::getenv(reference.name.c_str());
  if (value != nullptr) return std::string(value);
  // The name is left out, since it may be the secret itself, put there by a template.
  return Invalid("the environment has no variable of this name; write the name without $");
}

}  // namespace weir::cli::manifest
