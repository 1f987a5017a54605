// SPDX-License-Identifier: Apache-2.0
// Observes tiered storage in one shard that has a bucket, for metrics, health and the admin API.
// The shard makes all of its requests through store(). One strand.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "common/host/host.h"
#include "common/metadata/image.h"
#include "proto/node/health.pb.h"
#include "storage/features/tiering/status/metered_store.h"
#include "storage/features/tiering/status/reading.h"
#include "storage/features/tiering/status/status.h"

namespace weir::tier {

class ShardMonitor {
 public:
  // `host` has an object store. `status` outlives this, and `image` returns the shard's current
  // one.
  ShardMonitor(host::Host host, Status& status, std::function<const metadata::Image&()> image);

  host::ObjectStore* store() { return &store_; }

  void TopicDeleted(const TopicId& topic);
  // Of one topic, or of all.
  void ForgetDamagedObjects(const std::optional<TopicId>& topic);

  // Only that topic's uploads, downloads, reads and requests.
  Reading ReadTopic(const TopicId& topic) const;

  // These two first drop the damaged objects that retention or a deletion has made irrelevant.
  Reading Read();
  // Nothing if all is well.
  std::optional<node::v1::TieringReport> FindProblems();

  const Status& status() const { return status_; }

 private:
  void DropExpiredDamage();
  std::optional<Error> ReadFailure() const;
  std::optional<Duration> BackupAge() const;
  void AddUploadProblems(Duration window, node::v1::TieringReport& report) const;

  const host::Clock& clock_;
  Status& status_;
  const std::function<const metadata::Image&()> image_;
  MeteredStore store_;
};

// An error as a message of the API may carry it: short, and printable whatever the store has sent.
std::string PrintableMessage(const std::optional<Error>& error);

}  // namespace weir::tier
