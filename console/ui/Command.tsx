// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "react";

import { Button } from "./controls";

// A command line from text/shell.ts, to copy.
export function Command({ line }: { line: string }): JSX.Element {
  const code = useRef<HTMLElement>(null);
  const [copied, setCopied] = useState<string>();
  const copy = (): void => {
    // The clipboard API is missing on a page that is served without TLS.
    if (code.current) getSelection()?.selectAllChildren(code.current);
    if (document.execCommand("copy")) setCopied(line);
  };
  return (
    <div className="command">
      <code ref={code}>{line}</code>
      <Button
        kind="quiet"
        icon={copied === line ? "check" : "copy"}
        aria-label="Copy the command"
        onClick={copy}
      />
    </div>
  );
}
