// SPDX-License-Identifier: Apache-2.0
// Appends audit lines to the audit topic, through the internal port of a partition's leader. The
// lines of one process go to one partition, with the process's name as their key.
#pragma once

#include <string>
#include <vector>

#include "common/access/process/process_settings.h"
#include "common/base/callback.h"
#include "common/host/host.h"
#include "common/metadata/image.h"

namespace weir::access {

// `done` comes on the host's strand, never within the call.
void AppendToAuditTopic(host::Host host, const metadata::Image& image,
                        const ProcessSettings& settings, const std::vector<std::string>& lines,
                        Callback<void(Result<void>)> done);

}  // namespace weir::access
