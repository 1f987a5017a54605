// SPDX-License-Identifier: Apache-2.0
#include "controller/service/security/requests.h"

#include <optional>
#include <utility>

#include "common/base/strings.h"
#include "common/codec/message.h"
#include "common/metadata/security_records.h"
#include "common/security/admin/names.h"

namespace weir::service {
namespace {

using metadata::v1::SecurityRecord;

std::string EncodeToken(const metadata::v1::Record& record) {
  return LowerHex(record.security().SerializeAsString());
}

std::optional<SecurityRecord> DecodeToken(const std::string& token,
                                          SecurityRecord::RecordCase kind) {
  const auto bytes = FromHex(token);
  SecurityRecord record;
  if (!bytes || !codec::ParseMessage(*bytes, &record)) return std::nullopt;
  if (record.record_case() != kind || !metadata::IsWellFormed(record)) return std::nullopt;
  return record;
}

}  // namespace

Answer<std::string> NameIn(std::string_view collection, const std::string& resource_name) {
  if (resource_name.starts_with(collection)) return resource_name.substr(collection.size());
  return Refuse(ErrorCode::kInvalidRequest, security::Quoted(resource_name) +
                                                " must have the form " + std::string(collection) +
                                                "{name}");
}

Answer<decide::Command> SecurityCommand(decide::ChangeSecurity::Change change,
                                        const std::string& request_id) {
  const auto id = RequestIdIn(request_id);
  if (!id) return std::unexpected(id.error());
  return decide::ChangeSecurity{std::move(change), *id};
}

std::string PageTokenOf(const std::string& name) {
  return EncodeToken(metadata::ToRemoveUserRecord(name));
}

std::string PageTokenOf(const security::Acl& acl) { return EncodeToken(metadata::ToRecord(acl)); }

std::string PageTokenOf(const security::QuotaEntity& entity) {
  return EncodeToken(metadata::ToRecord(entity, {}));
}

bool ParsePageToken(const std::string& token, std::string& name) {
  const auto record = DecodeToken(token, SecurityRecord::kRemoveUser);
  if (record) name = record->remove_user();
  return record.has_value();
}

bool ParsePageToken(const std::string& token, security::Acl& acl) {
  const auto record = DecodeToken(token, SecurityRecord::kAcl);
  if (record) acl = metadata::FromRecord(record->acl());
  return record.has_value();
}

bool ParsePageToken(const std::string& token, security::QuotaEntity& entity) {
  const auto record = DecodeToken(token, SecurityRecord::kQuota);
  if (record) entity = metadata::EntityOf(record->quota());
  return record.has_value();
}

}  // namespace weir::service
