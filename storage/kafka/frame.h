// SPDX-License-Identifier: Apache-2.0
// Requests and responses as frames: a header before a body, each in the version that fits the
// other. Both directions, for nodes and for clients. Pure.
#pragma once

#include "storage/kafka/schema/api_versions.h"
#include "storage/kafka/schema/apis.h"
#include "storage/kafka/wire/codec.h"

namespace weir::kafka {

// Null for a key that has no schema file.
const Api* ApiWithKey(int16_t key);

struct RequestFrame {
  const Api* api = nullptr;
  int16_t version = 0;
  int32_t correlation_id = 0;
  // Points into the frame.
  std::optional<std::string_view> client_id;
  // Decode(body, version) reads it.
  Bytes body;

  // False for ApiVersions alone: whoever asks in a version that nobody here knows is answered
  // UnsupportedApiVersions(), in version 0, and the body is not read.
  bool is_version_served = true;
};

// `frame` is what follows its length. UNSUPPORTED_VERSION for what no answer could be understood
// to: Kafka closes the connection then.
Answer<RequestFrame> ReadRequest(const Bytes& frame);

// The header of a request that ReadRequest refuses because its version is older than those served.
// Nothing for any other frame.
std::optional<RequestFrame> ReadOutdatedRequest(const Bytes& frame);

struct ResponseFrame {
  int32_t correlation_id = 0;
  Bytes body;
};

// The answer to a request of `api` in `version`.
Answer<ResponseFrame> ReadResponse(const Api& api, int version, const Bytes& frame);

Answer<Pieces> EncodeRequest(int32_t correlation_id, std::optional<std::string_view> client_id,
                             const Part& body);
Answer<Pieces> EncodeResponse(int32_t correlation_id, const Part& body);

// What ApiVersions answers of the APIs: the schema files, and nothing else.
ApiVersionsResponse OfferedApis();
// To be encoded in version 0, which every client reads.
ApiVersionsResponse UnsupportedApiVersions();

}  // namespace weir::kafka
