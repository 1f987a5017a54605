// SPDX-License-Identifier: Apache-2.0
import { fillPage } from "../../api/pages";
import type { ListPage } from "../../api/pages";
import { useLoad, useSteady } from "../../api/query";
import type { Query } from "../../api/query";
import { useParameter } from "../../ui/location";
import { PAGE_SIZE } from "../../ui/Table";

type LoadPage<T> = (
  page: { page_token: string; page_size: number },
  signal: AbortSignal,
) => Promise<ListPage<T>>;

// The page of a list whose text contains the URL's `q`. These methods have no filter, so a search
// reads many pages, and is not repeated by itself.
export function useSearchedList<T>(
  key: string,
  load: LoadPage<T>,
  textOf: (item: T) => string,
): Query<ListPage<T>> {
  const sought = useParameter("q").trim().toLowerCase();
  const token = useParameter("page");
  const search = (signal: AbortSignal): Promise<ListPage<T>> =>
    fillPage(token, PAGE_SIZE, async (page) => {
      const { items, next } = await load(page, signal);
      return { items: items.filter((item) => textOf(item).toLowerCase().includes(sought)), next };
    });
  return useSteady(useLoad(JSON.stringify([key, sought, token]), search, sought ? 0 : undefined));
}
