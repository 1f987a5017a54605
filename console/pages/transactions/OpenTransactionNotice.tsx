// SPDX-License-Identifier: Apache-2.0
// Says where an open transaction hides records from those who read only what is committed.
import { call } from "../../api/client";
import { useLoad } from "../../api/query";
import { count } from "../../text/format";
import { href } from "../../ui/location";
import { Notice } from "../../ui/states";

const TOPICS_MAX = 10;
const PARTITIONS_MAX = 1000;

interface Blocked {
  topic: string;
  partition: number;
  offset: string;
}

async function blockedIn(
  topic: string,
  partitions: number[],
  signal: AbortSignal,
): Promise<Blocked[]> {
  const request = { name: `topics/${topic}`, partitions, page_size: PARTITIONS_MAX };
  const listed = await call("Records/ListOffsets", request, signal);
  return listed.partitions
    .filter((each) => BigInt(each.last_stable_offset) < BigInt(each.high_watermark))
    .map(({ partition, last_stable_offset }) => ({ topic, partition, offset: last_stable_offset }));
}

interface OpenTransactionNoticeProps {
  // The partitions to look at, by topic. None means all.
  partitions: Map<string, number[]>;
  // The page lists only some of the partitions that may be blocked.
  isPartial?: boolean;
  consequence: string;
}

function BlockedNotice(props: OpenTransactionNoticeProps): JSX.Element | null {
  const topics = [...props.partitions].slice(0, TOPICS_MAX);
  const query = useLoad(JSON.stringify(topics), async (signal) => {
    // The page reports its own errors, and a topic may have been deleted.
    const found = topics.map(([topic, some]) => blockedIn(topic, some, signal).catch(() => []));
    return (await Promise.all(found)).flat();
  });
  if (!query.data?.length) return null;
  const [{ topic, partition, offset }, ...others] = query.data;
  return (
    <Notice tone="warning">
      A transaction is open in {topic}/{partition} from offset {count(offset)}
      {others.length > 0 && `, and in ${count(others.length)} more of the partitions`}.{" "}
      {props.consequence} <a href={href(["transactions"])}>See the transactions</a>
    </Notice>
  );
}

export function OpenTransactionNotice(props: OpenTransactionNoticeProps): JSX.Element {
  const hasMoreTopics = props.partitions.size > TOPICS_MAX;
  return (
    <>
      <BlockedNotice {...props} />
      {(hasMoreTopics || props.isPartial) && (
        <small className="muted">
          Only the {hasMoreTopics ? `first ${TOPICS_MAX} lagging topics` : "partitions"} on this
          page were checked for open transactions.{" "}
          <a href={href(["transactions"])}>See all transactions</a>
        </small>
      )}
    </>
  );
}
