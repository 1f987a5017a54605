// SPDX-License-Identifier: Apache-2.0
#include "cli/manifest/format/parser.h"

#include <gtest/gtest.h>

#include "cli/manifest/format/rendering.h"

namespace weir::cli::manifest {
namespace {

constexpr char kCertificate[] = "-----BEGIN CERTIFICATE-----\nQUJD\n-----END CERTIFICATE-----\n";

Manifest Parsed(const std::string& text) {
  Manifest manifest;
  ParseInto(manifest, "dir/a.yaml", text, [](const std::string& path) -> Result<std::string> {
    if (path == "dir/ca.crt") return std::string("Subject: test\n") + kCertificate;
    return Invalid("cannot read " + path);
  });
  return manifest;
}

// The export of what `text` defines, or its mistakes.
std::string Normal(const std::string& text) {
  const Manifest manifest = Parsed(text);
  std::string mistakes;
  for (const Diagnostic& each : manifest.mistakes) mistakes += each.ToString() + "\n";
  return mistakes.empty() ? Rendered(manifest.objects) : mistakes;
}

TEST(Manifest, ReadsYamlAsPeopleSaveIt) {
  const std::string normal = "---\nkind: topic\nname: a\npartitions: 3\n";
  const std::string plain = "kind: topic\nname: a\npartitions: 3\n";
  for (const std::string& text : std::vector<std::string>{
           "# One.\n\xEF\xBB\xBF---\n" + plain,
           "---\n---\n# Nothing.\n---\n" + plain + "...\n---\n",
           "kind: Topic \n\t\n\t# Why.\nname:\t'a'\npartitions: \"3\" # Three.\nconfig:\n",
           R"([{"kind": "topic", "name": "a", "partitions": 3}])"}) {
    EXPECT_EQ(Normal(text), normal) << text;
  }
}

TEST(Manifest, MergesKeysThatAnObjectLacks) {
  EXPECT_EQ(Normal("- &a {kind: topic, name: a, partitions: 2, config: &c {retention.ms: 1}}\n"
                   "- {name: b, <<: [{partitions: 5}, *a], config: {<<: *c, segment.ms: 1001}}\n"),
            "---\nkind: topic\nname: a\npartitions: 2\nconfig:\n  retention.ms: 1\n"
            "---\nkind: topic\nname: b\npartitions: 5\nconfig:\n  retention.ms: 1\n"
            "  segment.ms: 1001\n");
}

TEST(Manifest, HasOneFormForWhatMeansTheSame) {
  const std::string cluster = "kind: cluster\nconfig: ";
  const std::string route = "kind: route\nname: r\nsource: a\nrules:\n- target: b\n  pattern: ";
  const std::string mirror = "kind: mirror\nname: m\n";
  for (const auto& [one, other] : std::vector<std::pair<std::string, std::string>>{
           {cluster + "{retention.ms: 7d}", cluster + "{retention.ms: 604800000}"},
           {cluster + "{retention.ms: 365 d}", cluster + "{log.retention.hours: 8760}"},
           {cluster + "{log.retention.minutes: 1.5h}", cluster + "{retention.ms: 90m}"},
           {cluster + "{segment.bytes: 1GiB}", cluster + "{segment.bytes: '1073741824'}"},
           {cluster + "{cleanup.policy: [delete, compact]}",
            cluster + "{cleanup.policy: 'compact, delete'}"},
           {cluster + "{preallocate: TRUE, min.cleanable.dirty.ratio: .50}",
            cluster + "{preallocate: true, min.cleanable.dirty.ratio: 0.5}"},
           {route + R"('{"value":{"b":[5.0,"5",null],"a":[true,"no"]}}')",
            route + "{value: {a: [true, no], b: [5, '5', null]}}"},
           {"{kind: quota, name: 'client-id:c', limits: {producer-byte-rate: 1048576}}",
            "{kind: quota, name: 'client:c', limits: {producer_byte_rate: 1MiB/s}}"},
           {"{kind: role, name: 'Role:r', members: [b, a]}",
            "{kind: role, name: r, members: ['User:a', 'user:b']}"},
           {"{kind: acl, name: a, allow: {operations: 'READ,write', resources: 'topic:a'}}",
            "{kind: acl, name: 'User:a', allow: [{operations: [write], resources: ['topic:a']},"
            " {operations: read, resources: 'topic:a', hosts: '*'}]}"},
           {mirror + "source: b:1,a:1\nsource-ca: ca.crt\nsync-interval: 5s\nno-acls: false",
            mirror + "source: ['a:1', 'b:1']\nsource-tls: true\nsource-ca: " +
                Json(kCertificate).dump()},
           {mirror + "source: a:1\nsync-interval: 0.25",
            mirror + "source: a:1\nsync-interval: 250ms"}}) {
    EXPECT_TRUE(Normal(one).starts_with("---\n")) << Normal(one);
    EXPECT_EQ(Normal(one), Normal(other));
    EXPECT_EQ(Normal(Normal(one)), Normal(one));
  }
  EXPECT_EQ(Parsed(cluster + "{retention.ms: 7d}").objects.at({}).entries.at("retention.ms").text,
            "604800000");
}

TEST(Manifest, KeepsEveryNameThroughAnExport) {
  for (const char* name : {"no", "007", "1e3", "*", "null", "~", "<<", "a: b", "a:", "a #b",
                           "it's \"so\"", "a\nb\n", "a\r\n\t", " a ", "---", "a\\", "User:a",
                           "caf\xC3\xA9\xC2\xA0\xC2\x85", "\xF0\x9F\x98\x80"}) {
    for (const Kind kind : {Kind::kUser, Kind::kQueue}) {
      const Id id{kind, name};
      const Manifest again = Parsed(Rendered({{id, Object{.id = id}}}));
      EXPECT_TRUE(again.objects.contains(id)) << Rendered({{id, Object{.id = id}}});
    }
  }
}

TEST(Manifest, NamesTheLineOfEachMistake) {
  const std::string topic = "kind: topic\nname: a\n";
  const std::string acl = "kind: acl\nname: a\nallow:\n- operations: read\n";
  const std::string route = "kind: route\nname: r\nsource: a\nrules:\n- target: b\n";
  for (const auto& [text, words] : std::vector<std::pair<std::string, std::string>>{
           {"\nkind: topics", ":2: there is no kind 'topics'; did you mean topic?"},
           {"name: a", ":1: an object needs a kind"},
           {"kind: topic\nname:\npartitions: 1", ":2: name has no value"},
           {"kind: topic\nname: __consumer_offsets", ":2: __consumer_offsets is an internal"},
           {"kind: acl\nname: *\n", ":2: put a value that begins with * in quotes"},
           {topic + "partitons: 1", ":3: unknown key 'partitons'; did you mean partitions?"},
           {topic + "replication-factor: 1",
            ":3: unknown key 'replication-factor'; did you mean replicas?"},
           {topic + "config:\nretention.ms: 1", ":4: unknown key 'retention.ms'; indent a setting"},
           {topic + "partitions: 1.5", ":3: partitions must be a whole number"},
           {topic + "partitions: [1]", ":3: partitions must be a single value, not a list"},
           {topic + "config: [a=b]", ":3: config must be a map"},
           {topic + "config:\n  retention.ms:\n", ":4: retention.ms has no value"},
           {topic + "config:\n  retention.ms: 1M", ":4: retention.ms cannot be '1M'"},
           {topic + "config:\n  retention.sm: 1", ":4: unknown topic config \"retention.sm\": the"},
           {topic + "config:\n\tretention.ms: 1", ":4: this line is indented with a tab"},
           {topic + "name: b", ":3: the key 'name' is already in line 2"},
           {topic + topic, ":3: the key 'kind' is already in line 1: put a line ---"},
           {topic + "---\n" + topic, ":5: topic a is already defined at dir/a.yaml:2"},
           {topic + "x: 1\ny: 2", ":4: unknown key 'y'"},
           {topic + "config: !include b", ":3: tags are not supported"},
           {"kind: user\nname: \"a\npassword-env: A\n", ":2: a quote in this line or a later one"},
           {",", ":1: this is not YAML"},
           {"&a [*a]", ":1: an alias cannot be inside its own anchor"},
           {std::string(200, '[') + std::string(200, ']'), ":1: this is nested too deeply"},
           {"kind: cluster\nconfig:\n  retention.ms: 1\n  log.retention.hours: 1",
            ":4: retention.ms is already set in line 3"},
           {"kind: queue\nname: q\nconfig:\n  consumer.session.timeout.ms: 1m",
            ":4: consumer.session.timeout.ms belongs in an object with kind: group"},
           {acl, ":4: a rule is a map with the keys operations and resources"},
           {acl + "  resources: topic:a, topic:b", ":5: resources has a comma or a space"},
           {"kind: role\nname: r\nmembers: a b", ":3: members has a comma or a space"},
           {"kind: user\nname: \u201Ca\u201D", ":2: this line has curly quotes"},
           {"kind: user\nname:\u00A0a", ":2: this line has a no-break space"},
           {acl + "  resources: []", ":5: resources is empty"},
           {acl + "  resources:\n  - topic:a\n  - orders", ":7: 'orders' is not a resource"},
           {acl + "  resources: topic:a\n  hosts: db", ":6: 'db' is not an IP address"},
           {route + "  pattern: '{'", ":6: a pattern is a map"},
           {route + "  pattern: {key: [007]}", ":6: '007' could be text or a number"},
           {"kind: mirror\nname: m\nsource: a:1\ntopics: []", ":4: topics is empty"},
           {"kind: mirror\nname: m\nsource-ca: b.crt", ":3: source-ca: cannot read dir/b.crt"}}) {
    EXPECT_TRUE(Normal(text).contains("dir/a.yaml" + words)) << text << "\n" << Normal(text);
  }
}

TEST(Manifest, RepeatsNoSecretThatWasPutIntoIt) {
  const std::string mirror = "kind: mirror\nname: m\n";
  for (const std::string& text : std::vector<std::string>{
           "hidden", "kind: user\nname: a\npassword: hidden",
           "{kind: user, name: a, password:hidden}",
           "kind: cluster\nconfig: {ssl.key.password: hidden}", mirror + "source: a:hidden@b:1",
           mirror + "source-registry: https://a:hidden@b",
           mirror + "source-token-url: https://b/?client_secret=hidden",
           mirror + "source-cert: -----BEGIN PRIVATE KEY----- hidden"}) {
    EXPECT_TRUE(Normal(text).starts_with("dir/a.yaml:")) << text;
    EXPECT_FALSE(Normal(text).contains("hidden")) << Normal(text);
  }
}

TEST(Manifest, CannotExpressAnAclThatTheCommandsRefuse) {
  EXPECT_TRUE(CanExpress({.resource_name = "a*", .principal = "User:*", .host = "10.0.0.0/8"}));
  EXPECT_FALSE(CanExpress({.resource_name = "a", .principal = "User:a", .host = "db"}));
  EXPECT_FALSE(CanExpress({.resource_name = "a", .principal = "user:a"}));
}

}  // namespace
}  // namespace weir::cli::manifest
