// SPDX-License-Identifier: Apache-2.0
// Submits the ISR changes of one session. When many come at once, as after a node's restart, they
// share a metadata entry, because every process of the cluster pays for each entry. One strand.
#pragma once

#include <cstddef>
#include <map>

#include "common/base/callback.h"
#include "controller/service/metadata_driver.h"

namespace weir::service {

class IsrBatcher {
 public:
  using Refused = Callback<void(const Refusal&)>;

  // `machine` stays valid until the last call of Discard.
  IsrBatcher(host::Host host, MetadataDriver* machine) : host_(host), machine_(machine) {}

  // Each change is granted or refused on its own.
  void Add(decide::ChangeIsr change, Refused refused);
  void Flush();
  // The node asks again in its next session, and takes a refusal there as final.
  void Discard() { waiting_.clear(); }

 private:
  struct Request {
    decide::ChangeIsr change;
    Refused refused;
  };

  void Submit(const decide::Command& command, size_t changes, Refused refused);

  host::Host host_;
  MetadataDriver* machine_;
  std::map<PartitionId, Request> waiting_;
  size_t uncommitted_ = 0;
  Lifetime lifetime_;
};

}  // namespace weir::service
