// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_bucket.h"

#include <algorithm>
#include <iterator>
#include <string_view>
#include <vector>

namespace weir::cli {
namespace {

bool IsBucketFlag(const std::string& word) { return word.starts_with("--bucket"); }

std::string WithAbsolutePath(const std::string& flag, std::string value,
                             const std::string& working_directory) {
  constexpr std::string_view kFile = "file:";
  const bool is_credentials_file = flag == "bucket_credentials" && value.starts_with(kFile);
  if (!is_credentials_file && flag != "bucket_ca") return value;
  const size_t path = is_credentials_file ? kFile.size() : 0;
  if (value[path] != '/' && value[path] != '~') value.insert(path, working_directory + "/");
  return value;
}

}  // namespace

Result<bool> SetBucketFlags(DevState& state, const DevBucketFlags& flags,
                            const std::string& working_directory) {
  std::vector<std::string> words;
  for (const auto& [flag, value] : flags) {
    if (value.empty()) continue;
    words.push_back("--" + flag + "=" + WithAbsolutePath(flag, value, working_directory));
  }
  if (words.empty()) return false;
  for (const std::string required : {"bucket", "bucket_credentials"}) {
    if (flags.contains(required) && !flags.at(required).empty()) continue;
    return Fail(Error::Kind::kInvalid,
                "a bucket needs both --bucket and --bucket-credentials, as in --bucket "
                "s3://NAME/PREFIX --bucket-credentials file:PATH");
  }
  bool has_changed = false;
  for (DevProcess& process : state.processes) {
    if (process.is_controller()) continue;
    std::vector<std::string> before;
    std::ranges::copy_if(process.command, std::back_inserter(before), IsBucketFlag);
    has_changed |= before != words;
    std::erase_if(process.command, IsBucketFlag);
    process.command.insert(process.command.end(), words.begin(), words.end());
  }
  return has_changed;
}

}  // namespace weir::cli
