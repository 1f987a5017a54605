// SPDX-License-Identifier: Apache-2.0
#include "controller/service/metadata_driver.h"

#include <utility>
#include <variant>

namespace weir::service {

void SubmitWhole(MetadataDriver* machine, host::Host host, const decide::Command& command,
                 MetadataDriver::Done done) {
  auto decided = [machine, host, command,
                  done = std::move(done)](MetadataDriver::Told told) mutable {
    const bool is_part = told.answer && std::holds_alternative<decide::DecidedInPart>(*told.answer);
    if (is_part) return SubmitWhole(machine, host, command, std::move(done));
    done(std::move(told));
  };
  machine->Submit(command, {host.clock.Now(), host.clock.WallNow()}, std::move(decided));
}

}  // namespace weir::service
