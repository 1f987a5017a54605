// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/clients.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/kafka/connection/connection.h"

namespace weir::kafka {
namespace {

constexpr int32_t kLightBytesMax = 128 << 10;
// What a connection may have in flight, however much the others have.
constexpr int64_t kProduceWindowMin = 1 << 20;
constexpr Duration kStalledAppendsCheckedEvery = std::chrono::milliseconds(10);

}  // namespace

// Beyond its first request, a connection may hold as much as it leaves to the others.
Clients::Clients(Broker broker, int64_t memory_bytes)
    : broker_(std::move(broker)),
      bounds_(metadata::ClientBoundsOf(broker_.catalog->image(), broker_.self)),
      light_room_(broker_.host.strand, memory_bytes / 6, 1),
      heavy_room_(broker_.host.strand, memory_bytes / 3, 1),
      parked_budget_(broker_.host.strand, memory_bytes / 2, 1),
      produce_window_(memory_bytes / 2) {}

bool Clients::MayPipelineBehind(int64_t produce_bytes) const {
  return produce_bytes < std::max(kProduceWindowMin, produce_window_ - produce_in_flight_);
}

void Clients::WatchForStalledAppends() {
  if (!heavy_room_.has_line() || std::exchange(is_watching_appends_, true)) return;
  broker_.host.strand.RunAt(broker_.host.clock.Now() + kStalledAppendsCheckedEvery,
                            [weak = weak_from_this()] {
                              if (auto self = weak.lock()) self->RefuseStalledAppends();
                            });
}

void Clients::RefuseStalledAppends() {
  is_watching_appends_ = false;
  if (!heavy_room_.has_line() || PLANTED_BUG("isolation: stalled appends keep their memory"))
    return;
  broker_.records->RefuseStalledAppends();
  WatchForStalledAppends();
}

broker::WaitingRoom& Clients::RoomFor(int32_t bytes, bool has_records) {
  return has_records || bytes > kLightBytesMax ? heavy_room_ : light_room_;
}

void Clients::Welcome(Arrived arrived) {
  host::Caller caller{.address = arrived.connection->peer(),
                      .client_id = {},
                      .listener = std::move(arrived.listener)};
  auto connection = std::make_shared<Connection>(shared_from_this(), ++welcomed_, std::move(caller),
                                                 std::move(arrived.place));
  connection->Begin(broker_.host.sockets->Take(std::move(arrived.connection), connection));
}

}  // namespace weir::kafka
