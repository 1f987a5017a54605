// SPDX-License-Identifier: Apache-2.0
// Lets a command acknowledge only the records that the reader of its output has taken.
#pragma once

#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::cli {

// If standard output is a pipe, waits until it is read. Returns false if its reader has closed it.
host::Task<bool> AwaitReaderOfOutput(host::Host host, bool is_one_record);

}  // namespace weir::cli
