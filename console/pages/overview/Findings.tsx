// SPDX-License-Identifier: Apache-2.0
// What is wrong with the cluster, and what to do about it.
import type { Finding, GetHealthResponse } from "weir-api";

import type { Query } from "../../api/query";
import { plural } from "../../text/format";
import { Badge, Card } from "../../ui/layout";
import { href } from "../../ui/location";

// Bad news stays while it cannot be refreshed, and good news does not.
export function HealthBadge({ query }: { query: Query<GetHealthResponse> }): JSX.Element | null {
  const { data: health, error } = query;
  if (health?.healthy === false) return <Badge tone="bad">Unhealthy{error && " (old)"}</Badge>;
  if (error) return <Badge tone="bad">Health unknown</Badge>;
  if (!health) return null;
  if (health.findings.length === 0) return <Badge tone="good">Healthy</Badge>;
  return <Badge tone="warning">Healthy, {plural(health.findings.length, "warning")}</Badge>;
}

// The page on which the next step is taken, as a label and a URL.
function linkOf({ subject, reason }: Finding): [string, string] | undefined {
  const [kind, id, partition] = subject.split("/");
  if (kind === "mirrors") return [`Mirror ${id}`, href(["mirrors", id])];
  if (reason.includes("transaction")) return ["Transactions", href(["transactions"])];
  if (/bucket|upload|backup|sweep|restore|damaged_objects/.test(reason)) {
    return ["Tiered storage", href(["bucket"])];
  }
  if (kind === "nodes") return [`Node ${id}`, href(["nodes", id])];
  if (kind === "routes") return [`Route ${id}`, href(["routes", id])];
  if (kind === "controllers") return ["Quorum", href(["quorum"])];
  // The subject of a missing topic has no page.
  if (kind === "topics" && !reason.includes("missing")) {
    return [`Topic ${id}`, href(["topics", id], { tab: partition && "partitions" })];
  }
  if (/partition|topic/.test(reason)) return ["Topics", href(["topics"])];
  return /node|drain|clock/.test(reason) ? ["Nodes", href(["nodes"])] : undefined;
}

function FindingRow({ finding }: { finding: Finding }): JSX.Element {
  const link = linkOf(finding);
  const isUnhealthy = finding.severity === "SEVERITY_UNHEALTHY";
  return (
    <li>
      <Badge tone={isUnhealthy ? "bad" : "warning"}>{isUnhealthy ? "Critical" : "Warning"}</Badge>
      <p>{finding.message}</p>
      {link && <a href={link[1]}>{link[0]}</a>}
    </li>
  );
}

export function Findings({ findings }: { findings: Finding[] }): JSX.Element | null {
  if (findings.length === 0) return null;
  return (
    <Card title="Needs attention" flush>
      <ul className="findings" aria-label="Health findings">
        {findings.map((finding, index) => (
          <FindingRow key={`${finding.reason} ${finding.subject} ${index}`} finding={finding} />
        ))}
      </ul>
    </Card>
  );
}
