// SPDX-License-Identifier: Apache-2.0
// Raft's messages as weir.raft.v1.Message: positions and payloads meet here.
#pragma once

#include <map>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/error.h"
#include "common/host/network.h"
#include "controller/quorum/quorum_log.h"
#include "controller/raft/messages.h"

namespace weir::quorum {

// A message with the entries that it speaks of.
struct WireMessage {
  ClusterId cluster;
  raft::Message message;
  std::vector<LogEntry> entries;
  // With a SnapshotOffer, or an AppendRequest without entries: where its sender is reached.
  host::Endpoint endpoint = {};
  // Of the sender's log; of the receiver's and of others', as the sender knows.
  WriteCount writes = {};
  WriteCount receivers_writes = {};
  std::map<raft::VoterId, WriteCount> known_writes = {};
};

// Who asks need not be known as a member: it may be one by an entry that has not come here yet.
bool IsRequest(const raft::Message& message);

Pieces Encode(const WireMessage& message);
// kInvalid if the bytes are not such a message, if it counts as far as nobody can, if its entries
// are not contiguous, or if they bring voters that cannot be read.
Result<WireMessage> Decode(const Bytes& bytes);

}  // namespace weir::quorum
