// SPDX-License-Identifier: Apache-2.0
// The tabs of a mirror that show what it copies besides records, and how it is configured.
import "../groups/groups.css";

import type { ReactNode } from "react";
import type { Mirror, MirrorSource, MirrorSpec, MirrorSync } from "weir-api";

import { NONE, byteRate, count, duration, timestamp } from "../../text/format";
import { Card, Details } from "../../ui/layout";
import { href } from "../../ui/location";
import { Empty, Notice } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { MECHANISMS } from "./mirrorDraft";

export function ago(ageMs: string): string {
  return ageMs === "-1" ? "Not yet" : `${duration(ageMs)} ago`;
}

interface SyncRow {
  subject: string;
  isCopied: boolean;
  ageMs: string;
  copiedCount: number;
}

const SYNC_COLUMNS: Column<SyncRow>[] = [
  { title: "What", cell: ({ subject }) => subject },
  { title: "Last copied", cell: (row) => (row.isCopied ? ago(row.ageMs) : "Not copied") },
  {
    title: "Count",
    isNumeric: true,
    cell: (row) => (row.isCopied ? count(row.copiedCount) : NONE),
  },
];

function syncRows({ spec, topic_count }: Mirror, sync: MirrorSync): SyncRow[] {
  const row = (subject: string, ageMs: string, copiedCount: number, isCopied = true): SyncRow => ({
    subject,
    ageMs,
    copiedCount,
    isCopied,
  });
  const hasRegistry = Boolean(spec?.source?.schema_registry_url);
  return [
    row("Topics and their settings", sync.topics_age_ms, topic_count),
    row("Group offsets", sync.groups_age_ms, sync.group_count),
    row("ACLs", sync.acls_age_ms, sync.acl_count, !spec?.exclude_acls),
    row("Quotas", sync.quotas_age_ms, sync.quota_count, !spec || copiesQuotas(spec)),
    row("Schemas", sync.schemas_age_ms, sync.schema_count, hasRegistry),
  ];
}

export function SyncStatus({ mirror }: { mirror: Mirror }): JSX.Element {
  const { sync } = mirror;
  if (!sync) {
    return (
      <Card flush>
        <Empty icon="warning" title="No sync status">
          The node that copies this mirror’s topics, groups, ACLs and schemas does not respond.
        </Empty>
      </Card>
    );
  }
  return (
    <>
      <Card flush>
        <Table
          label="Sync status"
          columns={SYNC_COLUMNS}
          rows={syncRows(mirror, sync)}
          rowKey={({ subject }) => subject}
        />
      </Card>
      {sync.active_groups.length > 0 && (
        <Notice tone="neutral">
          These groups are in use here, so the mirror leaves their offsets alone:
          <span className="topic-links">
            {sync.active_groups.map((group) => (
              <a key={group} href={href(["groups", group])}>
                <bdi>{group}</bdi>
              </a>
            ))}
          </span>
        </Notice>
      )}
    </>
  );
}

function sourceItems(source: MirrorSource, clusterId: string): Record<string, ReactNode> {
  const user = source.user && ` as ${source.user}`;
  const certificate = source.certificate_pem && ", with a client certificate";
  return {
    "Bootstrap servers": (
      <span className="mirror-addresses">
        {source.bootstrap_servers.map((address, index) => (
          <bdi key={index}>{address}</bdi>
        ))}
      </span>
    ),
    "Cluster id": <bdi className="mono">{clusterId || NONE}</bdi>,
    Connection: source.tls ? `TLS${certificate}` : "Plaintext",
    Login: `${MECHANISMS[source.mechanism]}${user}`,
    ...(source.token_url && { "Token endpoint": source.token_url }),
    "Schema registry": source.schema_registry_url || NONE,
  };
}

function filtersOf(included: string[], excluded: string[]): string {
  const except = excluded.length > 0 ? `, except ${excluded.join(", ")}` : "";
  return `${included.join(", ") || "All"}${except}`;
}

function copiesQuotas(spec: MirrorSpec): boolean {
  return !spec.exclude_quotas && !spec.predates_roles_and_quotas;
}

function optionItems(spec: MirrorSpec): Record<string, ReactNode> {
  return {
    Topics: filtersOf(spec.topics, spec.excluded_topics),
    Groups: filtersOf(spec.groups, spec.excluded_groups),
    "Topic settings": filtersOf([], spec.excluded_settings),
    ACLs: spec.exclude_acls ? "Not copied" : "Copied",
    Roles: spec.exclude_acls || spec.predates_roles_and_quotas ? "Not copied" : "Copied",
    Quotas: copiesQuotas(spec) ? "Copied" : "Not copied",
    "When the source deletes records": spec.follow_deletions ? "Delete them here too" : "Keep them",
    "When uncopied records expire": spec.skip_expired ? "Skip them" : "Stop",
    "Throttle for each node":
      spec.bytes_per_second === "0" ? "No limit" : byteRate(spec.bytes_per_second),
    "Replication factor": spec.replication_factor || "The cluster’s default",
    "Sync interval": spec.sync_interval_ms ? duration(spec.sync_interval_ms) : "The default",
  };
}

export function MirrorSettings({ mirror }: { mirror: Mirror }): JSX.Element | null {
  const { spec } = mirror;
  if (!spec?.source) return null;
  return (
    <div className="stack mirror-details">
      <Card title="Source">
        <Details items={sourceItems(spec.source, mirror.source_cluster_id)} />
      </Card>
      <Card title="What it copies">
        <Details items={{ ...optionItems(spec), Created: timestamp(mirror.create_time_ms) }} />
      </Card>
      <p className="muted">
        To change these settings or a secret, use <code>weir mirror update</code>.
      </p>
    </div>
  );
}
