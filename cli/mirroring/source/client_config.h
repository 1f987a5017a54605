// SPDX-License-Identifier: Apache-2.0
// Reads a source's settings from the configuration file of a Java or librdkafka client. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/mirroring/source/source_settings.h"
#include "common/base/error.h"

namespace weir::cli {

struct ClientConfig {
  SourceSettings settings;
  // About settings of the connection that a mirror does not follow.
  std::vector<std::string> warnings;
};

// Keys that do not concern the connection are ignored. No error quotes a secret.
Result<ClientConfig> ParseClientConfig(std::string_view text);

}  // namespace weir::cli
