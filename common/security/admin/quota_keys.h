// SPDX-License-Identifier: Apache-2.0
// The names of quotas, and which entities and values they accept, as in Kafka. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "common/security/state.h"

namespace weir::security {

// Kafka's key, such as "producer_byte_rate".
std::string_view NameOf(QuotaType type);
std::optional<QuotaType> QuotaTypeOf(int number);

// The refusals of all three are INVALID_REQUEST.
// The entity as it is stored, with its address normalized.
Answer<QuotaEntity> Normalize(QuotaEntity entity);
// Only the keys that apply to `entity` are accepted.
Answer<QuotaType> ParseQuotaKey(std::string_view key, const QuotaEntity& entity);
Answer<void> ValidateQuotaValue(QuotaType type, double value);

// "user 'alice', default client-id".
std::string TextOf(const QuotaEntity& entity);

}  // namespace weir::security
