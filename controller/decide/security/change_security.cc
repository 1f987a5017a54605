// SPDX-License-Identifier: Apache-2.0
#include <glog/logging.h>

#include <string>
#include <utility>
#include <variant>

#include "controller/decide/security/changes.h"
#include "controller/decide/security/decisions.h"
#include "controller/decide/security/removed_copies.h"

namespace weir::decide {

std::unexpected<Refusal> RefuseOverLimit(std::string_view holder, size_t limit,
                                         std::string_view things) {
  return Refuse(ErrorCode::kPolicyViolation, std::string(holder) + " can have at most " +
                                                 std::to_string(limit) + " " + std::string(things) +
                                                 ": remove some first");
}

Decision Decide(const metadata::Image& tip, const ChangeSecurity& command, Now now) {
  Draft draft(tip);
  Answer<Outcome> answer = std::visit(
      [&](const auto& change) {
        if constexpr (requires { AddChange(draft, change); }) {
          return AddChange(draft, change);
        } else {
          return AddChange(draft, change, now.wall);
        }
      },
      command.change);
  if (!answer) return {std::nullopt, std::move(answer)};
  ForgetRemovedCopies(tip.security, draft);
  CHECK(!draft.exceeds_bytes()) << "the limits keep a change within one entry";
  return std::move(draft).Finish(*std::move(answer));
}

}  // namespace weir::decide
