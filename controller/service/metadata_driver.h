// SPDX-License-Identifier: Apache-2.0
// The machine that decides for the cluster, as this controller runs it.
#pragma once

#include "common/host/host.h"
#include "common/machine/machine_driver.h"
#include "controller/decide/metadata_machine.h"

namespace weir::service {

using MetadataDriver = machine::MachineDriver<decide::MetadataMachine>;

// What is too large for one entry is asked for until its last part is decided. The clock of `host`
// outlives `machine`.
void SubmitWhole(MetadataDriver* machine, host::Host host, const decide::Command& command,
                 MetadataDriver::Done done);

}  // namespace weir::service
