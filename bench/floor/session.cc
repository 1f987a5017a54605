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
      const Request request = DecodeRequest({frame.data(), frame.size()});
      if (request.api == ApiKey::kProduce) {
        buffered_ += frame.size();
        Produce(request);
        if (buffered_ >= kGroupBytes || !socket_.WaitUntilReadable({})) Commit();
      } else if (request.api == ApiKey::kFetch) {
        Fetch(request);
      } else {
        socket_.Send(EncodeMetadataResponse(request, config_.nodes, config_.partitions));
      }
    }
  }

 private:
  void Produce(const Request& request) {
    if (file_ == nullptr) Open(request);
    const records::BatchHeader header = VerifyChecksum(request.batch);
    Offset base_offset = header.base_offset;
    if (request.acks != kAcksOfCopy) {
      DecompressAndDiscard(header, request.batch);
      // The batch is the end of its frame, and the file holds whole frames.
      const size_t size = request.batch.size();
      const size_t position = buffered_ - size;
      base_offset =
          index_.Add(request.partition, {file_, file_->end() + position, size}, header.count);
      records::Stamp(buffer_.Part(position, size).data(), base_offset, LeaderEpoch(0));
      ends_.emplace_back(request.partition, base_offset + header.count);
      Forward(request);
    }
    responses_ += EncodeProduceResponse(request, base_offset);
    correlation_ids_.push_back(request.correlation_id);
  }

  void Open(const Request& first) {
    file_ =
        std::make_shared<LogFile>(config_.directory + "/" + first.partition.topic, config_.policy);
    if (first.acks == kAcksOfCopy) return;
    for (const Address& node : config_.nodes) {
      if (node != socket_.local_address()) followers_.push_back(Socket::Connect(node));
    }
  }

  void Forward(Request request) {
    request.acks = kAcksOfCopy;
    for (Socket& follower : followers_) {
      follower.Send(EncodeRequest(request), /*has_more=*/true);
      follower.Send(request.batch);
    }
  }

  void Commit() {
    file_->Append(buffer_, std::exchange(buffered_, 0));
    for (Socket& follower : followers_) {
      for (int32_t id : correlation_ids_) {
        CHECK_EQ(DecodeProduceResponse(follower.ReceiveFrame(follower_response_), id).error, 0);
      }
    }
    for (const auto& [partition, end] : std::exchange(ends_, {})) index_.Commit(partition, end);
    socket_.Send(responses_);
    responses_.clear();
    correlation_ids_.clear();
  }

  void Fetch(const Request& request) {
    CHECK_EQ(buffered_, 0u) << "a connection must not fetch while it produces";
    const BatchIndex::Found found =
        index_.Find(request.partition, request.offset, static_cast<size_t>(request.max_bytes));
    size_t bytes = 0;
    for (const BatchIndex::Entry& batch : found.batches) bytes += batch.size;
    const int16_t error = request.offset > found.end_offset ? kOffsetOutOfRange : int16_t{0};
    socket_.Send(EncodeFetchResponse(request, error, found.end_offset, bytes), bytes > 0);
    for (const BatchIndex::Entry& entry : found.batches) {
      if (config_.policy.is_direct || config_.tls || config_.verifies_reads) {
        const std::string_view batch = entry.file->Read(entry.position, entry.size, buffer_);
        if (config_.verifies_reads) VerifyChecksum(batch);
        socket_.Send(batch);
      } else {
        socket_.SendFile(entry.file->descriptor(), entry.position, entry.size);
      }
    }
  }

  Socket socket_;
  const FloorConfig& config_;
  BatchIndex& index_;
  std::shared_ptr<LogFile> file_;
  std::vector<Socket> followers_;
  std::vector<char> follower_response_;

  // The Produce requests that wait for Commit.
  AlignedBuffer buffer_;
  size_t buffered_ = 0;
  std::string responses_;
  std::vector<int32_t> correlation_ids_;
  std::vector<std::pair<PartitionName, Offset>> ends_;
};

}  // namespace

void Serve(Socket socket, const FloorConfig& config, BatchIndex& index) {
  if (config.tls) socket.AcceptTls(*config.tls);
  Session(std::move(socket), config, index).Run();
}

}  // namespace weir::bench
