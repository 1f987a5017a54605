// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/azure/account_keys.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "common/base/strings.h"
#include "common/flags/values.h"

namespace weir::cloud::azure {
namespace {

enum class Field : uint8_t { kAccount, kKey, kSas, kConnectionString };

std::optional<Field> FieldNamed(std::string_view name) {
  using enum Field;
  static const std::map<std::string_view, Field> kFields = {
      {"account", kAccount},
      {"accountname", kAccount},
      {"key", kKey},
      {"accountkey", kKey},
      {"accesskey", kKey},
      {"sastoken", kSas},
      {"accountsastoken", kSas},
      {"sharedaccesssignature", kSas},
      {"connectionstring", kConnectionString}};
  const std::string plain = PlainName(name);
  const auto field = kFields.find(WithoutPrefix(plain, "azurestorage"));
  return field == kFields.end() ? std::nullopt : std::optional(field->second);
}

std::unexpected<Error> BadKeys(std::string message) {
  return Fail(Error::Kind::kInvalid, std::move(message));
}

NamedValues PartsOfConnectionString(std::string_view text) {
  NamedValues parts;
  for (const std::string_view part : SplitAt(text, ';')) {
    const size_t at = part.find('=');
    if (at != std::string_view::npos) parts.emplace_back(part.substr(0, at), part.substr(at + 1));
  }
  return parts;
}

NamedValues WithPartsOfConnectionStrings(const NamedValues& values) {
  NamedValues all = values;
  for (const auto& [name, value] : values) {
    if (FieldNamed(name) != Field::kConnectionString) continue;
    for (auto& part : PartsOfConnectionString(flags::Unquoted(value)))
      all.push_back(std::move(part));
  }
  return all;
}

// Such a token passes every check, until an upload is repeated after a lost response.
bool CreatesButCannotOverwrite(std::string_view sas) {
  return std::ranges::any_of(SplitAt(sas, '&'), [](std::string_view field) {
    return field.starts_with("sp=") && field.contains('c') && !field.contains('w');
  });
}

Result<Credentials> SasFrom(std::string_view text) {
  if (text.contains('?')) text.remove_prefix(text.find('?') + 1);
  if (CreatesButCannotOverwrite(text)) return BadKeys("its SAS token needs the permissions rwdl");
  std::string sas;
  // The store would read a plus sign of the signature as a blank.
  for (const char c : text) sas += c == '+' ? "%2B" : std::string(1, c);
  if (IsPrintableWord(sas) && !sas.contains('#') && ("&" + sas).contains("&sig=")) {
    return Credentials{.sas = sas};
  }
  return BadKeys("its SAS token must be the whole query, with sv= and sig=, and without blanks");
}

// Returns the secret in the output of `az storage account keys list` or `show-connection-string`.
std::optional<std::string> SecretOfJson(std::string_view text) {
  const auto document = nlohmann::json::parse(text, nullptr, false);
  const auto& object = document.is_array() && !document.empty() ? document.front() : document;
  for (const char* name : {"value", "connectionString"}) {
    if (object.contains(name) && object[name].is_string()) return object[name].get<std::string>();
  }
  return std::nullopt;
}

NamedValues::value_type ValueOfLine(const std::string& line) {
  const size_t at = line.find_first_of("=:");
  const std::string name(WithoutPrefix(line.substr(0, at), "export "));
  if (line.contains(';') && FieldNamed(name) != Field::kConnectionString) {
    return {"ConnectionString", line};
  }
  if (at != std::string::npos && FieldNamed(name)) return {name, line.substr(at + 1)};
  if (line.contains("sig=")) return {"SasToken", line};
  constexpr size_t kKeyBytes = 64;
  return {DecodeBase64(line).value_or("").size() == kKeyBytes ? "Key" : "", line};
}

}  // namespace

bool IsCredentialName(std::string_view name) { return FieldNamed(name).has_value(); }

Result<Credentials> CredentialsFrom(const NamedValues& values, const std::string& account) {
  using enum Field;
  std::map<Field, std::string> fields = {{kAccount, account}};
  for (const auto& [name, quoted] : WithPartsOfConnectionStrings(values)) {
    const auto field = FieldNamed(name);
    const std::string value = flags::Unquoted(quoted);
    if (!field || value.empty() || field == kConnectionString) continue;
    if (fields.emplace(*field, value).first->second == value) continue;
    return BadKeys(field == kAccount
                       ? "it is not for the storage account " + account + ", which --bucket names"
                       : "it has two different keys or SAS tokens; keep one");
  }
  if (fields.contains(kKey) == fields.contains(kSas)) {
    return BadKeys(
        "it needs either an account key or a SAS token; set one of AZURE_STORAGE_KEY, "
        "AZURE_STORAGE_SAS_TOKEN and AZURE_STORAGE_CONNECTION_STRING");
  }
  if (fields.contains(kSas)) return SasFrom(fields[kSas]);
  if (DecodeBase64(fields[kKey])) return Credentials{.secret_access_key = fields[kKey]};
  return BadKeys("its account key is not Base64; copy all 88 characters, with the == at the end");
}

Result<Credentials> ParseCredentials(std::string_view text, const std::string& account) {
  NamedValues values;
  for (const std::string& line : LinesOf(SecretOfJson(text).value_or(std::string(text)))) {
    values.push_back(ValueOfLine(line));
  }
  return CredentialsFrom(values, account);
}

}  // namespace weir::cloud::azure
