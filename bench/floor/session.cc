// SPDX-License-Identifier: Apache-2.0
#include "bench/floor/session.h"

#include <glog/logging.h>

#include <limits>
#include <memory>
#include <utility>

#include "bench/floor/messages.h"
#include "common/codec/compression_stream.h"
#include "common/records/batch.h"

namespace weir::bench {
namespace {

// Marks the copy that a leader sends to a follower.
constexpr int16_t kAcksOfCopy = 1;
// Requests that have already arrived share a write and a sync, up to this size.
constexpr size_t kGroupBytes = 2 << 20;
// Smaller batches are cheaper to copy than to send one by one.
constexpr size_t kCopyBytesMax = 64 << 10;

records::BatchHeader VerifyChecksum(std::string_view batch) {
  const auto header = records::ParseBatch(batch);
  CHECK(header.has_value()) << header.error().message;
  return *header;
}

void DecompressAndDiscard(const records::BatchHeader& header, std::string_view batch) {
  codec::Decompressor pieces(header.compression(), batch.substr(records::kHeaderBytes),
                             std::numeric_limits<int32_t>::max());
  while (!pieces.Next().value().empty()) {
  }
}

class Session {
 public:
  Session(Socket socket, const FloorConfig& config, BatchIndex& index)
      : socket_(std::move(socket)), config_(config), index_(index) {}

  void Run() {
    while (const std::optional<size_t> size = socket_.ReceiveFrameSize()) {
      const std::span<char> frame = buffer_.Part(buffered_, *size);
      socket_.Receive(frame);
      const ReceivedRequest request = DecodeRequest({frame.data(), frame.size()});
      if (request.api == ApiKey::kProduce) {
        buffered_ += frame.size();
        Produce(request);
        if (buffered_ >= kGroupBytes || !socket_.WaitUntilReadable({})) Commit();
        continue;
      }
      if (buffered_ > 0) Commit();
      if (request.api == ApiKey::kFetch) {
        Fetch(request);
      } else {
        socket_.Send(ResponseTo(request));
      }
    }
  }

 private:
  std::string ResponseTo(const ReceivedRequest& request) {
    switch (request.api) {
      case ApiKey::kApiVersions:
        return EncodeApiVersionsResponse(request);
      case ApiKey::kInitProducerId:
        return EncodeInitProducerIdResponse(request);
      case ApiKey::kListOffsets:
        return EncodeListOffsetsResponse(
            request, request.wants_log_start ? Offset(0) : index_.CommittedEnd(request.partition));
      default:
        return EncodeMetadataResponse(request, config_.nodes, config_.partitions);
    }
  }

  void Produce(const Request& request) {
    if (file_ == nullptr) Open(request);
    const records::BatchHeader header = VerifyChecksum(request.batch);
    Offset base_offset = header.base_offset;
    if (request.acks != kAcksOfCopy) {
      DecompressAndDiscard(header, request.batch);
      // The batch is the end of its frame, and the file holds whole frames.
      const size_t size = request.batch.size();
      const size_t position = buffered_ - size;
      const auto copy = config_.serves_from_memory ? std::make_shared<std::string>() : nullptr;
      base_offset =
          index_.Add(request.partition, {file_, file_->end() + position, size, copy}, header.count);
      records::Stamp(buffer_.Part(position, size).data(), base_offset, LeaderEpoch(0));
      if (copy) *copy = request.batch;
      ends_.emplace_back(request.partition, base_offset + header.count);
      Forward(request);
    }
    if (config_.logs) unlogged_.push_back(request);
    responses_ += EncodeProduceResponse(request, base_offset);
    correlation_ids_.push_back(request.correlation_id);
  }

  void Open(const Request& first) {
    const std::string path = config_.directory + "/" + first.partition.topic;
    logs_path_ = path + "-" + std::to_string(socket_.local_address().port) + "-";
    file_ = std::make_shared<LogFile>(path, config_.policy);
    if (first.acks == kAcksOfCopy) return;
    for (const Address& node : config_.nodes) {
      if (node != socket_.local_address()) followers_.push_back(Socket::Connect(node));
    }
  }

  void Forward(Request request) {
    if (followers_.empty()) return;
    request.acks = kAcksOfCopy;
    for_followers_ += EncodeRequest(request);
    if (request.batch.size() < kCopyBytesMax) {
      for_followers_ += request.batch;
    } else {
      SendToFollowers(request.batch);
    }
  }

  void SendToFollowers(std::string_view large_batch = {}) {
    for (Socket& follower : followers_) {
      follower.Send(for_followers_, /*has_more=*/!large_batch.empty());
      follower.Send(large_batch);
    }
    for_followers_.clear();
  }

  void Commit() {
    SendToFollowers();
    file_->Append(buffer_, std::exchange(buffered_, 0));
    for (Socket& follower : followers_) {
      for (int32_t id : correlation_ids_) {
        CHECK_EQ(DecodeProduceResponse(follower.ReceiveFrame(follower_response_), id).error, 0);
      }
    }
    index_.Commit(std::exchange(ends_, {}));
    socket_.Send(responses_);
    responses_.clear();
    correlation_ids_.clear();
    // The journal has the batches, so no response waits for this.
    for (const Request& request : std::exchange(unlogged_, {})) {
      config_.logs->Append(logs_path_ + std::to_string(request.partition.index), request.batch);
    }
  }

  void Fetch(const ReceivedRequest& request) {
    const auto partitions = index_.Find(request.partition.topic, request.positions);
    std::string unsent = EncodeFetchHeader(request, partitions);
    for (size_t i = 0; i < partitions.size(); ++i) {
      unsent += EncodePartitionHeader(request.positions[i], partitions[i]);
      for (const BatchIndex::Entry& entry : partitions[i].batches) {
        if (entry.copy) {
          unsent += *entry.copy;
        } else {
          socket_.Send(std::exchange(unsent, {}), /*has_more=*/true);
          SendStored(entry);
        }
      }
    }
    socket_.Send(unsent);
  }

  void SendStored(const BatchIndex::Entry& entry) {
    if (config_.policy.is_direct || config_.tls || config_.verifies_reads) {
      const std::string_view batch = entry.file->Read(entry.position, entry.size, buffer_);
      if (config_.verifies_reads) VerifyChecksum(batch);
      socket_.Send(batch);
    } else {
      socket_.SendFile(entry.file->descriptor(), entry.position, entry.size);
    }
  }

  Socket socket_;
  const FloorConfig& config_;
  BatchIndex& index_;
  std::shared_ptr<LogFile> file_;
  std::string logs_path_;
  std::vector<Socket> followers_;
  std::vector<char> follower_response_;

  // The Produce requests that wait for Commit.
  AlignedBuffer buffer_;
  size_t buffered_ = 0;
  std::string responses_;
  std::string for_followers_;
  std::vector<Request> unlogged_;
  std::vector<int32_t> correlation_ids_;
  std::vector<std::pair<PartitionName, Offset>> ends_;
};

}  // namespace

void Serve(Socket socket, const FloorConfig& config, BatchIndex& index) {
  if (config.tls) socket.AcceptTls(*config.tls);
  socket.TolerateDisconnect();
  Session(std::move(socket), config, index).Run();
}

}  // namespace weir::bench
