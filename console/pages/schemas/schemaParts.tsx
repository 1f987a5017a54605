// SPDX-License-Identifier: Apache-2.0
// What the views of schemas share.
import "./schemas.css";

import type { ReactNode } from "react";
import type { SchemaVersion, TestCompatibilityResponse } from "weir-api";

import { call } from "../../api/client";
import type { RequestOf } from "../../api/client";
import { useQuery } from "../../api/query";
import type { Query } from "../../api/query";
import { SelectField } from "../../ui/controls";
import { Badge, Details } from "../../ui/layout";
import { href, setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { wordOf } from "./schemaWords";

const VERSIONS_PAGE_SIZE = 10_000;

// Oldest first, and with the soft-deleted ones.
export async function listVersions(
  of: RequestOf<"Schemas/ListSchemaVersions">,
  signal: AbortSignal,
): Promise<SchemaVersion[]> {
  const versions: SchemaVersion[] = [];
  let page_token = "";
  do {
    const page = await call(
      "Schemas/ListSchemaVersions",
      { ...of, deleted: "DELETED_SCHEMAS_INCLUDED", page_size: VERSIONS_PAGE_SIZE, page_token },
      signal,
    );
    versions.push(...page.versions);
    page_token = page.next_page_token;
  } while (page_token);
  return versions;
}

// The highest version that is not soft-deleted, or the highest if all are.
export function latestOf(versions: SchemaVersion[]): SchemaVersion {
  const live = versions.filter(({ deleted }) => !deleted);
  return live[live.length - 1] ?? versions[versions.length - 1];
}

// A listed version with its schema, which never changes.
export function useWholeVersion({ subject, version }: SchemaVersion): Query<SchemaVersion> {
  const request = { subject, version, include_deleted: true };
  const { data, error } = useQuery("Schemas/GetSchemaVersion", request, 0);
  return { data: data?.version, error };
}

// The version that a parameter of the URL names, if the subject has it.
export function useChosenVersion(
  name: string,
  versions: SchemaVersion[],
): SchemaVersion | undefined {
  const chosen = useParameter(name);
  return versions.find(({ version }) => String(version) === chosen);
}

export function versionOptions(versions: SchemaVersion[]): Record<string, string> {
  return Object.fromEntries(
    versions.map(({ version, deleted }) => [
      version,
      `Version ${version}${deleted ? " (soft-deleted)" : ""}`,
    ]),
  );
}

interface VersionSelectProps {
  label: string;
  parameter: string;
  versions: SchemaVersion[];
  chosen: SchemaVersion;
}

export function VersionSelect(props: VersionSelectProps): JSX.Element {
  return (
    <SelectField
      label={props.label}
      options={versionOptions(props.versions)}
      value={String(props.chosen.version)}
      onChange={(version) => setParameters({ [props.parameter]: version })}
    />
  );
}

interface SubjectLinkProps {
  subject: string;
  version?: number;
  // By default the subject.
  children?: ReactNode;
}

export function SubjectLink({ subject, version, children }: SubjectLinkProps): JSX.Element {
  return (
    <a href={href(["schemas", subject], { version: version?.toString() })}>
      <bdi>{children ?? subject}</bdi>
    </a>
  );
}

export function SoftDeleted(): JSX.Element {
  return <Badge tone="warning">Soft-deleted</Badge>;
}

// A read has this error only if the registry is off.
export function isRegistryOff({ error }: Query<unknown>): boolean {
  return error?.reason === "OPERATION_NOT_ATTEMPTED";
}

interface FromRegistryProps<T> {
  query: Query<T>;
  children: (data: T) => ReactNode;
}

export function FromRegistry<T>({ query, children }: FromRegistryProps<T>): JSX.Element {
  if (!isRegistryOff(query)) return <Loaded query={query}>{children}</Loaded>;
  const cause = query.error?.message.replace(/^./, (first) => first.toUpperCase());
  return (
    <Empty icon="schemas" title="This cluster has no schema registry yet">
      {cause}. The nodes then serve Confluent’s REST API, and the console decodes Avro, Protobuf and
      JSON Schema records.
    </Empty>
  );
}

export function verdictOf(tested: TestCompatibilityResponse): string {
  const level = wordOf(tested.compatibility);
  if (tested.compatible) return `The schema is compatible at the level ${level}.`;
  const { version } = tested.incompatibilities[0];
  return `The schema is not compatible with version ${version} at the level ${level}.`;
}

export function Incompatibilities({ tested }: { tested: TestCompatibilityResponse }): JSX.Element {
  return (
    <ul className="incompatibilities" aria-label="Incompatibilities">
      {tested.incompatibilities.map(({ path, reason, cure }, index) => (
        <li key={index}>
          <Details
            items={{
              Path: path ? <bdi className="mono">{path}</bdi> : "The whole schema",
              Reason: reason,
              Cure: cure,
            }}
          />
        </li>
      ))}
    </ul>
  );
}
