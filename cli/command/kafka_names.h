// SPDX-License-Identifier: Apache-2.0
// What to write instead of a command or option of Kafka's tools. These are hints, not aliases: most
// differ in more than their name, as --bootstrap-server does in its port. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

// One line for each of Kafka's names among `unknown`, the words that were not understood by
// `command`, which is a path such as "weir topic create".
std::vector<std::string> HintsForKafkaNames(std::string_view command,
                                            const std::vector<std::string>& unknown);

}  // namespace weir::cli
