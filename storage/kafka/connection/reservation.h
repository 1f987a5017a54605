// SPDX-License-Identifier: Apache-2.0
// One request's memory in the budgets of its shard. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "common/base/ids.h"
#include "storage/broker/memory/waiting_room.h"
#include "storage/kafka/connection/clients.h"
#include "storage/kafka/requests/request_memory.h"

namespace weir::kafka {

class Reservation final : public RequestMemory {
 public:
  // Takes over `bytes` that the connection `share` has reserved in `budget`, one of `clients`.
  Reservation(std::shared_ptr<Clients> clients, broker::WaitingRoom& budget, PartitionId share,
              int64_t bytes);
  ~Reservation() override { ShrinkTo(0); }
  Reservation(const Reservation&) = delete;
  Reservation& operator=(const Reservation&) = delete;

  bool Park(size_t bytes) override;

 private:
  void ShrinkTo(int64_t bytes);

  const std::shared_ptr<Clients> clients_;
  broker::WaitingRoom* budget_;
  const PartitionId share_;
  int64_t bytes_;
};

}  // namespace weir::kafka
