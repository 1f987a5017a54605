// SPDX-License-Identifier: Apache-2.0
// One request to the schema registry of a mirror's source, with its login and its authorities. On
// the host's strand.
#pragma once

#include <string>

#include "common/base/error_code.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

// Returns the body. Its errors are those of SourceRegistry::Get.
host::Task<Answer<std::string>> GetFromRegistry(host::Host host, admin::v1::MirrorSource source,
                                                admin::v1::MirrorSecrets secrets,
                                                std::string route);

// Whether a registry responds at the URL, and accepts the login.
host::Task<Answer<void>> ProbeRegistry(host::Host host, admin::v1::MirrorSource source,
                                       admin::v1::MirrorSecrets secrets);

}  // namespace weir::mirror
