// SPDX-License-Identifier: Apache-2.0
// What `weir dev start --secure` adds to a cluster: certificates, flags, the user admin, and
// settings for Kafka clients. All files are in the cluster's folder.
#pragma once

#include <string>

#include "cli/command/cluster.h"
#include "cli/dev/processes/dev_state.h"

namespace weir::cli {

// Gives the processes of a new cluster their security flags.
void MakeSecure(DevState& state);

// Makes all processes write the audit log to a topic too, where the console reads it. They must
// agree on that topic, so nothing changes while one of them is running.
void AddAuditTopicFlag(DevState& state);

// Creates the authority and the secrets that are missing, renews the certificates of admin and of
// the processes that do not run, and writes the client settings for the current ports.
Result<void> WriteSecurityFiles(const DevState& state, const std::string& folder);

// Unless it exists.
host::Task<int> CreateAdminUser(Cluster& cluster, std::string folder);

// Unless it exists.
host::Task<int> CreateAuditTopic(Cluster& cluster);

// All but the certificates: the authority stays for the next cluster in that folder.
void DeleteSecurityFiles(const DevState& state, const std::string& folder);

// Where the files are, and what they hold. Without the password.
std::string SecuritySummary(const std::string& folder);

}  // namespace weir::cli
