// SPDX-License-Identifier: Apache-2.0
// Lists. Their sort order and page are parameters of the URL, which the page passes to the server.
import type { ReactNode } from "react";

import { count, plural } from "../text/format";
import { Button } from "./controls";
import { setParameters, useParameter } from "./location";

export interface Column<T> {
  title: string;
  cell: (row: T) => ReactNode;
  isNumeric?: boolean;
  // The field in the URL's `sort`, which is "size" or "size desc".
  sortBy?: string;
}

function Heading<T>(props: { column: Column<T>; defaultSort?: string }): JSX.Element {
  const { title, isNumeric, sortBy } = props.column;
  const [field, descending] = useParameter("sort", props.defaultSort).split(" ");
  const isSorted = field === sortBy;
  const order = descending ? "descending" : "ascending";
  const toggle = (): void => {
    const next = (isSorted ? !descending : isNumeric) ? `${sortBy} desc` : sortBy;
    setParameters({ sort: next, page: "" });
  };
  return (
    <th className={isNumeric ? "numeric" : undefined} aria-sort={isSorted ? order : undefined}>
      {sortBy ? (
        <button type="button" onClick={toggle}>
          {title}
        </button>
      ) : (
        <span className={title === "Actions" ? "visually-hidden" : undefined}>{title}</span>
      )}
    </th>
  );
}

interface TableProps<T> {
  label: string;
  columns: Column<T>[];
  rows: T[];
  rowKey: (row: T) => string | number;
  empty?: ReactNode;
  // The order while the URL names none.
  defaultSort?: string;
}

export function Table<T>(props: TableProps<T>): JSX.Element {
  const { label, columns, rows, rowKey, empty } = props;
  if (rows.length === 0 && empty) return <>{empty}</>;
  return (
    <div className="table" tabIndex={0} role="region" aria-label={label}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.title} column={column} defaultSort={props.defaultSort} />
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={rowKey(row)}>
              {columns.map(({ title, cell, isNumeric }) => (
                <td key={title} className={isNumeric ? "numeric" : undefined}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export const PAGE_SIZE = 50;

// Page tokens lead forward only.
const previousPages = new Map<string, string>();

// Edits the URL's `page`, which is the API's page token.
export function Pager(props: { next: string; summary?: ReactNode }): JSX.Element | null {
  const page = useParameter("page");
  if (!page && !props.next && !props.summary) return null;
  const go = (token: string): void => setParameters({ page: token }, "push");
  return (
    <footer className="pager">
      <span className="muted">{props.summary}</span>
      {(page || props.next) && (
        <span className="row">
          <Button disabled={!page} onClick={() => go(previousPages.get(page) ?? "")}>
            {page && !previousPages.has(page) ? "First" : "Previous"}
          </Button>
          <Button
            disabled={!props.next}
            onClick={() => {
              previousPages.set(props.next, page);
              go(props.next);
            }}
          >
            Next
          </Button>
        </span>
      )}
    </footer>
  );
}

// For lists that are paged by position, the URL's `page` counts from 1.
export function useSkip(): number {
  const page = useParameter("page");
  return /^[1-9]\d{0,5}$/.test(page) ? (Number(page) - 1) * PAGE_SIZE : 0;
}

export function SkipPager({ total, noun }: { total: number; noun: string }): JSX.Element | null {
  const skip = useSkip();
  if (total === 0 && skip === 0) return null;
  const page = skip / PAGE_SIZE + 1;
  const lastPage = Math.max(1, Math.ceil(total / PAGE_SIZE));
  const go = (to: number): void => setParameters({ page: to > 1 ? String(to) : "" }, "push");
  const range = `${count(skip + 1)}–${count(Math.min(total, skip + PAGE_SIZE))} of `;
  return (
    <footer className="pager">
      <span className="muted">
        {lastPage > 1 && skip < total && range}
        {plural(total, noun)}
      </span>
      {(page > 1 || lastPage > 1) && (
        <span className="row">
          <Button disabled={page === 1} onClick={() => go(Math.min(page - 1, lastPage))}>
            Previous
          </Button>
          <Button disabled={page >= lastPage} onClick={() => go(page + 1)}>
            Next
          </Button>
        </span>
      )}
    </footer>
  );
}
