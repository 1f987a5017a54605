// SPDX-License-Identifier: Apache-2.0
// Who it may be that speaks something else than Kafka's protocol at its port, so that an operator
// is told what to mend. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::kafka {

// `beginnings`: the first eight bytes of a connection. What they look like, and what would
// be right; "" where they look like nothing that is known.
std::string WordsForStranger(std::string_view beginnings);

// What a client calls itself, fit for one line of a log.
std::string NameOfClient(std::string_view client_id);

}  // namespace weir::kafka
