// SPDX-License-Identifier: Apache-2.0
// Whether a machine is fit for a service, point by point. Pure.
#pragma once

#include <string>
#include <vector>

#include "cli/check/machine.h"

namespace weir::cli {

// What a service will ask of its machine.
struct Needs {
  bool is_storage = true;
  std::vector<std::string> folders;
  std::vector<std::string> endpoints;
  // As the flags of these names.
  int64_t memory_mib = 0;
  int64_t min_free_mib = -1;
};

struct Verdict {
  // Failed: it would not start, or not work for long.
  enum class Status { kOk, kWarning, kFailed };

  std::string check;
  // A folder or an endpoint; empty: the machine.
  std::string subject;
  std::string found;
  Status status = Status::kOk;
  std::string advice;
};

std::vector<Verdict> Judge(const Machine& machine, const Needs& needs);

}  // namespace weir::cli
