// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/parser.h"

#include <algorithm>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "cli/manifest/format/field_values.h"
#include "cli/manifest/format/keys.h"
#include "cli/manifest/format/mirror_fields.h"
#include "cli/manifest/format/route_pattern.h"
#include "cli/manifest/format/setting.h"
#include "cli/manifest/format/yaml_tree.h"
#include "cli/mirroring/source/pem_blocks.h"
#include "cli/security/acl_arguments.h"
#include "cli/security/quota_words.h"
#include "cli/words/acl_words.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/topic_name.h"
#include "common/security/admin/messages.h"
#include "common/security/admin/names.h"
#include "common/security/identity.h"

namespace weir::cli::manifest {
namespace {

using Shape = YamlNode::Shape;

constexpr size_t kMistakesMax = 10'000;

std::string WithoutPrefix(const std::string& text, std::string_view prefix) {
  return text.starts_with(prefix) ? text.substr(prefix.size()) : text;
}

Result<std::string> IfValid(const std::string& name, const Answer<void>& valid) {
  if (!valid) return Invalid(valid.error().message);
  return name;
}

std::vector<std::string> KeysOf(Kind kind) {
  std::vector<std::string> keys = {"kind"};
  if (kind != Kind::kCluster) keys.emplace_back("name");
  for (const Key& key : kKeys) {
    if (key.kind != kind) continue;
    const std::string name(key.name);
    if (key.form == Key::Form::kSecret) keys.push_back(name + "-file");
    keys.push_back(key.form == Key::Form::kSecret ? name + "-env" : name);
  }
  return keys;
}

const Key* FindKey(Kind kind, std::string_view written) {
  for (const Key& key : kKeys) {
    if (key.kind != kind || !written.starts_with(key.name)) continue;
    const std::string_view rest = written.substr(key.name.size());
    const bool is_reference = key.form == Key::Form::kSecret && (rest == "-file" || rest == "-env");
    if (rest.empty() || is_reference) return &key;
  }
  return nullptr;
}

std::string UnknownKey(const std::string& key, const std::vector<std::string>& known) {
  // Kafka's name is too far from ours for a guess.
  const bool means_replicas =
      key.starts_with("replication") && std::ranges::count(known, "replicas") > 0;
  const bool means_setting = key.contains('.') && std::ranges::count(known, "config") > 0;
  // Without a space after its colon, a key takes in its value, which may be a secret.
  const std::string word = key.substr(0, key.find_first_of(":= "));
  return "unknown key " + flags::Printable(word) + "; " +
         (word != key     ? "put a colon and a space after it"
          : means_setting ? "indent a setting below config"
                          : Suggestion(means_replicas ? "replicas" : key, known));
}

// Reads one map into an object. It goes on after a mistake, to report the others too.
class ObjectParser {
 public:
  ObjectParser(const std::string& file, const FileReader& read_file, Manifest& manifest)
      : read_file_(read_file), manifest_(manifest) {
    object_.place.file = file;
  }

  std::optional<Object> Parse(const YamlNode& node) && {
    object_.place.line = node.line;
    if (!ReadId(node)) return std::nullopt;
    const size_t mistakes_before = manifest_.mistakes.size();
    for (const YamlNode& member : node.children) Read(member);
    if (manifest_.mistakes.size() == mistakes_before) Complete(node);
    return std::move(object_);
  }

 private:
  Kind kind() const { return object_.id.kind; }

  bool Reject(const YamlNode& node, std::string message) {
    if (manifest_.mistakes.size() < kMistakesMax) {
      manifest_.mistakes.push_back({object_.place.At(node.line), std::move(message)});
    }
    return false;
  }

  template <class T>
  bool Accept(const YamlNode& node, const Result<T>& result, const std::string& subject = "") {
    return result || Reject(node, (subject.empty() ? "" : subject + " ") + result.error().message);
  }

