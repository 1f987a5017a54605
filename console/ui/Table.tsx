// SPDX-License-Identifier: Apache-2.0
// Lists. Their sort order and page are parameters of the URL, which the page passes to the server.
import type { ReactNode } from "react";

import { Button } from "./controls";
import { setParameters, useParameter } from "./location";

export interface Column<T> {
  title: string;
  cell: (row: T) => ReactNode;
  isNumeric?: boolean;
  // The field in the URL's `sort`, which is "size" or "size desc".
  sortBy?: string;
}

function Heading<T>({ column }: { column: Column<T> }): JSX.Element {
  const { title, isNumeric, sortBy } = column;
  const [field, descending] = useParameter("sort").split(" ");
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
        title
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
}

export function Table<T>({ label, columns, rows, rowKey, empty }: TableProps<T>): JSX.Element {
  if (rows.length === 0 && empty) return <>{empty}</>;
  return (
    <div className="table" tabIndex={0} role="region" aria-label={label}>
      <table>
        <thead>
          <tr>
            {columns.map((column) => (
              <Heading key={column.title} column={column} />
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
