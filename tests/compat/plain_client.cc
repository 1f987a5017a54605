// SPDX-License-Identifier: Apache-2.0
#include "tests/compat/plain_client.h"

#include <thread>

#include "client/driver/record_bytes.h"
#include "common/edge/refusal_status.h"

namespace weir::compat {
namespace {

constexpr Duration kPatience = std::chrono::seconds(30);
constexpr Duration kForOneNode = std::chrono::seconds(5);
constexpr auto kPause = std::chrono::milliseconds(50);

// Another node, or the same one a little later, may answer otherwise.
bool IsWorthAnotherTry(const host::CallStatus& status) {
  const std::string reason = edge::ReasonOf(status).reason;
  return status.code == host::StatusCode::kUnavailable ||
         status.code == host::StatusCode::kDeadlineExceeded || reason == "NOT_LEADER_OR_FOLLOWER" ||
         reason == "NOT_CONTROLLER" || reason == "OFFSET_NOT_AVAILABLE";
}

struct FirstMessage : host::StreamEvents {
  explicit FirstMessage(host::EventLoop& strand) : loop(strand) {}
  void OnMessage(Bytes message) override {
    if (!answered.bytes.empty()) return;
    answered.bytes = std::move(message);
    loop.Stop();
  }
  void OnEnd(host::CallStatus status) override {
    if (!answered.bytes.empty()) return;
    answered.status = std::move(status);
    loop.Stop();
  }
  host::EventLoop& loop;
  PlainClient::Answered answered;
};

Json TextOrNull(const std::optional<Bytes>& bytes) {
  return bytes ? Json(bytes->ToString()) : Json();
}

Json JsonOf(const std::string& topic, int32_t partition, const client::ReadRecord& record) {
  Json headers = Json::array();
  for (const client::Header& header : record.headers) {
    headers.push_back(Json::array({header.key, TextOrNull(header.value)}));
  }
  return Json::array({topic, partition, record.offset.value(), record.timestamp.ms,
                      TextOrNull(record.key), TextOrNull(record.value), std::move(headers)});
}

}  // namespace

PlainClient::Answered PlainClient::Call(const host::Endpoint& to, const std::string& method,
                                        const std::string& request) {
  Answered answered;
  world_.loop().Post([&] {
    world_.network().Call(to, "/" + method, {Bytes::FromString(request)}, kForOneNode,
                          [&](host::CallStatus status, Bytes bytes) {
                            answered = {std::move(status), std::move(bytes)};
                            world_.loop().Stop();
                          });
  });
  world_.loop().Run();
  return answered;
}

PlainClient::Answered PlainClient::Open(const host::Endpoint& to, const std::string& method,
                                        const std::string& request) {
  auto first = std::make_shared<FirstMessage>(world_.loop());
  std::shared_ptr<host::Stream> stream;
  world_.loop().Post([&] {
    stream = world_.network().Open(to, "/" + method, first);
    stream->Send({Bytes::FromString(request)});
  });
  world_.loop().Run();
  stream->Finish({host::StatusCode::kCancelled, "it has what it came for"});
  return first->answered;
}

PlainClient::Answered PlainClient::Ask(const std::string& method, const std::string& request,
                                       bool is_stream) {
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  while (true) {
    for (size_t tries = 0; tries < nodes_.size(); ++tries) {
      const host::Endpoint& node = nodes_[favourite_ % nodes_.size()];
      Answered answered = is_stream ? Open(node, method, request) : Call(node, method, request);
      const bool is_over = std::chrono::steady_clock::now() >= deadline;
      if (!IsWorthAnotherTry(answered.status) || is_over) return answered;
      ++favourite_;
    }
    std::this_thread::sleep_for(kPause);
  }
}

std::string PlainClient::Ask(const std::string& method, const google::protobuf::Message& request,
                             google::protobuf::Message* response) {
  Answered answered = Ask(method, request.SerializeAsString());
  if (!answered.status.ok()) return method + ": " + answered.status.message;
  const bool is_read = response->ParseFromString(answered.bytes.ToString());
  return is_read ? "" : method + " was answered with something else";
}

bool PlainClient::IsWell(const std::string& trouble) {
  if (trouble_.empty()) trouble_ = trouble;
  return trouble.empty();
}

log::v1::LocateResponse::Topic PlainClient::Locate(const std::string& topic) {
  log::v1::LocateRequest request;
  request.add_topics(topic);
  const auto deadline = std::chrono::steady_clock::now() + kPatience;
  while (true) {
    log::v1::LocateResponse response;
    if (!IsWell(Ask("weir.log.v1.Log/Locate", request, &response))) return {};
    bool is_led = response.topics_size() == 1 && response.topics(0).error_code() == 0;
    for (const auto& partition : response.topics(0).partitions()) {
      is_led = is_led && partition.leader() >= 0;
    }
    if (is_led) return response.topics(0);
    if (std::chrono::steady_clock::now() >= deadline) {
      IsWell("it is not led everywhere: " + response.ShortDebugString());
      return {};
    }
    std::this_thread::sleep_for(kPause);
  }
}

std::vector<Json> PlainClient::Records(const log::v1::LocateResponse::Topic& topic,
                                       int32_t partition) {
  log::v1::OffsetsRequest where;
  where.set_topic_id(topic.topic_id());
  where.set_partition(partition);
  log::v1::OffsetsResponse bounds;
  if (!IsWell(Ask("weir.log.v1.Log/Offsets", where, &bounds))) return {};
  std::vector<Json> records;
  log::v1::FetchRequest request;
  request.set_topic_id(topic.topic_id());
  request.set_partition(partition);
  request.set_offset(bounds.log_start());
  // On a busy machine, a read from the bucket can take longer than the default wait.
  request.set_max_wait_ms(4000);
  while (request.offset() < bounds.high_watermark()) {
    log::v1::FetchResponse response;
    if (!IsWell(Ask("weir.log.v1.Log/Fetch", request, &response))) break;
    auto read = client::DecodeBatches(Bytes::FromString(response.records()));
    if (!IsWell(read ? "" : read.error().message)) break;
    if (response.next_offset() <= request.offset()) {
      IsWell("nothing was read at offset " + std::to_string(request.offset()));
      break;
    }
    for (const client::ReadRecord& record : *read) {
      if (record.offset < Offset(request.offset())) continue;
      records.push_back(JsonOf(topic.name(), partition, record));
    }
    request.set_offset(response.next_offset());
  }
  return records;
}

PlainClient::Appended PlainClient::Append(const std::string& topic_id, int32_t partition,
                                          const Bytes& batch) {
  log::v1::AppendRequest request;
  request.set_topic_id(topic_id);
  request.set_partition(partition);
  request.set_acks(-1);
  request.set_records(batch.ToString());
  log::v1::AppendResponse response;
  std::string trouble = Ask("weir.log.v1.Log/Append", request, &response);
  if (!trouble.empty()) return {.trouble = std::move(trouble)};
  return {response.base_offset(), response.duplicate(), ""};
}

log::v1::InitProducerResponse PlainClient::InitProducer() {
  log::v1::InitProducerResponse response;
  IsWell(Ask("weir.log.v1.Log/InitProducer", log::v1::InitProducerRequest(), &response));
  return response;
}

}  // namespace weir::compat
