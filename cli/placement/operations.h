// SPDX-License-Identifier: Apache-2.0
// Operations as commands show them, and wait for them.
#pragma once

#include <string>

#include "cli/command/cluster.h"
#include "proto/admin/operations.pb.h"

namespace weir::cli {

// 3 of "operations/3"; null of no name.
Json NumberOf(const std::string& operation);

// A number for programs, "1.2 MB" for people.
Json BytesFor(const Common& common, int64_t bytes);

// "3 of 12 partitions, 1.2 MB of 4.0 MB".
std::string ProgressOf(const admin::v1::Operation& operation);
Json ObjectOf(const Common& common, const admin::v1::Operation& operation);
Listing ListingOf(const Common& common,
                  const google::protobuf::RepeatedPtrField<admin::v1::PartitionMove>& moves);

// What --throttle says, in bytes a second.
Result<int64_t> ParseThrottle(const std::string& text);

// With a progress bar, until it is done or `deadline` has come; how it is then.
host::Task<client::Outcome<admin::v1::Operation>> Follow(Cluster& cluster, std::string name,
                                                         Instant deadline);
// kOk if it has succeeded; else says what became of it.
int ExitCodeOf(const admin::v1::Operation& operation);

}  // namespace weir::cli
