// SPDX-License-Identifier: Apache-2.0
// The cluster refuses a name that looks like a mistake, such as the user "dave, alice", unless the
// request says that it is meant. A dialog offers that only after such a refusal.
import { useState } from "react";
import type { ReactNode } from "react";

import type { ApiError } from "../../api/client";
import type { Word } from "../../text/shell";
import { Checkbox } from "../../ui/controls";

interface UnusualNames {
  // For the request.
  allow_unusual_names: boolean;
  // For the command.
  flag: Word;
  // For the ActionDialog.
  remedy: (error?: ApiError) => ReactNode;
}

// The choice holds only for these `names`.
export function useUnusualNames(...names: string[]): UnusualNames {
  const key = JSON.stringify(names);
  const [meant, setMeant] = useState<string>();
  const isMeant = meant === key;
  return {
    allow_unusual_names: isMeant,
    flag: isMeant && "--allow-unusual-names",
    remedy: (error) =>
      (isMeant || /allow.unusual.names/.test(error?.message ?? "")) && (
        <Checkbox
          label="Allow unusual names"
          value={isMeant}
          onChange={(isOn) => setMeant(isOn ? key : undefined)}
        />
      ),
  };
}
