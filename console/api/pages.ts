// SPDX-License-Identifier: Apache-2.0
export interface ListPage<T> {
  items: T[];
  next: string;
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
  do {
    const page = await load({
      page_token: next,
      page_size: next === token ? size : SCAN_PAGE_SIZE,
    });
    items.push(...page.items);
    next = page.next;
  } while (next && items.length < size);
  return { items, next };
}
