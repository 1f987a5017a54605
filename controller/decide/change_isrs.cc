// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/change_isrs.h"

#include <utility>

#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"

namespace weir::decide {

Decision Decide(const metadata::Image& tip, const ChangeIsrs& command, machine::Now now) {
  Draft draft(tip);
  for (const ChangeIsr& change : command.changes) {
    if (draft.is_full()) break;
    const Decision one = Decide(draft.image(), change, now);
    if (!one.entry) continue;
    for (const metadata::v1::Record& record : one.entry->records()) draft.Add(record);
  }
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