  bool ReadId(const YamlNode& node) {
    const YamlNode* kind_node = node.shape == Shape::kMap ? node.Find("kind") : nullptr;
    if (kind_node == nullptr) return Reject(node, "an object needs a kind, as in kind: topic");
    const auto word = TextIn(*kind_node);
    if (!Accept(*kind_node, word, "kind")) return false;
    const auto parsed = ParseKind(*word);
    if (!Accept(*kind_node, parsed)) return false;
    object_.id.kind = *parsed;
    if (kind() == Kind::kCluster) return true;
    const YamlNode* name_node = node.Find("name");
    if (name_node == nullptr) return Reject(node, "this " + WordFor(kind()) + " needs a name");
    const auto written = TextIn(*name_node);
    if (!Accept(*name_node, written, "name")) return false;
    const auto name = NormalName(kind(), *written);
    if (!Accept(*name_node, name)) return false;
    object_.id.name = *name;
    object_.place.line = name_node->line;
    return true;
  }

  void Read(const YamlNode& node) {
    if (node.key == "kind" || (node.key == "name" && kind() != Kind::kCluster)) return;
    const Key* key = FindKey(kind(), node.key);
    if (key == nullptr) {
      Reject(node, UnknownKey(node.key, KeysOf(kind())));
    } else if (key->form == Key::Form::kSecret) {
      ReadSecret(node, std::string(key->name));
    } else if (key->form == Key::Form::kSettings || key->form == Key::Form::kLimits) {
      ReadMap(node, key->form);
    } else if (key->form == Key::Form::kMembers) {
      if (Accept(node, CheckNames(node), node.key)) ReadEach(node, &ObjectParser::ReadMember);
    } else if (key->form == Key::Form::kAclRules) {
      permission_ = node.key;
      ReadEach(node, &ObjectParser::ReadAclRule);
    } else if (key->form == Key::Form::kRouteRules) {
      ReadEach(node, &ObjectParser::ReadRouteRule);
    } else {
      ReadField(node, key->form);
    }
  }

  std::string PathOf(const std::string& written) const {
    return (std::filesystem::path(object_.place.file).parent_path() / written).string();
  }

  bool ReadField(const YamlNode& node, Key::Form form) {
    auto value = ValueIn(node, form);
    if (!Accept(node, value, node.key)) return false;
    if (form == Key::Form::kCertificates) {
      const std::string written = TextOf(value->shown);
      const bool is_inline = written.contains("-----BEGIN") || written.contains('\n');
      if (is_inline && written.contains("PRIVATE KEY")) {
        return Reject(node, node.key + " has a private key: name its file with source-key-file");
      }
      auto pem = is_inline ? Result<std::string>(written) : read_file_(PathOf(written));
      if (pem) pem = CertificatesIn(*pem);
      if (!Accept(node, pem, node.key + ":")) return false;
      manifest_.expanded_bytes += pem->size();
      if (manifest_.expanded_bytes > kExpandedBytesMax) {
        return Reject(node, "the manifests name too many certificates: apply them in parts");
      }
      value->shown = *pem;
    }
    if ((node.key == "topics" || node.key == "groups") && value->shown.empty()) {
      return Reject(node, node.key + " is empty, which would copy all: leave it out, or list some");
    }
    value->line = node.line;
    object_.fields[node.key] = *std::move(value);
    return true;
  }

  bool ReadSecret(const YamlNode& node, const std::string& key) {
    if (node.key == key) {
      return Reject(node, "a manifest holds no secret: name a file with " + key +
                              "-file, or an environment variable with " + key + "-env");
    }
    const auto name = TextIn(node);
    if (!Accept(node, name, node.key)) return false;
    const bool is_file = node.key.ends_with("-file");
    const SecretReference reference{is_file ? PathOf(*name) : *name, is_file, node.line};
    return object_.secrets.try_emplace(key, reference).second ||
           Reject(node, "give either " + key + "-file or " + key + "-env");
  }

