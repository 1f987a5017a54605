// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { ReactNode } from "react";
import type { PartitionError, Record as ApiRecord } from "weir-api";

import { refresh } from "../../api/query";
import { bytes, count, idOf, plural, timestamp } from "../../text/format";
import { Button } from "../../ui/controls";
import { Badge } from "../../ui/layout";
import { href, useLocation } from "../../ui/location";
import { Empty, Notice, WhyDenied } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { formatPartitions } from "../groups/partitionLists";
import { OpenTransactionNotice } from "../transactions/OpenTransactionNotice";
import { InlinePart } from "./Decoded";
import { ROWS_MAX, useListing } from "./listing";
import type { Listing, SearchPage } from "./listing";
import { recordId } from "./positions";
import { isFiltered } from "./search";
import type { SearchRequest } from "./search";

function columnsOf(linkTo: (id: string) => string, written: string | null): Column<ApiRecord>[] {
  return [
    { title: "Partition", isNumeric: true, cell: (record) => record.partition },
    {
      title: "Offset",
      isNumeric: true,
      cell: (record) => (
        <a
          className={recordId(record) === written ? "record-link written" : "record-link"}
          href={linkTo(recordId(record))}
        >
          {count(record.offset)}
        </a>
      ),
    },
    {
      title: "Time",
      cell: (record) => <span className="record-time">{timestamp(record.timestamp_ms, "ms")}</span>,
    },
    { title: "Key", cell: (record) => <InlinePart record={record} part="key" /> },
    {
      title: "Value",
      cell: (record) =>
        record.value === undefined ? (
          <Badge tone="warning">Tombstone</Badge>
        ) : (
          <InlinePart record={record} part="value" />
        ),
    },
    { title: "Size", isNumeric: true, cell: (record) => bytes(record.value_size) },
  ];
}

function UnavailablePartitions({ errors }: { errors: PartitionError[] }): JSX.Element {
  return (
    <Notice tone="warning">
      {errors.length === 1 ? "Partition" : "Partitions"}{" "}
      {formatPartitions(errors.map(({ partition }) => partition))} cannot be read at the moment:{" "}
      {errors[0].message}.{" "}
      <button type="button" className="record-retry" onClick={refresh}>
        Try again
      </button>
    </Notice>
  );
}

function Omissions({ listing }: { listing: Listing }): JSX.Element {
  const { unavailable, skipped, hasGap } = listing;
  return (
    <>
      {unavailable.length > 0 && <UnavailablePartitions errors={unavailable} />}
      {skipped.length > 0 && (
        <Notice tone="warning">
          Some records could not be decoded and were skipped, first in partition{" "}
          {skipped[0].partition}, {skipped[0].message}.
        </Notice>
      )}
      {hasGap && (
        <Notice tone="neutral">
          Records arrived faster than they can be shown, so the live tail skipped some. A filter
          narrows it down.
        </Notice>
      )}
    </>
  );
}

interface ListProps {
  request: SearchRequest;
  first: SearchPage;
  isLive: boolean;
}

function NoRecords({ request, isLive, listing }: ListProps & { listing: Listing }): JSX.Element {
  if (!listing.page.reached_end) {
    return (
      <Empty icon="search" title="No match so far">
        The search paused so that it does not slow the cluster down.
      </Empty>
    );
  }
  if (isLive) return <Empty title="Waiting for records">New records appear as they arrive.</Empty>;
  if (listing.unavailable.length > 0) return <Empty title="No records in the other partitions" />;
  if (isFiltered(request)) return <Empty icon="search" title="No record matches" />;
  if (request.until_timestamp_ms)
    return <Empty icon="search" title="Nothing found in this time range" />;
  const isNarrowed = request.offset || request.timestamp_ms || request.partitions?.length;
  if (isNarrowed) return <Empty title="No records here">Try another start or partition.</Empty>;
  return <Empty title="No records yet">Write the first one with “Produce record”.</Empty>;
}

function summaryOf(request: SearchRequest, listing: Listing): string {
  const shown = listing.dropped
    ? `${ROWS_MAX} records, the most that this list holds`
    : plural(listing.records.length, "record");
  if (!isFiltered(request) && !request.until_timestamp_ms) return shown;
  const scanned = `${plural(listing.scannedRecords, "record")} (${bytes(listing.scannedBytes)})`;
  return `${shown} · searched ${listing.page.reached_end ? "all " : ""}${scanned}`;
}

export function RecordList(props: ListProps & { actions: ReactNode }): JSX.Element {
  const { request, first, isLive } = props;
  const { listing, isLoading, error, loadMore } = useListing(request, first, isLive);
  const { path, parameters } = useLocation();
  const linkTo = (record: string): string =>
    href(path, { ...Object.fromEntries(parameters), record });
  // A new record counts from the first page that was loaded after it was written.
  const [written] = useState(parameters.get("written"));
  const isWrittenHidden = written && !first.records.some((each) => recordId(each) === written);
  // Once the tail has pushed rows out, the next page would not follow the last row.
  const hasMore = !listing.page.reached_end && listing.dropped !== "bottom";
  const moreLabel = listing.page.budget_exhausted ? "Keep searching" : "Load more";
  return (
    <>
      <div className="record-notices stack">
        {error && (
          <Notice tone="bad">
            {error.message} <WhyDenied error={error} />
          </Notice>
        )}
        {isWrittenHidden && (
          <Notice tone="good">
            <a href={linkTo(written)}>Your record</a> is not among the newest committed records.
          </Notice>
        )}
        <Omissions listing={listing} />
        {!request.read_uncommitted && (
          <OpenTransactionNotice
            partitions={
              new Map([[idOf(request.name ?? ""), (request.partitions ?? []) as number[]]])
            }
            consequence="No record from there on is listed or searched, unless you include uncommitted ones."
          />
        )}
      </div>
      <div className="records">
        <Table
          label="Records"
          columns={columnsOf(linkTo, written)}
          rows={listing.records}
          rowKey={recordId}
          empty={<NoRecords {...props} listing={listing} />}
        />
      </div>
      {(listing.records.length > 0 || isFiltered(request) || hasMore) && (
        <footer className="pager">
          <span className="muted">{summaryOf(request, listing)}</span>
          {listing.records.length > 0 && props.actions}
          {hasMore && (
            <Button aria-busy={isLoading} onClick={loadMore}>
              {isLoading ? "Searching…" : moreLabel}
            </Button>
          )}
        </footer>
      )}
    </>
  );
}
