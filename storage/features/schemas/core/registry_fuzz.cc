// SPDX-License-Identifier: Apache-2.0
// Any bytes as stored records, as a subject, and as two annotations that are merged.
#include <glog/logging.h>

#include <string>
#include <vector>

#include "common/codec/message.h"
#include "storage/features/schemas/core/annotations.h"
#include "storage/features/schemas/core/listings.h"
#include "storage/features/schemas/core/subject.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

using registry::Annotation;

void Feed(std::string_view input) {
  registry::State state;
  std::string merged;
  for (const std::string& part : Unframed(input)) {
    registry::Record record;
    if (codec::ParseMessage(part, &record) && registry::Apply(record, state)) continue;
    if (const auto scope = registry::CheckScope(part))
      CHECK(registry::CheckScope(*scope).value() == *scope);
    const auto canonical = registry::CanonicalAnnotation(Annotation::kMetadata, part);
    if (!canonical) continue;
    merged = registry::Merged(merged, *canonical);
    registry::PropertyOf(merged, "owner");
  }
  CHECK(registry::ListSubjects(state, {}).has_value());
}

}  // namespace

Target MakeTarget() {
  const registry::Version version{.id = 7};
  node::v1::StoredSchema stored;
  stored.mutable_schema()->add_references()->set_subject(":.test:part");
  return {.seeds = {Framed({registry::SchemaRecord({"", 7}, &stored).SerializeAsString(),
                            registry::VersionRecord({"a", 1}, &version).SerializeAsString(),
                            registry::VersionRecord({"a", 1}, nullptr).SerializeAsString()}),
                    Framed({":.test:orders-value", R"({"properties": {"owner": "a"}, "x": [{}]})",
                            R"({"tags": {"a": ["b"]}, "x": [{"name": 1}, null]})"})},
          .feed = Feed,
          .bytes_per_byte_max = 1024,
          .inputs = 5'000};
}

}  // namespace weir::fuzz