  void ReadMap(const YamlNode& node, Key::Form form) {
    if (node.shape != Shape::kMap && node.shape != Shape::kNull) {
      Reject(node, node.key + " must be a map, with KEY: VALUE in each line");
      return;
    }
    for (const YamlNode& member : node.children) {
      auto setting = form == Key::Form::kLimits ? LimitIn(member) : SettingIn(member);
      if (!Accept(member, setting)) continue;
      setting->value.line = member.line;
      const auto [first, is_new] = object_.entries.try_emplace(setting->key, setting->value);
      if (is_new) continue;
      Reject(member, setting->key + " is already set in line " +
                         std::to_string(first->second.line) + ": remove one of them");
    }
  }

  Result<Setting> SettingIn(const YamlNode& node) const {
    Result<std::string> text = ScalarIn(node);
    if (node.shape == Shape::kList) {
      const auto items = TextsIn(node);
      if (items) text = Joined(*items);
    }
    if (!text) return Invalid(Legible(node.key) + " " + text.error().message);
    return NormalSetting(kind(), node.key, *text);
  }

  Result<Setting> LimitIn(const YamlNode& node) const {
    auto text = TextIn(node);
    if (!text) return Invalid(Legible(node.key) + " " + text.error().message);
    const auto entity = ParseQuotaEntity(object_.id.name);
    if (!entity) return std::unexpected(entity.error());
    const auto limit = ParseQuotaValue(node.key + "=" + *text, *entity);
    if (!limit) return std::unexpected(limit.error());
    return Setting{limit->key(), {.shown = AmountOf(*limit), .text = Json(limit->value()).dump()}};
  }

  void ReadEach(const YamlNode& node, bool (ObjectParser::*read)(const YamlNode&)) {
    if (node.shape == Shape::kNull) return;
    for (const YamlNode* item : ItemsIn(node)) {
      if (!manifest_.is_beyond_limits()) (this->*read)(*item);
    }
  }

  bool ReadMember(const YamlNode& node) {
    const auto text = TextIn(node);
    if (!Accept(node, text, "a member")) return false;
    // A certificate's subject has commas too, but never without an equals sign.
    if (text->contains(',') && !text->contains('=') && !text->contains(':')) {
      return Reject(node, flags::Printable(*text) + " looks like a list: give each member a line");
    }
    auto member = ParsePrincipal(*text);
    if (member) member = IfValid(*member, security::ValidateMember(*member));
    if (!Accept(node, member)) return false;
    object_.entries.try_emplace(*member, Value{.shown = *member, .line = node.line});
    return true;
  }

  // The first two of `keys` are required.
  bool CheckRule(const YamlNode& node, const std::vector<std::string>& keys) {
    for (const YamlNode& member : node.children) {
      if (node.shape != Shape::kMap || std::ranges::count(keys, member.key) > 0) continue;
      return Reject(member, UnknownKey(member.key, keys));
    }
    return (node.Find(keys[0]) != nullptr && node.Find(keys[1]) != nullptr) ||
           Reject(node, "a rule is a map with the keys " + keys[0] + " and " + keys[1]);
  }

  // An empty list must not pass for a filter that matches everything.
  bool ReadList(const YamlNode* node, std::vector<std::string>& items) {
    if (node == nullptr) return true;
    const auto texts = TextsIn(*node);
    if (!Accept(*node, texts, node->key)) return false;
    items = *texts;
    return !items.empty() || Reject(*node, node->key + " is empty: list at least one");
  }

  bool ReadAclRule(const YamlNode& node) {
    if (!CheckRule(node, {"operations", "resources", "hosts"})) return false;
    AclArguments arguments{.principal = object_.id.name, .permission = permission_};
    std::vector<std::string> operations;
    if (!ReadList(node.Find("operations"), operations) ||
        !ReadList(node.Find("resources"), arguments.resources) ||
        !ReadList(node.Find("hosts"), arguments.hosts)) {
      return false;
    }
    arguments.operations = Joined(operations);
    if (!Accept(*node.Find("operations"), ParseOperations(arguments.operations))) return false;
    const YamlNode& resources = *node.Find("resources");
    if (!Accept(resources, CheckNames(resources), resources.key)) return false;
    for (const YamlNode* resource : ItemsIn(resources)) {
      if (!Accept(*resource, ParseResource(resource->text))) return false;
    }
    const auto messages = AclsOf(arguments);
    if (!messages && messages.error().message.starts_with("--host")) {
      return Reject(*node.Find("hosts"), WithoutPrefix(messages.error().message, "--host: "));
    }
    if (!Accept(node, messages)) return false;
    manifest_.acl_count += messages->size();
    if (!Accept(node, CheckAclCount(manifest_.acl_count))) return false;
    for (const admin::Acl& message : *messages) {
      const auto acl = security::FromMessage(message);
      if (!acl) return Reject(node, acl.error().message);
      const auto valid = security::ValidateForStorage(*acl);
      if (!valid) return Reject(node, valid.error().message);
      object_.AddAcl(*acl, node.line);
    }
    return true;
  }

