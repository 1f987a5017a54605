// SPDX-License-Identifier: Apache-2.0
// Short confirmations that outlive the dialog or page which caused them.
import { useEffect, useState } from "react";

import { Icon } from "./Icon";

const TOAST = "weir:toast";
const SHOWN_MS = 5000;

export function toast(text: string): void {
  dispatchEvent(new CustomEvent(TOAST, { detail: text }));
}

export function Toasts(): JSX.Element {
  const [text, setText] = useState("");
  useEffect(() => {
    let timer = 0;
    const show = (event: Event): void => {
      setText((event as CustomEvent<string>).detail);
      clearTimeout(timer);
      timer = window.setTimeout(() => setText(""), SHOWN_MS);
    };
    addEventListener(TOAST, show);
    return () => removeEventListener(TOAST, show);
  }, []);
  return (
    <div role="status">
      {text && (
        <div className="toast">
          <Icon name="check" />
          {text}
        </div>
      )}
    </div>
  );
}
