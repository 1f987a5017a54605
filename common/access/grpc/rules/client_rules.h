// SPDX-License-Identifier: Apache-2.0
// What a client needs for the methods whose requests name a resource. Each function is the
// ClientRule of the method with its name, and parses the request as that method does.
#pragma once

#include "common/access/grpc/rules/requirement.h"
#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "common/security/identity.h"

namespace weir::access::rules {

Answer<Requirements> InitProducer(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> Append(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> Fetch(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> Offsets(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> OffsetForTime(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> DeleteRecords(const Bytes& bytes, const security::Identity& identity);

Answer<Requirements> CreateTopic(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> GetTopic(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> DeleteTopic(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> AddPartitions(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> ListPartitions(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> GetConfigs(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> UpdateConfigs(const Bytes& bytes, const security::Identity& identity);

Answer<Requirements> GetGroup(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> SeekGroup(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> DeleteGroup(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> DeleteGroupOffsets(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> GetTransaction(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> AbortTransaction(const Bytes& bytes, const security::Identity& identity);
Answer<Requirements> AbortHangingTransactions(const Bytes& bytes,
                                              const security::Identity& identity);

Answer<Requirements> ExplainAccess(const Bytes& bytes, const security::Identity& identity);

}  // namespace weir::access::rules
