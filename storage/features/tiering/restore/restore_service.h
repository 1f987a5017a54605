// SPDX-License-Identifier: Apache-2.0
// The service weir.admin.v1.Restores, at a shard's client port. One strand.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "common/host/host.h"
#include "storage/shard/schema_archive.h"

namespace weir::broker {
class Catalog;
}  // namespace weir::broker

namespace weir::coordinator {
class InternalTopics;
class Peers;
}  // namespace weir::coordinator

namespace weir::storage {
class InternalClient;
}  // namespace weir::storage

namespace weir::tier {

// Whatever it refers to outlives the methods.
struct RestoreDependencies {
  host::Host host;
  broker::Catalog* catalog = nullptr;
  coordinator::Peers* peers = nullptr;
  const storage::InternalClient* client = nullptr;
  coordinator::InternalTopics* internal_topics = nullptr;
  storage::SchemaArchive* schema_archive = nullptr;
  std::function<void(std::string method, Bytes request, host::Reply)> call_controller;
  bool enforces_acls = false;
  std::string audit_topic;
  // For the objects that are being copied.
  int64_t copy_bytes = 0;
};

host::Methods RestoreMethods(const RestoreDependencies& dependencies);

}  // namespace weir::tier
