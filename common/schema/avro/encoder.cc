// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/encoder.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "common/codec/varint.h"
#include "common/schema/avro/decoder.h"
#include "common/schema/avro/java_json.h"
#include "common/schema/avro/limits.h"
#include "common/schema/avro/scalar_encoding.h"
#include "common/schema/limits.h"

namespace weir::schema::avro {
namespace {

// Copying or scanning this many bytes counts as one step.
constexpr size_t kBytesPerStep = 16;
// This bounds the memory of remembered choices.
constexpr size_t kStepsPerRememberedChoice = 10;

// A short number such as 1e999 can fill any size, and converting it takes quadratic time.
size_t StepsForDecimal(const Node& type) {
  return type.size / kBytesPerStep + type.precision * type.precision / 1'000;
}

// One way to write a value as a union: `value` in the branch with that index.
struct Choice {
  size_t branch;
  const JsonValue* value;
  Spelling spelling;
};

// Avro's JSON encoding names a branch by its full name. A simple name is accepted too.
std::optional<size_t> FindWrappedBranch(const JsonValue& value, const Node& type) {
  if (!value.is_object() || value.children().size() != 1) return std::nullopt;
  const std::string_view name = value.children()[0].name;
  std::optional<size_t> by_simple_name;
  for (size_t i = 0; i < type.branches.size(); ++i) {
    const std::string_view full_name = BranchName(*type.branches[i]);
    if (full_name == name) return i;
    if (!by_simple_name && SimpleNameOf(full_name) == name) by_simple_name = i;
  }
  return by_simple_name;
}

bool IsTypeOf(const JsonValue& member, const Node& record) {
  return member.name == "@type" && member.is_string() && record.kind == Kind::kRecord &&
         member.text() == record.full_name;
}

// In the order of the rules in encoder.h.
std::vector<Choice> ListChoices(const JsonValue& value, const Node& type, Spelling spelling) {
  std::vector<Choice> plain;
  for (size_t i = 0; i < type.branches.size(); ++i) {
    if (HasShapeOf(value, *type.branches[i])) plain.push_back({i, &value, spelling});
  }
  if (spelling == Spelling::kDefault) return plain;
  const auto named = std::ranges::find(value.children(), "@type", &JsonValue::name);
  for (const Choice& each : plain) {
    if (named != value.children().end() && IsTypeOf(*named, *type.branches[each.branch]))
      return {each};
  }
  if (value.is_string()) {
    std::ranges::sort(plain, {}, [&](const Choice& each) {
      return std::pair(type.branches[each.branch]->time != nullptr, each.branch);
    });
  }
  const std::optional<size_t> wrapped = FindWrappedBranch(value, type);
  if (plain.size() <= 1 && !wrapped) return plain;
  std::vector<Choice> choices;
  if (wrapped && !type.tagged_branches.empty() &&
      BranchName(*type.branches[*wrapped]) == value.children()[0].name) {
    choices.push_back({*wrapped, value.children().data(), spelling});
  }
  for (const Choice& choice : plain) choices.push_back({choice.branch, &value, Spelling::kExact});
  if (spelling == Spelling::kExact) return choices;
  if (wrapped) choices.push_back({*wrapped, &value.children()[0], spelling});
  const auto is_float = [&](const Choice& c) {
    return type.branches[c.branch]->kind == Kind::kFloat;
  };
  std::ranges::remove_copy_if(plain, std::back_inserter(choices), is_float);
  std::ranges::copy_if(plain, std::back_inserter(choices), is_float);
  return choices;
}

// A method that returns false has recorded a failure, or a limit, which ends all attempts.
class Encoder {
 public:
  explicit Encoder(size_t json_bytes)
      : steps_max_(kPayloadStepsBase + kPayloadStepsPerByte * json_bytes) {}

  Checked<std::string> Run(const JsonValue& value, const Node& root) && {
    if (Write(value, root, Spelling::kLenient) && Spend(0)) return std::move(out_);
    if (limit_) return std::unexpected(*limit_);
    Problem problem =
        ExplainMisfit(failure_.misfit, *failure_.value, *failure_.type, failure_.field);
    problem.path = failure_.path.ToString(root);
    if (failure_.is_in_default) {
      problem.reason = "the field's default is not valid: " + problem.reason;
      problem.cure = "give the field a value";
    }
    return std::unexpected(std::move(problem));
  }

