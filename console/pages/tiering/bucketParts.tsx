// SPDX-License-Identifier: Apache-2.0
// What several pages show of tiered storage.
import type { BucketUsage } from "weir-api";

import { NONE, bytes, count } from "../../text/format";
import { Card, Details } from "../../ui/layout";
import { Notice } from "../../ui/states";
import type { Column } from "../../ui/Table";

export const PROBLEM_COLUMN: Column<{ error: string }> = {
  title: "Problem",
  cell: ({ error }) => (error ? <div className="described">{error}</div> : NONE),
};

export function UnavailableNodes({ nodes }: { nodes: number[] }): JSX.Element | null {
  if (nodes.length === 0) return null;
  return (
    <Notice tone="warning">
      The figures leave out nodes that did not respond: {nodes.join(", ")}.
    </Notice>
  );
}

function hitRate({ cache_hits, cache_misses }: BucketUsage): string {
  const lookups = BigInt(cache_hits) + BigInt(cache_misses);
  if (lookups === 0n) return NONE;
  return `${(100n * BigInt(cache_hits)) / lookups}% of ${count(lookups)}`;
}

export function UsageCard({ usage }: { usage?: BucketUsage }): JSX.Element | null {
  if (!usage) return null;
  return (
    <Card title="Usage since the nodes started">
      <Details
        items={{
          Uploaded: bytes(usage.uploaded_bytes),
          Downloaded: bytes(usage.downloaded_bytes),
          "Cache hits": hitRate(usage),
          "Failed requests": count(usage.failed_requests),
          "PUT requests": count(usage.put_requests),
          "GET requests": count(usage.get_requests),
          "LIST requests": count(usage.list_requests),
          "DELETE requests": count(usage.delete_requests),
        }}
      />
    </Card>
  );
}
