// SPDX-License-Identifier: Apache-2.0
// Any file is either refused with a line, or has an export that reads as the same objects.
#include <glog/logging.h>

#include "cli/manifest/format/parser.h"
#include "cli/manifest/format/rendering.h"
#include "common/text/text_file.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

namespace manifest = cli::manifest;

manifest::Manifest Parsed(std::string_view text) {
  manifest::Manifest parsed;
  manifest::ParseInto(parsed, "a.yaml", text, [](const std::string&) -> Result<std::string> {
    return manifest::Invalid("there is no such file");
  });
  return parsed;
}

void Feed(std::string_view input) {
  const auto text = DecodeText(std::string(input));
  if (!text) return;
  const manifest::Manifest first = Parsed(*text);
  for (const manifest::Diagnostic& mistake : first.mistakes) CHECK_GT(mistake.place.line, 0);
  if (!first.mistakes.empty()) return;
  const std::string exported = manifest::Rendered(first.objects);
  const manifest::Manifest second = Parsed(exported);
  CHECK(second.mistakes.empty()) << second.mistakes.front().ToString() << "\n" << exported;
  CHECK_EQ(manifest::Rendered(second.objects), exported);
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"- &a {kind: topic, name: a, config: {retention.ms: 7d, segment.bytes: 1GiB}}\n"
                    "- <<: *a\n  name: 'b'\n",
                    "kind: acl\r\nname: \"*\"\r\ndeny:\r\n- operations: read\r\n"
                    "  resources: [group:a*]\r\n---\r\nkind: role\r\nname: r\r\nmembers: [a]\r\n",
                    "kind: route\nname: r\nsource: a\nrules:\n- target: b\n"
                    "  pattern: {value: {n: [1.5, no, null]}}\n",
                    "kind: mirror\nname: m\nsource: a:1\nthrottle: 5MB\ngroups: [g]\n",
                    "kind: quota\nname: user:a,client:*\nlimits: {request_percentage: 5%}\n"},
          .feed = Feed};
}

}  // namespace weir::fuzz
