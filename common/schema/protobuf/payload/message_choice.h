// SPDX-License-Identifier: Apache-2.0
// Finds the message that a record's indexes name. Some clients count the hidden entries of map
// fields among the nested messages and others do not. So the indexes can fit several messages.
// Pure.
#pragma once

#include <string_view>
#include <vector>

#include "common/schema/protobuf/payload/type_table.h"

namespace weir::schema::protobuf {

// All that the indexes can mean. Empty if they can mean only what TypeTable::Resolve returns.
std::vector<const MessageType*> CandidateMessages(const TypeTable& table, MessageIndexes indexes);

// The only candidate that fits the payload. The problem is undecidable if several do.
Checked<const MessageType*> ChooseMessage(const TypeTable& table, MessageIndexes indexes,
                                          std::string_view payload);

}  // namespace weir::schema::protobuf
