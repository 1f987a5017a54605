// SPDX-License-Identifier: Apache-2.0
// One shard's view of a mirror: its definition, and a client of its source. One strand.
#pragma once

#include <string>

#include "common/metadata/mirror.h"
#include "proto/admin/mirrors.pb.h"
#include "storage/kafka/client/client.h"
#include "storage/shard/shard_core.h"

namespace weir::mirror {

// Its copies share the client, which its owner closes.
struct Link {
  const storage::ShardCore* core = nullptr;
  std::string name;
  LogIndex created_in;
  admin::v1::MirrorSpec spec;
  admin::v1::MirrorSecrets secrets;
  kafka::client::Client client;

  // Null once it is deleted. It is valid until the next wait.
  const metadata::Mirror* mirror() const;
};

Link OpenLink(const storage::ShardCore& core, const metadata::Mirror& mirror);

// A source's topic of the same name must never replace this cluster's own audit log.
void ExcludeAuditTopic(const storage::ShardCore& core, admin::v1::MirrorSpec& spec);

// Whether a link that was opened for one serves for the other.
bool HasSameDefinition(const metadata::Mirror& a, const metadata::Mirror& b);

// Without a `cluster_id`, any cluster is accepted.
kafka::client::Config ClientConfigOf(const admin::v1::MirrorSource& source,
                                     const admin::v1::MirrorSecrets& secrets,
                                     std::string cluster_id);

}  // namespace weir::mirror
