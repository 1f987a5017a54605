// SPDX-License-Identifier: Apache-2.0
// Why a mirror does not copy something, and what its operator can do about it. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/base/time.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

using Cause = admin::v1::MirrorProblem::Cause;
using Causes = admin::v1::MirrorProblem;

struct Problem {
  Cause cause = Causes::CAUSE_UNSPECIFIED;
  // It may quote the source, so it need not be UTF-8.
  std::string message;
  // Empty: the usual one for the cause.
  std::string next_step = {};

  bool needs_action() const;
};

// At most about 1,000 bytes of UTF-8 without control characters, for a text that quotes somebody
// else.
std::string PrintableExcerpt(std::string_view text);

// For a failure of the Kafka client, or an error code of the source.
Problem SourceProblem(const Refusal& refusal);

// Without a topic, it concerns the whole mirror. Its texts are printable.
admin::v1::MirrorProblem MessageOf(const Problem& problem, const std::string& mirror,
                                   const std::string& topic, Duration age);

}  // namespace weir::mirror
