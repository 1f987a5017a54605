// SPDX-License-Identifier: Apache-2.0
// Reads all that an import will write, so that a source that fails changes nothing. The schemas'
// texts stay with the client. On the host's strand.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "cli/schemas/import/source_client.h"
#include "common/host/host.h"
#include "common/schema/import/registry_copy.h"

namespace weir::cli {

struct SourceSelection {
  // NAME or PREFIX*. Empty: all subjects, and the settings of the registry and its contexts. The
  // versions that the selected ones reference are read in any case.
  std::vector<std::string> subjects;
  bool has_settings = true;
};

// Why a version or a setting is not imported.
struct ImportConflict {
  // It is empty for the registry's settings.
  std::string subject;
  std::optional<int32_t> version;
  std::optional<int32_t> id;
  std::string reason;
};

// All names are the source's.
struct SourceOutline {
  std::vector<std::string> subjects;
  int64_t version_count = 0;
  // By subject, by ":.CONTEXT:", and under the empty name those of the registry.
  std::map<std::string, weir::admin::v1::SchemaSettings> settings;
  // The subjects and settings that the source lists, but does not give.
  std::vector<ImportConflict> unreadable;
  // By context, the ids of the versions that it gives.
  std::map<std::string, std::set<int32_t>> ids;
  // By context, the highest id that it has given out, as far as it tells.
  std::map<std::string, int32_t> max_ids;
};

host::Task<Answer<SourceOutline>> ReadSource(host::Host host, SourceClient& client,
                                             SourceSelection selection);

}  // namespace weir::cli
