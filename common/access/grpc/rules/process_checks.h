// SPDX-License-Identifier: Apache-2.0
// Whether a message is one that its sender may send: the MessageChecks of the method rules. `id`
// is that of the sender's certificate, or empty if the sender may act as any id.
#pragma once

#include <cstdint>
#include <optional>

#include "common/base/bytes.h"
#include "common/metadata/image.h"

namespace weir::access {

bool IsOwnRaftMessage(const Bytes& message, std::optional<int32_t> id,
                      const metadata::Image& image);
bool IsOwnStop(const Bytes& message, std::optional<int32_t> id, const metadata::Image& image);
bool IsOwnRegistration(const Bytes& message, std::optional<int32_t> id,
                       const metadata::Image& image);
bool IsOwnReport(const Bytes& message, std::optional<int32_t> id, const metadata::Image& image);
bool IsOwnSwitch(const Bytes& message, std::optional<int32_t> id, const metadata::Image& image);
bool IsOwnFollower(const Bytes& message, std::optional<int32_t> id, const metadata::Image& image);

// The one admin call that a node makes as itself.
bool CreatesOwnTopic(const Bytes& message, std::optional<int32_t> id, const metadata::Image& image);

}  // namespace weir::access
