// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/frame.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/codec/big_endian.h"
#include "storage/kafka/schema/headers.h"

namespace weir::kafka {
namespace {

int RequestHeaderVersion(const Message& request, int version) {
  return request.flexible.Has(version) ? 2 : 1;
}

// A client reads the answer to ApiVersions before it knows which versions there are.
int ResponseHeaderVersion(const Message& response, int version) {
  bool is_first_answer = response.api_key == ApiVersionsResponse::kMessage.api_key;
  return response.flexible.Has(version) && !is_first_answer ? 1 : 0;
}

ApiVersionsResponse::ApiVersion OfferOf(const Api& api) {
  return {.api_key = api.key, .min_version = api.offered.first, .max_version = api.offered.last};
}

Answer<RequestFrame> ReadHeader(const Api& api, int16_t version, const Bytes& frame) {
  RequestHeader header;
  auto taken = DecodeInto(RequestHeader::kMessage, RequestHeaderVersion(*api.request, version),
                          frame, &header);
  if (!taken) return std::unexpected(taken.error());
  return RequestFrame{.api = &api,
                      .version = version,
                      .correlation_id = header.correlation_id,
                      .client_id = header.client_id,
                      .body = frame.Slice(*taken),
                      .is_version_served = api.served().Has(version)};
}

}  // namespace

const Api* ApiWithKey(int16_t key) {
  auto found = std::ranges::lower_bound(Apis(), key, {}, &Api::key);
  return found != Apis().end() && found->key == key ? &*found : nullptr;
}

Answer<RequestFrame> ReadRequest(const Bytes& frame) {
  // Key and version stand first in every header, and say how to read the rest of it.
  if (frame.size() < 4) {
    return Refuse(ErrorCode::kInvalidRequest, "a request of " + std::to_string(frame.size()) +
                                                  " bytes has no room for its key and version");
  }
  auto key = codec::LoadBigEndian<int16_t>(frame.data());
  auto version = codec::LoadBigEndian<int16_t>(frame.data() + 2);
  const Api* api = ApiWithKey(key);
  if (api == nullptr) {
    return Refuse(ErrorCode::kUnsupportedVersion,
                  "there is no API " + std::to_string(key) + "; ApiVersions tells which there are");
  }
  bool is_served = api->served().Has(version);
  if (!is_served && api->request != &ApiVersionsRequest::kMessage) {
    return Refuse(ErrorCode::kUnsupportedVersion, NameOf(*api->request, version) +
                                                      " is not served; there are " +
                                                      std::to_string(api->served().first) + " to " +
                                                      std::to_string(api->served().last));
  }
  return ReadHeader(*api, version, frame);
}

std::optional<RequestFrame> ReadOutdatedRequest(const Bytes& frame) {
  if (frame.size() < 4) return std::nullopt;
  const Api* api = ApiWithKey(codec::LoadBigEndian<int16_t>(frame.data()));
  const auto version = codec::LoadBigEndian<int16_t>(frame.data() + 2);
  if (api == nullptr || version < 0 || version >= api->served().first) return std::nullopt;
  auto request = ReadHeader(*api, version, frame);
  return request ? std::optional(*std::move(request)) : std::nullopt;
}

Answer<ResponseFrame> ReadResponse(const Api& api, int version, const Bytes& frame) {
  ResponseHeader header;
  auto taken = DecodeInto(ResponseHeader::kMessage, ResponseHeaderVersion(*api.response, version),
                          frame, &header);
  if (!taken) return std::unexpected(taken.error());
  return ResponseFrame{header.correlation_id, frame.Slice(*taken)};
}

Answer<Pieces> EncodeRequest(int32_t correlation_id, std::optional<std::string_view> client_id,
                             const Part& body) {
  const Api* api = ApiWithKey(body.message->api_key);
  CHECK(api != nullptr && api->request == body.message) << body.message->name << " is no request";
  RequestHeader header{.request_api_key = body.message->api_key,
                       .request_api_version = static_cast<int16_t>(body.version),
                       .correlation_id = correlation_id,
                       .client_id = client_id};
  Part parts[] = {PartOf(header, RequestHeaderVersion(*body.message, body.version)), body};
  return EncodeFrame(parts);
}

Answer<Pieces> EncodeResponse(int32_t correlation_id, const Part& body) {
  const Api* api = ApiWithKey(body.message->api_key);
  CHECK(api != nullptr && api->response == body.message) << body.message->name << " is no response";
  ResponseHeader header{.correlation_id = correlation_id};
  Part parts[] = {PartOf(header, ResponseHeaderVersion(*body.message, body.version)), body};
  return EncodeFrame(parts);
}

ApiVersionsResponse OfferedApis() {
  ApiVersionsResponse response;
  for (const Api& api : Apis()) response.api_keys.push_back(OfferOf(api));
  return response;
}

ApiVersionsResponse UnsupportedApiVersions() {
  const Api* api = ApiWithKey(ApiVersionsResponse::kMessage.api_key);
  CHECK(api != nullptr);
  return {.error_code = static_cast<int16_t>(ErrorCode::kUnsupportedVersion),
          .api_keys = {OfferOf(*api)}};
}

}  // namespace weir::kafka
