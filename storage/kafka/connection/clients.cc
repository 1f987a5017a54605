// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/clients.h"

#include <utility>

#include "storage/kafka/connection/connection.h"

namespace weir::kafka {

// One connection may take all that is free: whoever comes next waits for its turn.
Clients::Clients(Broker broker, int64_t memory_bytes)
    : broker_(std::move(broker)),
      bounds_(metadata::ClientBoundsOf(broker_.catalog->image(), broker_.self)),
      room_(broker_.host.strand, memory_bytes, 1) {}

void Clients::Welcome(Arrived arrived) {
  host::Caller caller{.address = arrived.connection->peer(),
                      .client_id = {},
                      .listener = std::move(arrived.listener)};
  auto connection =
      std::make_shared<Connection>(shared_from_this(), std::move(caller), std::move(arrived.place));
  connection->Begin(broker_.host.sockets->Take(std::move(arrived.connection), connection));
}

}  // namespace weir::kafka
