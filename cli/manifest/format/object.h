// SPDX-License-Identifier: Apache-2.0
// What a manifest defines, and what a cluster has, in one normal form: two values mean the same
// exactly if they are equal. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/output/listing.h"
#include "common/base/error.h"
#include "common/security/acl.h"
#include "proto/admin/security.pb.h"

namespace weir::cli::manifest {

namespace admin = weir::admin::v1;

// In the order of an export.
enum class Kind : uint8_t {
  kCluster,
  kUser,
  kRole,
  kAcl,
  kQuota,
  kTopic,
  kQueue,
  kGroup,
  kMirror,
  kRoute
};
inline constexpr std::array<std::string_view, 10> kKindWords = {
    "cluster", "user", "role", "acl", "quota", "topic", "queue", "group", "mirror", "route"};

std::string WordFor(Kind kind);
Result<Kind> ParseKind(std::string_view word);
bool HasSettings(Kind kind);

struct Place {
  // Empty for what no file defines.
  std::string file;
  int line = 0;

  Place At(int other_line) const { return {file, other_line > 0 ? other_line : line}; }
  std::string ToString() const { return file + ":" + std::to_string(line); }
};

// A mistake or a warning.
struct Diagnostic {
  Place place;
  std::string message;

  std::string ToString() const;
};
using Diagnostics = std::vector<Diagnostic>;

struct Value {
  // As an export writes it, such as "7d".
  Json shown;
  // As the admin API takes it, such as "604800000". Only settings and amounts have it.
  std::string text;
  int line = 0;
};
using Values = std::map<std::string, Value>;

struct SecretReference {
  // A path, or the name of an environment variable.
  std::string name;
  bool is_file = false;
  int line = 0;
};

struct Id {
  Kind kind = Kind::kCluster;
  std::string name;

  auto operator<=>(const Id&) const = default;
  // "topic orders".
  std::string ToString() const;
};

struct Object {
  Id id;
  Place place;
  // Such as a topic's partitions.
  Values fields;
  // Settings, limits, members or ACL rules: the parts that stay if a manifest leaves them out.
  Values entries;
  // Invariant: for the kind acl, it has the keys of `entries`.
  std::map<std::string, security::Acl> acls;
  // Of a route, each as {target, pattern}.
  std::vector<Value> rules;
  // By key, without "-file" or "-env".
  std::map<std::string, SecretReference> secrets;

  // Null if it is not set.
  Json Field(const std::string& key) const;
  // Empty if it is not set.
  std::string Text(const std::string& key) const;
  Place PlaceOf(const std::string& field) const;
  void AddAcl(const security::Acl& acl, int line = 0);
};
using Objects = std::map<Id, Object>;

// "topic", "topic:orders" or "topic:orders-*".
struct Selector {
  Id id;
  bool is_prefix = true;

  bool Matches(const Id& other) const;
  std::string ToString() const;
};
Result<Selector> ParseSelector(std::string_view text);
bool AnyMatches(const std::vector<Selector>& selectors, const Id& id);

// Quoted if it is empty or has control characters, which must not reach a terminal.
std::string Legible(const Json& value);
// "did you mean X?", or else the choices.
std::string Suggestion(std::string_view typed, const std::vector<std::string>& choices);
inline std::unexpected<Error> Invalid(std::string message) {
  return Fail(Error::Kind::kInvalid, std::move(message));
}

}  // namespace weir::cli::manifest
