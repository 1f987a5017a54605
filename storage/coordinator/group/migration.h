// SPDX-License-Identifier: Apache-2.0
// A group changes its protocol while its members live, and each keeps what it holds. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::group {

struct HostedMember {
  Subscription subscription;
  Partitions owned;
};
// Nothing where it is no consumer.
std::optional<HostedMember> AsConsumer(const metadata::Image& image, std::string_view protocol_type,
                                       const ClassicMember& member);

// Of its classic members, and of one more: what they would go on with by themselves.
std::optional<std::string> SharedProtocol(const Consumers& group,
                                          const std::vector<Protocol>* newcomer = nullptr);

// Writes the classic group as a consumer group, or nothing.
Answer<void> Upgrade(Turn& turn, const std::string& id, const Generation& generation);
// Writes the consumer group as a classic one, if it has only such members and all have their
// targets, or none at all.
bool TryDowngrade(Turn& turn, const std::string& id);

void EraseMember(Turn& turn, const std::string& id, const MemberId& member);
// Of whichever kind it is; its offsets stay.
void EraseGroup(Turn& turn, const std::string& id);

}  // namespace weir::coordinator::group
