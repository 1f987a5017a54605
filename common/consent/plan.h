// SPDX-License-Identifier: Apache-2.0
// The effect of one admin call, and the check of its caller's consent (docs/design/consent.md). A
// method builds its plan in the same way for a preview and for a confirmation, calls Settle, and
// changes something only if that succeeds and the call is no preview. Pure.
#pragma once

#include <google/protobuf/message.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "proto/admin/effect.pb.h"

namespace weir::consent {

// The values of Effect.Loss.kind.
inline constexpr const char* kRecords = "records";
inline constexpr const char* kSkippedRecords = "skipped_records";
inline constexpr const char* kRepeatedRecords = "repeated_records";
inline constexpr const char* kOffsets = "offsets";
inline constexpr const char* kBackups = "backups";
inline constexpr const char* kSchemas = "schemas";
inline constexpr const char* kTransactions = "transactions";
inline constexpr const char* kReplicas = "replicas";
inline constexpr const char* kAccess = "access";
inline constexpr const char* kDurability = "durability";
inline constexpr const char* kKeyOrder = "key_order";

// The resource of the loss that the deletion of ACLs is.
inline constexpr const char* kAcls = "acls";

enum class Destroys : uint8_t {
  // The method's name says so, and a call without a token goes ahead.
  kByName,
  // A call that has a loss needs a token.
  kAsSideEffect,
};

// The fields of Effect.Loss.
struct Loss {
  std::string kind;
  std::string resource;
  std::optional<int64_t> count = {};
  std::string description;
  std::string setting = {};
  std::string value = {};
  // The caller may not see the resource, so the effect leaves it out. The description must too.
  bool is_hidden = false;
  // How many records or groups the description says are at risk. It is no field of the effect.
  std::optional<int64_t> at_stake = {};
};

struct Dependent {
  std::string resource;
  std::string description;
  // As in Loss.
  bool is_hidden = false;
};

class Plan {
 public:
  // `request` has the fields validate_only and consent_token. A token is valid only for a request
  // whose other fields are the same, apart from request_id.
  static Answer<Plan> For(const google::protobuf::Message& request, Destroys destroys);

  bool is_preview() const { return is_preview_; }
  bool has_token() const { return shown_.has_value(); }

  // The confirmation is refused unless the preview has bound `subject` to the same value.
  void Bind(std::string_view subject, int64_t value);
  void Bind(std::string_view subject, std::string_view value);
  // The confirmation is refused if `value` is above the preview's.
  void BindAtMost(std::string_view subject, int64_t value);
  // For a count that grows on a busy topic, and that the change cannot leave at the preview's. The
  // confirmation is refused if it has more than doubled, so also if it was 0.
  void BindAtMostDouble(std::string_view subject, int64_t count);
  // For a target that moves, such as the end of a busy partition. It returns and binds what the
  // preview had, or `now` if there was none.
  int64_t Pin(std::string_view subject, int64_t now);

  // The confirmation is refused unless the preview had a loss of the same kind, resource, setting
  // and value, or if `at_stake` has more than doubled. The count is not compared: bind or pin what
  // it follows from.
  void Add(Loss loss);
  // The confirmation is refused unless the preview had this resource too.
  void Add(Dependent dependent);

  // The effect for the response, or CONSENT_REQUIRED.
  Answer<admin::v1::Effect> Settle() const;

 private:
  using Facts = std::map<uint64_t, int64_t>;

  Plan() = default;

  bool is_preview_ = false;
  Destroys destroys_ = Destroys::kByName;
  std::optional<Facts> shown_;
  Facts facts_;
  admin::v1::Effect effect_;
};

// "1 record" or "12 records".
std::string Counted(int64_t count, std::string_view noun);

}  // namespace weir::consent
