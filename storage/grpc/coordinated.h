// SPDX-License-Identifier: Apache-2.0
// Groups and transactions as resources of the admin API: their names, their pages, and methods that
// ask their coordinators.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

#include "common/api/responses.h"
#include "common/host/task.h"
#include "common/security/acl.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/coordinator/core/id_range.h"
#include "storage/grpc/coordination_service.h"

namespace weir::grpc_edge {

struct Collection {
  std::string_view prefix;
  std::string_view service;
  const char* topic;
  security::ResourceType resource_type;

  std::string Method(std::string_view name) const {
    return "/weir.admin.v1." + std::string(service) + "/" + std::string(name);
  }
  std::string IdIn(std::string_view name) const {
    return std::string(name.starts_with(prefix) ? name.substr(prefix.size()) : name);
  }
  // The ids that the requested page can have.
  template <class Request>
  coordinator::IdRange RangeOf(const Request& request) const {
    const std::string& token = request.page_token();
    return {token.starts_with(prefix) ? IdIn(token) : "",
            static_cast<size_t>(api::PageSizeOf(request))};
  }
  PartitionId PartitionIn(const metadata::Image& image, int32_t index) const {
    return coordinator::TopicPartition{topic, index}.IdIn(image).value_or(PartitionId());
  }
};
inline constexpr Collection kGroups{"groups/", "Groups", metadata::kOffsetsTopic,
                                    security::ResourceType::kGroup};
inline constexpr Collection kTransactions{"transactions/", "Transactions",
                                          metadata::kTransactionsTopic,
                                          security::ResourceType::kTransactionalId};

using api::AsText;
using api::kPageSizeMax;
using api::PageSizeOf;

// Leaves the page that is asked for. Returns the token of the next one, if this one is full.
template <class Request, class Item>
std::string CutToPage(const Request& request, google::protobuf::RepeatedPtrField<Item>* items) {
  const int size = PageSizeOf(request);
  std::sort(items->pointer_begin(), items->pointer_end(),
            [](const Item* a, const Item* b) { return a->name() < b->name(); });
  auto was_told = [&](const Item& item) { return item.name() <= request.page_token(); };
  items->erase(items->begin(), std::partition_point(items->begin(), items->end(), was_told));
  if (items->size() < size) return "";
  items->DeleteSubrange(size, items->size() - size);
  return items->rbegin()->name();
}

template <class Command>
auto AskAt(Coordination with, PartitionId home, std::string id, Command command) {
  return host::Await<Answer<typename Command::Outcome>>(
      [=](auto done) { with.desk->AskAt(home, id, command, std::move(done)); });
}
template <class Command>
auto Ask(Coordination with, const std::string& id, Command command) {
  return AskAt(with, with.desk->HomeOf<Command>(id), id, std::move(command));
}

}  // namespace weir::grpc_edge
