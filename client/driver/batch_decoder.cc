// SPDX-License-Identifier: Apache-2.0
#include "client/driver/batch_decoder.h"

#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/codec/reader.h"
#include "common/records/limits.h"

namespace weir::client {
namespace {

// `view` lies within `whole`.
std::optional<Bytes> SliceOf(const Bytes& whole, std::optional<std::string_view> view) {
  if (!view) return std::nullopt;
  if (view->empty()) return Bytes();
  return whole.Slice(static_cast<size_t>(view->data() - whole.data()), view->size());
}

ReadRecord Keep(const Bytes& contents, const records::Record& record) {
  ReadRecord kept{.offset = record.offset,
                  .timestamp = record.timestamp,
                  .key = SliceOf(contents, record.key),
                  .value = SliceOf(contents, record.value)};
  kept.headers.reserve(record.headers.size());
  for (const records::Header& header : record.headers) {
    kept.headers.push_back({std::string(header.key), SliceOf(contents, header.value)});
  }
  return kept;
}

size_t MemoryOf(const records::Record& record) {
  size_t bytes =
      sizeof(ReadRecord) + record.key.value_or("").size() + record.value.value_or("").size();
  for (const records::Header& header : record.headers) {
    bytes += sizeof(Header) + header.key.size() + header.value.value_or("").size();
  }
  return bytes;
}

// How many bytes `contents` needs to hold its first record. A malformed length needs no more,
// because RecordReader reports it.
size_t BytesOfFirstRecord(std::string_view contents) {
  codec::Reader in(contents);
  const int32_t length = in.Varint();
  if (in.failed()) return codec::kVarintBytesMax;
  return length < 0 ? 0 : contents.size() - in.rest().size() + static_cast<size_t>(length);
}

}  // namespace

Answer<void> BatchDecoder::Decode(size_t bytes_wanted, std::vector<ReadRecord>& records) {
  const size_t bytes_before = decoded_bytes_;
  while (!is_over_ && decoded_bytes_ - bytes_before < bytes_wanted) {
    if (!reader_) {
      RETURN_IF_ERROR(OpenBatch());
      continue;
    }
    const auto record = NextRecord();
    if (!record) return std::unexpected(Explained(record.error()));
    if (*record) {
      decoded_bytes_ += MemoryOf(**record);
      records.push_back(Keep(contents_, **record));
    } else {
      reader_.reset();
    }
  }
  return {};
}

Answer<void> BatchDecoder::OpenBatch() {
  auto next = run_.Next();
  if (!next) return std::unexpected(next.error());
  is_over_ = !next->has_value();
  if (is_over_ || (*next)->header.is_control()) return {};
  batch_ = **std::move(next);
  contents_ = batch_.bytes.Slice(records::kHeaderBytes);
  if (const auto compression = batch_.header.compression();
      compression != codec::Compression::kNone) {
    decompressor_ = std::make_unique<codec::Decompressor>(compression, contents_.view(),
                                                          records::kDecompressedBytesMax);
    contents_ = Bytes();
  }
  reader_ = records::RecordReader::OfContents(batch_.header, contents_.view());
  return {};
}

Answer<std::optional<records::Record>> BatchDecoder::NextRecord() {
  if (decompressor_ && BytesOfFirstRecord(reader_->unread()) > reader_->unread().size()) {
    RETURN_IF_ERROR(Decompress());
  }
  return reader_->Next();
}

// It goes on until the next record is whole, or the stream ends.
Answer<void> BatchDecoder::Decompress() {
  std::string contents(reader_->unread());
  for (size_t needed = 0;
       decompressor_ && (needed = BytesOfFirstRecord(contents)) > contents.size();) {
    if (needed > records::kClientRecordBytesMax + codec::kVarintBytesMax) {
      return Refuse(ErrorCode::kMessageTooLarge,
                    Concat("a record has more than ", records::kClientRecordBytesMax >> 20,
                           " MiB when it is decompressed"));
    }
    const auto piece = decompressor_->Next();
    if (!piece) return std::unexpected(piece.error());
    // The last piece reaches beyond the record, and must not cause a copy of it.
    if (needed > contents.capacity()) contents.reserve(needed + piece->size());
    contents.append(*piece);
    if (piece->empty()) decompressor_.reset();
  }
  contents_ = Bytes::FromString(std::move(contents));
  reader_->ContinueIn(contents_.view());
  return {};
}

Refusal BatchDecoder::Explained(Refusal refusal) const {
  // The batch's checksum is right, so another fetch would bring the same bytes.
  if (refusal.code == ErrorCode::kCorruptMessage) refusal.code = ErrorCode::kInvalidRecord;
  const int64_t first = batch_.header.base_offset.value();
  refusal.message =
      Concat("the batch at offset ", first, " cannot be read: ", refusal.message,
             "; the next batch begins at offset ", first + batch_.header.last_offset_delta + 1);
  return refusal;
}

}  // namespace weir::client
