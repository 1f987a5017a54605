// SPDX-License-Identifier: Apache-2.0
// Reads manifests, and reports every mistake that can be found without a cluster. Pure: it reads
// files of certificates through a function, and no secret at all.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "cli/manifest/format/object.h"

namespace weir::cli::manifest {

struct Manifest {
  Objects objects;
  Diagnostics mistakes;
  // The limits on these hold for all files together.
  size_t expanded_bytes = 0;
  size_t acl_count = 0;

  // A limit is passed, which a mistake reports, so reading on would only cost time and memory.
  bool is_beyond_limits() const;
};

using FileReader = std::function<Result<std::string>(const std::string& path)>;

// Adds the objects of one file. Paths in it are relative to the directory of `file`.
void ParseInto(Manifest& manifest, const std::string& file, std::string_view content,
               const FileReader& read_file);

// The name under which the cluster lists the object.
Result<std::string> NormalName(Kind kind, const std::string& name);

}  // namespace weir::cli::manifest
