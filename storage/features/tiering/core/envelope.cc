// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/core/envelope.h"

#include "common/codec/crc32c.h"
#include "common/codec/reader.h"
#include "common/codec/writer.h"

namespace weir::tier {
namespace {

constexpr uint8_t kFormatVersion = 1;

std::string NameOf(EnvelopeKind kind) {
  switch (kind) {
    case EnvelopeKind::kRoot:
      return "the root of the remote log";
    case EnvelopeKind::kManifest:
      return "the manifest";
    case EnvelopeKind::kIndex:
      return "the object's index";
    case EnvelopeKind::kProducers:
      return "the object's producer state";
    case EnvelopeKind::kBackup:
      return "the backup";
    case EnvelopeKind::kSchemas:
      return "the page of schemas";
  }
  return {};
}

}  // namespace

std::string Seal(EnvelopeKind kind, std::string_view body) {
  const std::string header{static_cast<char>(kind), static_cast<char>(kFormatVersion)};
  std::string sealed;
  codec::Writer out(&sealed);
  out.Fixed(codec::Crc32c(body, codec::Crc32c(header)));
  out.Run(header);
  out.Run(body);
  return sealed;
}

Result<std::string_view> Unseal(EnvelopeKind kind, std::string_view sealed) {
  codec::Reader in(sealed);
  const auto checksum = in.Fixed<uint32_t>();
  const bool is_intact = codec::Crc32c(in.rest()) == checksum;
  const auto found_kind = in.Fixed<uint8_t>();
  const auto version = in.Fixed<uint8_t>();
  if (in.failed() || !is_intact) {
    return Fail(Error::Kind::kCorrupt, NameOf(kind) + " does not match its checksum");
  }
  if (found_kind != static_cast<uint8_t>(kind)) return Malformed(kind, "it is something else");
  if (version != kFormatVersion) {
    return Fail(Error::Kind::kInvalid, NameOf(kind) + " has format version " +
                                           std::to_string(version) + ", and this node reads " +
                                           std::to_string(kFormatVersion) + "; upgrade the node");
  }
  return in.rest();
}

bool IsSealed(EnvelopeKind kind, std::string_view bytes) {
  const std::string header{static_cast<char>(kind), static_cast<char>(kFormatVersion)};
  return bytes.size() >= sizeof(uint32_t) && bytes.substr(sizeof(uint32_t)).starts_with(header) &&
         Unseal(kind, bytes);
}

Result<void> UnsealMessage(EnvelopeKind kind, std::string_view sealed,
                           google::protobuf::MessageLite& message) {
  const auto body = Unseal(kind, sealed);
  if (!body) return std::unexpected(body.error());
  if (!message.ParseFromArray(body->data(), static_cast<int>(body->size()))) {
    return Malformed(kind, "it cannot be parsed");
  }
  return {};
}

std::unexpected<Error> Malformed(EnvelopeKind kind, std::string_view what) {
  return Fail(Error::Kind::kCorrupt, NameOf(kind) + " is malformed: " + std::string(what));
}

void ToProto(const ObjectId& id, v1::ObjectId& out) {
  out.set_leader_epoch(id.serial.epoch.value());
  out.set_sequence(id.serial.sequence);
  out.set_nonce(id.nonce);
}

ObjectId FromProto(const v1::ObjectId& id) {
  return {{LeaderEpoch(id.leader_epoch()), id.sequence()}, id.nonce()};
}

}  // namespace weir::tier
