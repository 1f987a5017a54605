// SPDX-License-Identifier: Apache-2.0
// A measurement as numbers for programs, and with plots for people. Pure.
#pragma once

#include <string>

#include "cli/bench/measurement.h"
#include "cli/output/listing.h"

namespace weir::cli {

Json ReportOf(const Measurement& measured);

// Within 80 columns. `latency` says from when to when it was taken.
std::string PlottedReport(const Measurement& measured, const std::string& latency,
                          const Terminal& terminal);

}  // namespace weir::cli
