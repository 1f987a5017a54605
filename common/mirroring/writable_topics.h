// SPDX-License-Identifier: Apache-2.0
// The topics that this cluster's applications write, whose rights no source takes over. Pure.
#pragma once

#include <set>
#include <string>

#include "common/metadata/image.h"

namespace weir::mirror {

inline std::set<std::string> WritableTopicsOf(const metadata::Image& image) {
  std::set<std::string> writable;
  for (const auto& [name, id] : image.topic_ids) {
    if (!name.starts_with("__") && !image.IsMirrored(id)) writable.insert(name);
  }
  return writable;
}

}  // namespace weir::mirror
