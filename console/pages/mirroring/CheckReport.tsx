// SPDX-License-Identifier: Apache-2.0
// What a mirror of a source would copy, and what would not carry over.
import type { CheckMirrorResponse, CheckMirrorResponse_Finding } from "weir-api";

import { NONE, bytes, count, duration, plural } from "../../text/format";
import { Badge, Stat, Stats } from "../../ui/layout";
import { Notice } from "../../ui/states";
import { sentence } from "./mirrorParts";

function FindingRow({ finding }: { finding: CheckMirrorResponse_Finding }): JSX.Element {
  return (
    <li>
      {finding.is_blocking ? <Badge tone="bad">Blocking</Badge> : <Badge>Note</Badge>}
      <p>
        {sentence(finding.message)} <span className="muted">{sentence(finding.next_step)}</span>
      </p>
    </li>
  );
}

export function CheckReport({ report }: { report: CheckMirrorResponse }): JSX.Element {
  const { findings } = report;
  const blocking = findings.filter((finding) => finding.is_blocking).length;
  const seconds = BigInt(report.expected_seconds);
  return (
    <div className="stack">
      <Notice tone={blocking > 0 ? "bad" : "good"}>
        The cluster <bdi className="mono">{report.source_cluster_id}</bdi> responds, with{" "}
        {plural(report.broker_count, "broker")}.{" "}
        {blocking > 0 && `A mirror would stop at ${plural(blocking, "blocking finding")}.`}
      </Notice>
      <Stats>
        <Stat
          label="Topics to copy"
          value={count(report.topic_count)}
          detail={plural(report.partition_count, "partition")}
        />
        <Stat
          label="Groups to copy"
          value={count(report.group_count)}
          detail={`And ${plural(report.acl_count, "ACL")}`}
        />
        <Stat
          label="Space needed"
          value={bytes(report.needed_bytes)}
          detail={`${bytes(report.free_bytes)} free`}
        />
        <Stat
          label="First copy"
          value={seconds > 0 ? duration(seconds * 1000n) : NONE}
          detail={plural(report.offset_count, "offset")}
        />
      </Stats>
      {findings.length > 0 && (
        <ul className="mirror-findings" aria-label="Findings">
          {findings.map((finding, index) => (
            <FindingRow key={index} finding={finding} />
          ))}
        </ul>
      )}
    </div>
  );
}
