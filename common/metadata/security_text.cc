// SPDX-License-Identifier: Apache-2.0
#include "common/metadata/security_text.h"

#include <iomanip>
#include <sstream>

#include "common/base/strings.h"
#include "common/metadata/security_records.h"
#include "common/security/admin/names.h"
#include "common/security/admin/quota_keys.h"

namespace weir::metadata {
namespace {

using security::Quoted;
using Stored = v1::SecurityRecord;

std::string QuotedList(const google::protobuf::RepeatedPtrField<std::string>& names) {
  return "(" + Joined(names, " ", Quoted) + ")";
}

std::string UserText(const Stored::User& user) {
  std::ostringstream out;
  out << "user " << Quoted(user.name()) << " created in entry " << user.created_at_index();
  for (const Stored::Credential& credential : user.credentials()) {
    const bool is_sha256 =
        credential.mechanism() == static_cast<int32_t>(security::ScramMechanism::kSha256);
    out << ", SCRAM-SHA-" << (is_sha256 ? 256 : 512) << " with " << credential.iterations()
        << " iterations" << (credential.has_previous_keys() ? " and a previous password" : "");
  }
  return out.str();
}

std::string QuotaText(const Stored::Quota& quota) {
  std::ostringstream out;
  out << (quota.values().empty() ? "remove " : "") << "quota of "
      << security::TextOf(EntityOf(quota)) << std::setprecision(15);
  for (const Stored::Quota::Value& value : quota.values()) {
    out << ' ' << security::NameOf(static_cast<security::QuotaType>(value.type())) << '='
        << value.value();
  }
  return out.str();
}

std::string TokenText(const Stored::DelegationToken& token) {
  std::ostringstream out;
  out << "delegation token " << Quoted(token.token_id()) << " of " << Quoted(token.owner())
      << " requested by " << Quoted(token.requester()) << " renewers "
      << QuotedList(token.renewers()) << " groups " << QuotedList(token.groups()) << " expires at "
      << token.expires_at_ms() << " renewable until " << token.renewable_until_ms();
  return out.str();
}

}  // namespace

std::string TextOf(const Stored& record) {
  switch (record.record_case()) {
    case Stored::kUser:
      return UserText(record.user());
    case Stored::kRemoveUser:
      return "remove user " + Quoted(record.remove_user());
    case Stored::kAcl:
      return "acl " + security::TextOf(FromRecord(record.acl()));
    case Stored::kRemoveAcl:
      return "remove acl " + security::TextOf(FromRecord(record.remove_acl()));
    case Stored::kRole:
      return "role " + Quoted(record.role().name()) + " members " +
             QuotedList(record.role().members());
    case Stored::kRemoveRole:
      return "remove role " + Quoted(record.remove_role());
    case Stored::kQuota:
      return QuotaText(record.quota());
    case Stored::kToken:
      return TokenText(record.token());
    case Stored::kRemoveToken:
      return "remove delegation token " + Quoted(record.remove_token());
    case Stored::kDecoySeed:
      return "seed for the salts of unknown users";
    case Stored::RECORD_NOT_SET:
      break;
  }
  return "";
}

}  // namespace weir::metadata
