// SPDX-License-Identifier: Apache-2.0
// What to tell somebody whose call failed in TLS, authentication or authorization. Pure.
#pragma once

#include <string>

#include "client/driver/failure.h"

namespace weir::cli {

// Lines that say what to do, each after a line end; empty for any other failure.
std::string AccessAdvice(const client::Failure& failure);

}  // namespace weir::cli
