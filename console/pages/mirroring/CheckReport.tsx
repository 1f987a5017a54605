// SPDX-License-Identifier: Apache-2.0
// What a mirror of a source would copy, and what would not carry over.
import type { CheckMirrorResponse, CheckMirrorResponse_Finding } from "weir-api";

import { NONE, bytes, count, duration, plural } from "../../text/format";
import type { Integer } from "../../text/format";
import { Caveats, Figure } from "../../ui/Figure";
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

function copyTime(seconds: Integer): string {
  return BigInt(seconds) > 0 ? duration(BigInt(seconds) * 1000n) : NONE;
}

export function CheckReport({ report }: { report: CheckMirrorResponse }): JSX.Element {
  const { findings } = report;
  const blocking = findings.filter((finding) => finding.is_blocking).length;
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
          value={<Figure of={report} field="group_count" />}
          detail={
            <>
              ACLs: <Figure of={report} field="acl_count" />
            </>
          }
        />
        <Stat
          label="Space needed"
          value={bytes(report.needed_bytes)}
          detail={
            <>
              Free: <Figure of={report} field="free_bytes" format={bytes} />
            </>
          }
        />
        <Stat
          label="First copy"
          value={<Figure of={report} field="expected_seconds" format={copyTime} />}
          detail={
            <Figure of={report} field="offset_count" format={(all) => plural(all, "offset")} />
          }
        />
      </Stats>
      <Caveats of={[report]} />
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
