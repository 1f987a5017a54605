// SPDX-License-Identifier: Apache-2.0
// Quota entities and limits as they are written on the command line.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"
#include "proto/admin/security.pb.h"

namespace weir::cli {

// "user:alice", "user:alice,client:app", "client:app" or "ip:10.0.0.1". The name * is the default.
Result<weir::admin::v1::QuotaEntity> ParseQuotaEntity(std::string_view text);
std::string WordOf(const weir::admin::v1::QuotaEntity& entity);

// Kafka's key for `text`, which may have dashes, if it applies to `entity`.
Result<std::string> ParseQuotaKey(std::string text, const weir::admin::v1::QuotaEntity& entity);
// "producer_byte_rate=10MiB/s", "request_percentage=50%", "connection_creation_rate=20/s".
Result<weir::admin::v1::QuotaValue> ParseQuotaValue(std::string_view text,
                                                    const weir::admin::v1::QuotaEntity& entity);
// With its unit, and exact: "10MiB/s".
std::string AmountOf(const weir::admin::v1::QuotaValue& quota);

}  // namespace weir::cli