 private:
  struct Failure {
    Misfit misfit = Misfit::kNone;
    const JsonValue* value = nullptr;
    const Node* type = nullptr;
    std::string_view field;
    bool is_in_default = false;
    // How far the attempt got. Of a union's attempts, the one that got furthest is reported.
    size_t progress = 0;
    ErrorPath path;
  };

  bool Write(const JsonValue& value, const Node& type, Spelling spelling) {
    if (!Spend(1 + (value.size + value.name.size()) / kBytesPerStep)) return false;
    if (type.kind == Kind::kUnion) return WriteUnion(value, type, spelling);
    if (!HasShapeOf(value, type)) return Fail(Misfit::kWrongType, value, type);
    if (!value.is_object() && !value.is_array()) return WriteScalar(value, type, spelling);
    if (depth_ == kPayloadDepthMax) {
      return Exceed("values may be nested at most ", kPayloadDepthMax, " levels deep");
    }
    ++depth_;
    const bool is_written = type.kind == Kind::kRecord ? WriteRecord(value, type, spelling)
                                                       : WriteCollection(value, type, spelling);
    --depth_;
    return is_written;
  }

  bool WriteScalar(const JsonValue& value, const Node& type, Spelling spelling) {
    if (type.is_decimal() && !Spend(StepsForDecimal(type), type.size)) return false;
    const Misfit misfit = EncodeScalar(value, type, spelling, out_);
    return misfit == Misfit::kNone || Fail(misfit, value, type);
  }

  bool WriteCollection(const JsonValue& value, const Node& type, Spelling spelling) {
    const bool is_map = type.kind == Kind::kMap;
    if (!value.children().empty()) codec::AppendVarlong(std::ssize(value.children()), &out_);
    for (const JsonValue& child : value.children()) {
      if (is_map) AppendWithLength(child.name, out_);
      if (Write(child, *type.element, spelling)) continue;
      is_map ? failure_.path.AddKey(child.name)
             : failure_.path.AddIndex(&child - value.children().data());
      ++failure_.progress;
      return false;
    }
    codec::AppendVarlong(0, &out_);
    return true;
  }

  bool WriteRecord(const JsonValue& object, const Node& record, Spelling spelling) {
    if (!Spend(record.fields.size() + object.children().size())) return false;
    std::vector<const JsonValue*> members(record.fields.size());
    if (!MatchMembers(object, record, spelling, members)) return false;
    for (size_t i = 0; i < members.size(); ++i) {
      const Field& field = record.fields[i];
      if (members[i] ? Write(*members[i], *field.type, spelling) : WriteDefault(field)) continue;
      failure_.path.AddField(field.name);
      failure_.progress += object.children().size() + 1;
      return false;
    }
    return true;
  }

  // The names are checked before any value, which rules out most wrong branches at once.
  bool MatchMembers(const JsonValue& object, const Node& record, Spelling spelling,
                    std::vector<const JsonValue*>& members) {
    size_t matches = 0;
    const JsonValue* unknown = nullptr;
    for (const JsonValue& member : object.children()) {
      if (IsTypeOf(member, record)) continue;
      const Field* field = record.FindField(member.name);
      if (field == nullptr) {
        if (unknown == nullptr && spelling != Spelling::kDefault) unknown = &member;
        continue;
      }
      const size_t index = field - record.fields.data();
      if (members[index]) return Fail(Misfit::kRepeatedField, object, record, field->name, matches);
      if (spelling == Spelling::kExact && index != matches) {
        return Fail(Misfit::kNotExact, object, record);
      }
      members[index] = &member;
      ++matches;
    }
    if (unknown) return Fail(Misfit::kUnknownField, object, record, unknown->name, matches);
    for (size_t i = 0; i < members.size(); ++i) {
      const Field& field = record.fields[i];
      if (members[i] || (field.has_default() && spelling != Spelling::kExact)) continue;
      return Fail(Misfit::kMissingField, object, record, field.name, matches);
    }
    return true;
  }

