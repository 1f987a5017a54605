// SPDX-License-Identifier: Apache-2.0
import { call } from "../../api/client";
import type { RequestOf } from "../../api/client";
import { count } from "../../text/format";
import { href, navigate, useParameter } from "../../ui/location";
import { recordId } from "./positions";

type Produce = (request: RequestOf<"Records/ProduceRecord">) => Promise<string>;

// The function writes a record, shows it in its topic, and returns the text of the confirmation.
export function useProduce(topic: string): Produce {
  const live = useParameter("live");
  return async (request) => {
    const written = await call("Records/ProduceRecord", request);
    // The filters are dropped, because they could hide the new record.
    navigate(href(["topics", topic], { tab: "records", live, written: recordId(written) }));
    return `Wrote offset ${count(written.offset)} of partition ${written.partition}`;
  };
}
