// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/mirror_fields.h"

#include <set>

#include "cli/manifest/format/keys.h"
#include "cli/manifest/format/setting.h"
#include "cli/mirroring/source/pem_blocks.h"
#include "cli/mirroring/source/source_settings.h"
#include "common/metadata/config_definition.h"

namespace weir::cli::manifest {
namespace {

using google::protobuf::FieldDescriptor;

constexpr int32_t kDefaultSyncIntervalMs = 5000;

// Where a key is in a MirrorSpec.
struct Slot {
  Slot(admin::MirrorSpec& spec, const Key& key) : message(&spec) {
    if (key.name.starts_with("source")) message = spec.mutable_source();
    reflection = message->GetReflection();
    field = message->GetDescriptor()->FindFieldByName(std::string(key.field));
  }

  google::protobuf::Message* message;
  const google::protobuf::Reflection* reflection;
  const FieldDescriptor* field;
};

bool IsInSpec(const Key& key) {
  return key.kind == Kind::kMirror && key.form != Key::Form::kSecret;
}

void Store(const Slot& slot, const Value& value) {
  const auto& [message, reflection, field] = slot;
  const int64_t number = metadata::ParseNumber(value.text).value_or(0);
  if (field->is_repeated()) {
    for (const Json& each : value.shown) reflection->AddString(message, field, TextOf(each));
  } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
    reflection->SetString(message, field, TextOf(value.shown));
  } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_BOOL) {
    reflection->SetBool(message, field, value.shown.get<bool>());
  } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_ENUM) {
    reflection->SetEnumValue(message, field, static_cast<int>(number));
  } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_INT64) {
    reflection->SetInt64(message, field, number);
  } else {
    reflection->SetInt32(message, field, static_cast<int32_t>(number));
  }
}

Value Load(const Slot& slot, Key::Form form) {
  const auto& [message, reflection, field] = slot;
  if (field->is_repeated()) {
    std::set<std::string> items;
    for (int i = 0; i < reflection->FieldSize(*message, field); ++i) {
      items.insert(reflection->GetRepeatedString(*message, field, i));
    }
    Value list{.shown = Json::array()};
    for (const std::string& item : items) list.shown.push_back(item);
    return list;
  }
  if (form == Key::Form::kFlag) return {.shown = true};
  if (form == Key::Form::kRate) return BytesValue(reflection->GetInt64(*message, field));
  if (form == Key::Form::kMechanism) {
    const int number = reflection->GetEnumValue(*message, field);
    return {.shown = SaslNameOf(static_cast<admin::MirrorSource::Mechanism>(number)),
            .text = std::to_string(number)};
  }
  if (form == Key::Form::kCount || form == Key::Form::kInterval) {
    const int32_t number = reflection->GetInt32(*message, field);
    if (form == Key::Form::kCount) return {.shown = number, .text = std::to_string(number)};
    Value interval = MillisecondsValue(number);
    // Like the option, the key takes a bare number for seconds.
    if (interval.shown.is_number()) interval.shown = interval.text + "ms";
    return interval;
  }
  const std::string text = reflection->GetString(*message, field);
  return {.shown = form == Key::Form::kCertificates ? CertificatesIn(text).value_or(text) : text};
}

}  // namespace

admin::MirrorSpec SpecOf(const Values& fields) {
  admin::MirrorSpec spec;
  for (const Key& key : kKeys) {
    const auto found = fields.find(std::string(key.name));
    if (IsInSpec(key) && found != fields.end()) Store(Slot(spec, key), found->second);
  }
  admin::MirrorSource& source = *spec.mutable_source();
  if (!source.ca_pem().empty() || !source.certificate_pem().empty()) source.set_tls(true);
  if (!source.token_url().empty() && !fields.contains("source-mechanism")) {
    source.set_mechanism(admin::MirrorSource::MECHANISM_OAUTHBEARER);
  }
  return spec;
}

Values FieldsOf(admin::MirrorSpec spec) {
  if (spec.sync_interval_ms() == kDefaultSyncIntervalMs) spec.clear_sync_interval_ms();
  Values fields;
  for (const Key& key : kKeys) {
    if (!IsInSpec(key)) continue;
    const Slot slot(spec, key);
    const bool is_set = slot.field->is_repeated()
                            ? slot.reflection->FieldSize(*slot.message, slot.field) > 0
                            : slot.reflection->HasField(*slot.message, slot.field);
    if (is_set) fields[std::string(key.name)] = Load(slot, key.form);
  }
  return fields;
}

std::vector<std::string> SecretsNeededBy(const Object& mirror) {
  std::vector<std::string> keys;
  if (mirror.fields.contains("source-cert")) keys.emplace_back("source-key");
  if (mirror.fields.contains("source-mechanism")) keys.emplace_back("source-password");
  if (mirror.fields.contains("source-registry-user")) keys.emplace_back("source-registry-password");
  return keys;
}

}  // namespace weir::cli::manifest
