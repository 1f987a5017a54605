// SPDX-License-Identifier: Apache-2.0
// Reads a registry through the routes that Confluent's and its look-alikes have in common. It
// blocks, so no event loop may call it.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "cli/schemas/import/source_client.h"
#include "common/base/error.h"
#include "common/schema/import/registry_copy.h"

namespace weir::cli {

struct SourceSelection {
  // NAME or PREFIX*. Empty: all subjects, and the settings of the registry and its contexts. The
  // versions that the selected ones reference are read in any case.
  std::vector<std::string> subjects;
  bool has_settings = true;
};

using SubjectsRead = std::function<void(size_t done, size_t total)>;

Result<schema::RegistryCopy> ReadSource(SourceClient& client, const SourceSelection& selection,
                                        const SubjectsRead& progress);

}  // namespace weir::cli
