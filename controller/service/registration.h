// SPDX-License-Identifier: Apache-2.0
// What a node says of itself as its session begins. Pure.
#pragma once

#include <expected>

#include "common/base/ids.h"
#include "common/host/network.h"
#include "common/metadata/image.h"
#include "controller/decide/commands.h"
#include "proto/node/session.pb.h"

namespace weir::service {

// As a command for the metadata machine of this cluster; or what the node is told where it cannot
// be one. Whether its session is alive is the caller's to say.
std::expected<decide::RegisterNode, host::CallStatus> RegistrationOf(
    const node::v1::Register& hello, const metadata::Image& image);

}  // namespace weir::service
