// SPDX-License-Identifier: Apache-2.0
// Records the changes that a node makes by itself in the audit log. The active controller records
// those of the metadata. On the strand of the request's connection.
#pragma once

#include <algorithm>
#include <optional>
#include <string>
#include <type_traits>

#include "common/base/callback.h"
#include "common/host/network.h"
#include "storage/kafka/requests/broker.h"
#include "storage/kafka/requests/call.h"
#include "storage/kafka/schema/every_api.h"

namespace weir::kafka {

// Returns what writes the event when it is given the response.
Callback<void(const Part&)> BeginChangeEvent(const Broker& broker, const host::Caller& caller,
                                             const Part& request);
// The same for a commit from outside its group's membership.
Callback<void(const Part&)> BeginChangeEvent(const Broker& broker, const host::Caller& caller,
                                             const OffsetCommitRequest& request);

template <class Api, class... Others>
inline constexpr bool kIsOneOf = (std::is_same_v<Api, Others> || ...);

template <class Api>
void AuditIfChange(const Broker& broker, Call<Api>& call) {
  [[maybe_unused]] const auto& request = call.request();
  if constexpr (kIsOneOf<Api, DeleteRecordsApi, DeleteGroupsApi, OffsetDeleteApi,
                         AlterShareGroupOffsetsApi, DeleteShareGroupOffsetsApi, WriteTxnMarkersApi,
                         AlterReplicaLogDirsApi>) {
    call.WhenAnswered(BeginChangeEvent(broker, call.caller(), PartOf(request, call.version())));
  } else if constexpr (std::is_same_v<Api, OffsetCommitApi>) {
    if (!request.member_id.empty()) return;
    call.WhenAnswered(BeginChangeEvent(broker, call.caller(), request));
  } else if constexpr (std::is_same_v<Api, LeaveGroupApi>) {
    // A member that leaves by itself gives its member id.
    const auto is_removed = [](const auto& member) { return member.member_id.empty(); };
    if (std::ranges::none_of(request.members, is_removed)) return;
    call.WhenAnswered(BeginChangeEvent(broker, call.caller(), PartOf(request, call.version())));
  }
}

}  // namespace weir::kafka
