// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/core/record.h"

#include <glog/logging.h>

#include "common/codec/reader.h"
#include "common/codec/writer.h"
#include "common/records/contents.h"

namespace weir::coordinator {

std::string Prefixed(int16_t prefix, const kafka::Part& message) {
  const auto pieces = kafka::EncodeParts({&message, 1});
  CHECK(pieces) << pieces.error();
  std::string bytes;
  codec::Writer out(&bytes);
  out.Fixed(prefix);
  for (const Bytes& piece : *pieces) out.Run(piece.view());
  return bytes;
}

int16_t PrefixOf(std::string_view bytes) {
  return bytes.size() < sizeof(int16_t) ? int16_t{-1} : codec::Reader(bytes).Fixed<int16_t>();
}

bool ReadBehindPrefix(std::string_view bytes, const kafka::Message& message, int version,
                      void* into) {
  if (PrefixOf(bytes) < 0) return false;
  const Bytes borrowed(nullptr, bytes.substr(sizeof(int16_t)));
  return kafka::DecodeInto(message, version, borrowed, into).has_value();
}

void ForEachRecord(const records::BatchHeader& header, const Bytes& batch, const EachRecord& each) {
  if (header.is_control()) return;
  const auto contents = records::Contents::Of(header, batch);
  if (!contents) return;
  records::RecordReader reader = contents->Records();
  while (const auto record = reader.Next().value_or(std::nullopt)) {
    if (record->key) each(*record->key, record->value);
  }
}

}  // namespace weir::coordinator
