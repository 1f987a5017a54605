// SPDX-License-Identifier: Apache-2.0
// A mirror's fields as the message of the admin API, and back. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/manifest/format/object.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli::manifest {

admin::MirrorSpec SpecOf(const Values& fields);
// Without those that have their default.
Values FieldsOf(admin::MirrorSpec spec);

// The keys of the secrets with which the mirror logs in.
std::vector<std::string> SecretsNeededBy(const Object& mirror);

}  // namespace weir::cli::manifest
