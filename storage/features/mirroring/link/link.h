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
  // It also excludes this cluster's audit topic, so it is not what is stored or shown.
  admin::v1::MirrorSpec spec;
  admin::v1::MirrorSecrets secrets;
  kafka::client::Client client;
  // As the operator has written them.
  google::protobuf::RepeatedPtrField<std::string> stated_excluded_topics;

  // Null once it is deleted. It is valid until the next wait.
  const metadata::Mirror* mirror() const;
};

Link OpenLink(const storage::ShardCore& core, const metadata::Mirror& mirror);
// For a definition that need not be stored, so the link has no name. Without a `cluster_id`, any
// cluster is accepted.
Link OpenLink(const storage::ShardCore& core, admin::v1::MirrorSpec spec,
              admin::v1::MirrorSecrets secrets, std::string cluster_id);

// Whether a link that was opened for one serves for the other.
bool HasSameDefinition(const metadata::Mirror& a, const metadata::Mirror& b);

}  // namespace weir::mirror
