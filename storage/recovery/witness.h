// SPDX-License-Identifier: Apache-2.0
// A node's part in the recovery of a quorum (decision 15): it tells what it knows, keeps what the
// recovered quorum does not, and says where its logs end. Lives on the node's strand.
#pragma once

#include <functional>
#include <vector>

#include "common/era/era.h"
#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/identity/data_folders.h"
#include "storage/broker/replicas/partitions.h"
#include "storage/session/session.h"

namespace weir::storage {

// Of those of `ids` that stand still among `partitions`; on their strand.
node::v1::LogEnds LogEndsOf(const broker::Partitions& partitions,
                            const std::vector<PartitionId>& ids, era::Era era);

class Witness {
 public:
  struct Config {
    // Those that work.
    std::vector<identity::OpenFolder> folders;
    // Of the one that was used longest ago: it may have been away when the others met a recovery.
    LogIndex mark;
    // Has LogEndsOf every shard told to the session.
    std::function<void(const std::vector<PartitionId>&)> tell_log_ends;
    // The process should end with these words.
    std::function<void(Error)> fail;
  };

  // `session` outlives this.
  Witness(host::Host host, const session::Session& session, Config config);

  // weir.node.v1.Witness.
  host::Methods Methods() const;

  // Whether the session may go on with this snapshot. If not, that is being seen to.
  bool Admits(const metadata::Image& snapshot);

 private:
  bool LosesReplica(const metadata::Image& snapshot) const;
  void BeginSetAside(const metadata::Image& snapshot);
  void TellLogEnds();

  const host::Clock& clock_;
  const session::Session& session_;
  const Config config_;
  bool has_seen_snapshot_ = false;
  // All that lies in the folders was known to the quorum of this era.
  era::Era era_;
  bool is_setting_aside_ = false;
  // Replicas here that await the longest log.
  std::vector<PartitionId> doubted_;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::storage
