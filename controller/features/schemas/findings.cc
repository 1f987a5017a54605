// SPDX-License-Identifier: Apache-2.0
#include "controller/features/schemas/findings.h"

#include <map>
#include <sstream>

#include "common/metadata/internal_topics.h"
#include "controller/service/report_entries.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::HealthReport;

}  // namespace

void FindSchemaRegistryProblems(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    const node::v1::SchemaRegistryReport& registry = report.schema_registry();
    const std::string node = std::to_string(report.node_id());
    if (!registry.read_failure().empty()) {
      std::ostringstream message;
      message << "node " << node << " cannot read " << metadata::kSchemasTopic
              << ", so it serves only the schemas that it has: "
              << Legible(registry.read_failure());
      AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "schema_registry_unavailable",
                 "nodes/" + node, message);
    }
    for (const auto& [topic, gap] : std::map<std::string, std::string>(
             registry.validation_gaps().begin(), registry.validation_gaps().end())) {
      std::ostringstream message;
      message << Legible(gap)
              << ". weir schema register --dry-run tells why. Register a corrected version, "
                 "move the producers to it and delete the old one, or set "
                 "weir.schema.validation.scope=id";
      AddFinding(findings, Finding::SEVERITY_WARNING, "schema_validation_incomplete",
                 "topics/" + topic, message);
    }
    if (registry.bytes() > 0) {
      std::ostringstream message;
      message << "schemas take " << (registry.bytes() >> 10) << " of the "
              << (registry.bytes_max() >> 10) << " KiB that node " << node
              << " has for them, and new ones are rejected beyond that. Raise "
              << "--schema_registry_memory_mib on every node, or delete schemas permanently";
      AddFinding(findings, Finding::SEVERITY_WARNING, "schema_registry_full", "nodes/" + node,
                 message);
    }
  }
}

}  // namespace weir::service
