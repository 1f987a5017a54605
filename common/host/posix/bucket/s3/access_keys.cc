// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/s3/access_keys.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <ranges>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/host/posix/bucket/protocol/xml.h"
#include "common/text/rfc3339.h"

namespace weir::cloud::s3 {
namespace {

enum class CredentialField : uint8_t { kKeyId, kSecret, kToken, kExpiration };

std::optional<CredentialField> FieldNamed(std::string_view name) {
  using enum CredentialField;
  static const std::map<std::string, CredentialField> kFields = {
      {"accesskeyid", kKeyId},    {"accesskey", kKeyId}, {"secretaccesskey", kSecret},
      {"secretkey", kSecret},     {"token", kToken},     {"sessiontoken", kToken},
      {"expiration", kExpiration}};
  const std::string plain = PlainName(name);
  const auto field = kFields.find(plain.starts_with("aws") ? plain.substr(3) : plain);
  return field == kFields.end() ? std::nullopt : std::optional(field->second);
}

// As in 2026-01-31T12:00:00Z. Fractions of a second are dropped.
std::optional<WallTime> ParseUtcTime(const std::string& text) {
  return ParseRfc3339(text).transform([](UnixTime time) { return WallTime{time.seconds * 1000}; });
}

Result<NamedValues> ValuesOfJson(std::string_view text) {
  const auto document = nlohmann::json::parse(text, nullptr, false);
  if (!document.is_object()) return Fail(Error::Kind::kInvalid, "it is not valid JSON");
  // The AWS CLI wraps the keys in an object.
  const nlohmann::json* keys = &document;
  for (const char* name : {"AccessKey", "Credentials"}) {
    if (document.contains(name) && document[name].is_object()) keys = &document[name];
  }
  NamedValues values;
  for (auto member = keys->begin(); member != keys->end(); ++member) {
    if (member->is_string()) values.emplace_back(member.key(), member->get<std::string>());
  }
  return values;
}

std::optional<NamedValues> ValuesOfCsv(const std::vector<std::string>& lines) {
  if (lines.size() < 2 || !lines[0].contains(',')) return std::nullopt;
  const std::vector<std::string> names = flags::SplitAtCommas(lines[0]);
  const std::vector<std::string> row = flags::SplitAtCommas(lines[1]);
  if (names.size() != row.size() || std::ranges::none_of(names, IsCredentialName)) {
    return std::nullopt;
  }
  NamedValues values;
  for (size_t i = 0; i < names.size(); ++i) values.emplace_back(names[i], row[i]);
  return values;
}

Result<NamedValues> ValuesOfProfile(const std::vector<std::string>& lines,
                                    const std::string& wanted) {
  std::map<std::string, NamedValues> profiles;
  std::string profile = "default";
  for (const std::string_view line : lines) {
    if (line.starts_with('[') && line.contains(']')) {
      profile = flags::Unquoted(WithoutPrefix(line.substr(1, line.find(']') - 1), "profile "));
      profile = Sanitized(profile, {});
    } else if (const size_t at = line.find_first_of("=:"); at != std::string_view::npos) {
      const std::string_view name = WithoutPrefix(line.substr(0, at), "export ");
      if (IsCredentialName(name)) profiles[profile].emplace_back(name, line.substr(at + 1));
    }
  }
  if (profiles.empty()) return NamedValues();
  if (wanted.empty() && profiles.size() == 1) return profiles.begin()->second;
  const std::string name = wanted.empty() ? "default" : wanted;
  if (profiles.contains(name)) return profiles[name];
  const std::string names = Joined(std::views::keys(profiles), ", ");
  return Fail(Error::Kind::kInvalid,
              "it has no keys for the profile '" + name +
                  "'; write file:PATH#PROFILE with one of: " + Excerpt(names, kQuotedBytesMax));
}

}  // namespace

bool IsCredentialName(std::string_view name) { return FieldNamed(name).has_value(); }

Result<Credentials> CredentialsFrom(const NamedValues& values) {
  using enum CredentialField;
  std::map<CredentialField, std::string> fields;
  for (const auto& [name, value] : values) {
    if (const auto field = FieldNamed(name)) fields[*field] = flags::Unquoted(value);
  }
  if (fields[kKeyId].empty() || fields[kSecret].empty()) {
    return Fail(Error::Kind::kInvalid,
                std::string("it has no ") + (fields[kKeyId].empty() ? "access key id" : "secret") +
                    "; set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  }
  if (!IsPrintableWord(fields[kKeyId]) || !IsPrintableWord(fields[kToken])) {
    return Fail(Error::Kind::kInvalid,
                "its access key id or session token contains a blank or a special character; "
                "write the value alone, on one line");
  }
  return Credentials{fields[kKeyId], fields[kSecret], fields[kToken],
                     ParseUtcTime(fields[kExpiration])};
}

Result<Credentials> ParseCredentials(std::string_view text, const std::string& profile) {
  const std::vector<std::string> lines = LinesOf(text);
  if (!lines.empty() && lines[0].starts_with('{')) {
    const auto values = ValuesOfJson(text);
    return values ? CredentialsFrom(*values) : std::unexpected(values.error());
  }
  if (const auto values = ValuesOfCsv(lines)) return CredentialsFrom(*values);
  const auto values = ValuesOfProfile(lines, profile);
  return values ? CredentialsFrom(*values) : std::unexpected(values.error());
}

Result<Credentials> ParseStsResponse(std::string_view xml) {
  const XmlElement root = ParseXml(xml).value_or(XmlElement());
  NamedValues values;
  for (const XmlElement& field : root["AssumeRoleWithWebIdentityResult"]["Credentials"].children) {
    values.emplace_back(field.name, field.text);
  }
  return CredentialsFrom(values);
}

}  // namespace weir::cloud::s3
