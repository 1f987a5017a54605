// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/cursor.h"

#include <google/protobuf/stubs/strutil.h>

#include "common/codec/reader.h"
#include "common/codec/varint.h"

namespace weir::search {
namespace {

// The first byte of a token. A new layout takes new values.
constexpr char kOldestFirstToken = 1;
constexpr char kNewestFirstToken = 2;
constexpr char kTokenWithEnds = 3;
constexpr size_t kTopicIdBytes = 16;

std::unexpected<Refusal> InvalidToken() {
  return Refuse(ErrorCode::kInvalidRequest,
                "page_token is not valid; pass a next_page_token unchanged, or none");
}

void AppendOffsets(const std::map<int32_t, Offset>& offsets, std::string& bytes) {
  codec::AppendVarlong(std::ssize(offsets), &bytes);
  for (const auto& [partition, offset] : offsets) {
    codec::AppendVarint(partition, &bytes);
    codec::AppendVarlong(offset.value(), &bytes);
  }
}

bool ReadOffsets(codec::Reader& in, std::map<int32_t, Offset>& offsets) {
  for (int64_t left = in.Varlong(); left > 0; --left) {
    const int32_t partition = in.Varint();
    const int64_t offset = in.Varlong();
    if (in.failed() || partition < 0 || offset < 0) return false;
    offsets[partition] = Offset(offset);
  }
  return true;
}

}  // namespace

std::string PageTokenOf(const Cursor& cursor) {
  const char oldest_first = cursor.ends.empty() ? kOldestFirstToken : kTokenWithEnds;
  std::string bytes(1, cursor.is_newest_first ? kNewestFirstToken : oldest_first);
  bytes += cursor.topic.ToBytes();
  codec::AppendVarint(cursor.partition_count, &bytes);
  AppendOffsets(cursor.positions, bytes);
  if (bytes.front() == kTokenWithEnds) AppendOffsets(cursor.ends, bytes);
  std::string token;
  google::protobuf::WebSafeBase64Escape(bytes, &token);
  return token;
}

Answer<Cursor> ParsePageToken(std::string_view token) {
  constexpr size_t kTokenBytesMax = 256 << 10;
  std::string bytes;
  if (token.size() > kTokenBytesMax ||
      !google::protobuf::WebSafeBase64Unescape(std::string(token), &bytes)) {
    return InvalidToken();
  }
  codec::Reader in(bytes);
  const auto layout = in.Fixed<int8_t>();
  const auto topic = TopicId::FromBytes(in.Run(kTopicIdBytes));
  if (!topic || layout < kOldestFirstToken || layout > kTokenWithEnds) return InvalidToken();
  Cursor cursor{*topic, layout == kNewestFirstToken, in.Varint(), {}};
  if (!ReadOffsets(in, cursor.positions)) return InvalidToken();
  if (layout == kTokenWithEnds && !ReadOffsets(in, cursor.ends)) return InvalidToken();
  if (in.failed() || !in.rest().empty() || cursor.partition_count < 0) return InvalidToken();
  return cursor;
}

}  // namespace weir::search
