// SPDX-License-Identifier: Apache-2.0
// No node coordinates groups or transactions. The API is offered all the same: librdkafka takes a
// broker without it for one that is older than lz4, and sends such batches uncompressed.
#include "storage/kafka/schema/find_coordinator.h"

#include <glog/logging.h>

#include <string_view>

#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"

namespace weir::kafka {
namespace {

constexpr std::string_view kWords = "Weir has no consumer groups and no transactions";

// With any other code librdkafka fails consumers that name their partitions, and need none.
template <class Item>
void TellNobody(Item& item) {
  item.error_code = static_cast<int16_t>(ErrorCode::kCoordinatorNotAvailable);
  item.error_message = kWords;
  item.node_id = -1;
  item.port = -1;
}

}  // namespace

void FindCoordinatorApi::Serve(Broker&, std::shared_ptr<Call<FindCoordinatorApi>> call) {
  LOG_EVERY_T(WARNING, 600) << "a client at " << call->caller().address << " ("
                            << call->caller().client_id << ") looks for a coordinator, and "
                            << kWords
                            << ": consumers name their partitions (assign) and commit no offsets, "
                            << "producers have no transactional.id";
  FindCoordinatorResponse response;
  TellNobody(response);
  for (std::string_view key : call->request().coordinator_keys) {
    response.coordinators.push_back({.key = key});
    TellNobody(response.coordinators.back());
  }
  call->Answer(response);
}

}  // namespace weir::kafka
