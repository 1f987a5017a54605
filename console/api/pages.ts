// SPDX-License-Identifier: Apache-2.0
import type { Caveat } from "weir-api";

export interface ListPage<T> {
  items: T[];
  next: string;
  // Those of the whole list.
  caveats?: Caveat[];
}

// The server scans more items in one call when the page is larger.
const SCAN_PAGE_SIZE = 250;

// With a filter, the API's pages may be short or empty. This reads on until at least `size` items
// are there.
export async function fillPage<T>(
  token: string,
  size: number,
  load: (page: { page_token: string; page_size: number }) => Promise<ListPage<T>>,
): Promise<ListPage<T>> {
  const items: T[] = [];
  let next = token;
  let caveats: Caveat[] | undefined;
  do {
    const page = await load({
      page_token: next,
      page_size: next === token ? size : SCAN_PAGE_SIZE,
    });
    items.push(...page.items);
    ({ next, caveats } = page);
  } while (next && items.length < size);
  return { items, next, caveats };
}