  bool WriteDefault(const Field& field) {
    const auto [entry, is_new] = defaults_.try_emplace(&field);
    if (is_new) {
      entry->second = ParsePrintedJson(field.default_value, /*keeps_order=*/true);
      // A default counts as if the JSON had spelled it once.
      steps_max_ += field.default_value.size() + field.name.size();
    }
    if (Write(entry->second.root, *field.type, Spelling::kDefault)) return true;
    failure_.is_in_default = true;
    return false;
  }

  bool WriteUnion(const JsonValue& value, const Node& type, Spelling spelling) {
    if (!Spend(type.branches.size())) return false;
    const std::vector<Choice> choices = ListChoices(value, type, spelling);
    if (choices.empty()) return Fail(Misfit::kWrongType, value, type);
    if (choices.size() == 1) return WriteChoice(choices[0], type);
    if (value.children().empty()) return WriteChoice(choices[Choose(choices, type)], type);
    // Without this memory, each union would try its choices again for each choice around it.
    const auto [chosen, is_new] = chosen_.try_emplace({&value, &type, spelling});
    if (is_new && Spend(kStepsPerRememberedChoice)) chosen->second = Choose(choices, type);
    return WriteChoice(choices[chosen->second], type);
  }

  // Returns the first choice that works, or else the one whose failure says most. It writes
  // nothing.
  size_t Choose(const std::vector<Choice>& choices, const Node& type) {
    const size_t start = out_.size();
    std::optional<size_t> best;
    size_t best_progress = 0;
    for (size_t i = 0; i < choices.size() && !limit_; ++i) {
      const bool is_written = WriteChoice(choices[i], type);
      out_.resize(start);
      if (is_written) return i;
      if (choices[i].spelling == Spelling::kExact) continue;
      if (!best || failure_.progress > best_progress) {
        best = i;
        best_progress = failure_.progress;
      }
    }
    return best.value_or(0);
  }

  bool WriteChoice(const Choice& choice, const Node& type) {
    codec::AppendVarlong(static_cast<int64_t>(choice.branch), &out_);
    return Write(*choice.value, *type.branches[choice.branch], choice.spelling);
  }

  // `bytes` are about to be written.
  bool Spend(size_t steps, size_t bytes = 0) {
    if (limit_) return false;
    if (out_.size() + bytes > kDecodedBytesMax) {
      return Exceed("a payload may have at most ", kDecodedBytesMax, " bytes");
    }
    steps_ += steps;
    const size_t limit = std::min(steps_max_, kEncodeStepsMax);
    return steps_ <= limit || Exceed("encoding this JSON may take at most ", limit, " steps");
  }

  bool Exceed(const char* before, size_t limit, const char* after) {
    limit_ = OverLimit("", before + std::to_string(limit) + after).error();
    return false;
  }

  bool Fail(Misfit misfit, const JsonValue& value, const Node& type, std::string_view field = {},
            size_t progress = 0) {
    failure_ = {
        .misfit = misfit, .value = &value, .type = &type, .field = field, .progress = progress};
    return false;
  }

  std::string out_;
  size_t steps_max_;
  size_t steps_ = 0;
  int depth_ = 0;
  std::map<const Field*, JsonDocument> defaults_;
  std::map<std::tuple<const JsonValue*, const Node*, Spelling>, size_t> chosen_;
  Failure failure_;
  std::optional<Problem> limit_;
};

// Confluent's serializers write a top-level bytes value without its length.
void DropLength(std::string& payload) {
  const auto last = std::ranges::find_if(payload, [](char byte) { return (byte & 0x80) == 0; });
  payload.erase(payload.begin(), last + 1);
}

}  // namespace

Checked<std::string> EncodePayload(const Node& root, std::string_view json) {
  const Checked<JsonDocument> value = ParseDatumJson(json);
  if (!value) return std::unexpected(value.error());
  Checked<std::string> payload = Encoder(json.size()).Run(value->root, root);
  if (!payload) return payload;
  if (root.kind == Kind::kBytes) DropLength(*payload);
  // A payload with very many nulls is too short for the number of its values.
  if (auto valid = ValidatePayload(root, *payload); !valid) return std::unexpected(valid.error());
  return payload;
}

}  // namespace weir::schema::avro
