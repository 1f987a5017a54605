// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/reservation.h"

#include <utility>

#include "common/base/planted_bug.h"

namespace weir::kafka {

Reservation::Reservation(std::shared_ptr<Clients> clients, broker::WaitingRoom& budget,
                         PartitionId share, int64_t bytes)
    : clients_(std::move(clients)), budget_(&budget), share_(share), bytes_(bytes) {}

bool Reservation::Park(size_t bytes) {
  if (PLANTED_BUG("isolation: a waiting request keeps its reservation")) return true;
  const auto kept = static_cast<int64_t>(bytes);
  broker::WaitingRoom& parked = clients_->parked_budget();
  if (!parked.Take(share_, kept)) {
    ShrinkTo(kept);
    return false;
  }
  ShrinkTo(0);
  budget_ = &parked;
  bytes_ = kept;
  return true;
}

void Reservation::ShrinkTo(int64_t bytes) {
  if (bytes < bytes_) budget_->GiveBack(share_, std::exchange(bytes_, bytes) - bytes);
}

}  // namespace weir::kafka
