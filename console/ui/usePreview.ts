// SPDX-License-Identifier: Apache-2.0
// Loads a dialog's preview. It is not refreshed, so what the user confirms is what they have read.
import { useEffect, useRef, useState } from "react";
import type { ReactNode } from "react";

import { ApiError } from "../api/client";
import { Consent } from "../api/consent";
import type { Call } from "../api/consent";

const DELAY_MS = 150;
const RETRY_MS = 2000;
// These refusals end when the user has stopped the consumers, as their messages ask.
const HAS_MEMBERS = ["NON_EMPTY_GROUP", "GROUP_SUBSCRIBED_TO_TOPIC"];

// `signal` is for other calls than those of `dryRun`.
export type LoadPreview = (dryRun: Call, signal: AbortSignal) => Promise<ReactNode>;

export interface Preview {
  content?: ReactNode;
  // Either this or `error` is there.
  consent?: Consent;
  error?: ApiError;
}

// `key` names the request. Undefined while it loads, and without a key or `load`.
export function usePreview(key: string | undefined, load?: LoadPreview): Preview | undefined {
  const [shown, setShown] = useState<Preview & { key: string }>();
  const latest = useRef(load);
  latest.current = load;
  useEffect(() => {
    if (key === undefined) return undefined;
    const cancel = new AbortController();
    const run = async (): Promise<void> => {
      const consent = new Consent(cancel.signal);
      const outcome: Preview | undefined = await latest
        .current?.(consent.dryRun, cancel.signal)
        .then(
          (content) => ({ content, consent }),
          (thrown) => ({ error: ApiError.from(thrown) }),
        );
      if (cancel.signal.aborted || !outcome) return;
      setShown({ key, ...outcome });
      const { error } = outcome;
      if (error && (error.isTransient || HAS_MEMBERS.includes(error.reason)))
        timer = setTimeout(run, RETRY_MS);
    };
    let timer = setTimeout(run, DELAY_MS);
    return () => {
      clearTimeout(timer);
      cancel.abort();
      setShown(undefined);
    };
  }, [key]);
  return shown?.key === key ? shown : undefined;
}