  bool ReadRouteRule(const YamlNode& node) {
    if (!CheckRule(node, {"target", "pattern"})) return false;
    const auto target = TextIn(*node.Find("target"));
    const auto pattern = NormalPattern(*node.Find("pattern"));
    if (!Accept(*node.Find("target"), target, "target")) return false;
    if (!Accept(*node.Find("pattern"), pattern)) return false;
    object_.rules.push_back(RuleOf(*target, *pattern, node.line));
    return true;
  }

  void Complete(const YamlNode& node) {
    const bool has_source = kind() == Kind::kRoute || kind() == Kind::kMirror;
    if (has_source && !object_.fields.contains("source")) {
      Reject(node, object_.id.ToString() + " needs a source");
    }
    if (kind() == Kind::kRoute && object_.rules.empty()) {
      Reject(node, object_.id.ToString() + " needs rules, each with a target and a pattern");
    }
    if (kind() == Kind::kMirror) CompleteMirror(node);
  }

  void CompleteMirror(const YamlNode& node) {
    Values normal = FieldsOf(SpecOf(object_.fields));
    if (normal.contains("source-tls") && object_.Text("source-tls") == "false") {
      Reject(*node.Find("source-tls"), "source-tls: false excludes source-ca and source-cert");
    }
    for (auto& [key, value] : normal) value.line = object_.PlaceOf(key).line;
    object_.fields = std::move(normal);
  }

  const FileReader& read_file_;
  Manifest& manifest_;
  Object object_;
  // Of the ACL rules that are being read.
  std::string permission_;
};

}  // namespace

Result<std::string> NormalName(Kind kind, const std::string& name) {
  if (kind == Kind::kAcl) return ParsePrincipal(name);
  if (kind == Kind::kUser) return WithoutPrefix(name, security::kUserPrefix);
  if (kind == Kind::kRole) {
    const std::string role = WithoutPrefix(name, security::kRolePrefix);
    return IfValid(role, security::ValidateRoleName(role));
  }
  if (kind == Kind::kQuota) {
    const auto entity = ParseQuotaEntity(name);
    if (!entity) return std::unexpected(entity.error());
    return WordOf(*entity);
  }
  if (kind != Kind::kTopic) return name;
  if (metadata::IsInternalTopic(name)) return Invalid(name + " is an internal topic: leave it out");
  return IfValid(name, metadata::ValidateTopicName(name));
}

bool Manifest::is_beyond_limits() const {
  return expanded_bytes > kExpandedBytesMax || !CheckAclCount(acl_count) ||
         mistakes.size() >= kMistakesMax;
}

void ParseInto(Manifest& manifest, const std::string& file, std::string_view content,
               const FileReader& read_file) {
  const auto documents = ParseYaml(file, content, manifest.expanded_bytes);
  if (!documents) return manifest.mistakes.push_back(documents.error());
  for (const YamlNode& document : *documents) {
    for (const YamlNode* node : ItemsIn(document)) {
      if (manifest.is_beyond_limits()) return;
      auto object = ObjectParser(file, read_file, manifest).Parse(*node);
      if (!object) continue;
      const auto [first, is_new] = manifest.objects.try_emplace(object->id, *object);
      if (is_new) continue;
      manifest.mistakes.push_back(
          {object->place, object->id.ToString() + " is already defined at " +
                              first->second.place.ToString() + ": merge the two"});
    }
  }
}

}  // namespace weir::cli::manifest
