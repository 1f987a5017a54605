// SPDX-License-Identifier: Apache-2.0
// The service weir.node.v1.MirrorChanges, which only nodes may call. One strand.
#pragma once

#include "controller/service/feature.h"

namespace weir::service {

host::Methods MirrorChangeMethods(const ControllerCore& core);

}  // namespace weir::service
