// SPDX-License-Identifier: Apache-2.0
// Short messages that outlive the dialog or page which caused them.
import { useEffect, useState } from "react";

import { Button } from "./controls";
import { Icon } from "./Icon";

const TOAST = "weir:toast";
const FAILURE = "weir:failure";
const SHOWN_MS = 5000;

export function toast(text: string): void {
  dispatchEvent(new CustomEvent(TOAST, { detail: text }));
}

// It stays until the user dismisses it.
export function toastFailure(text: string): void {
  dispatchEvent(new CustomEvent(FAILURE, { detail: text }));
}

function Failures(): JSX.Element {
  const [texts, setTexts] = useState<string[]>([]);
  useEffect(() => {
    const add = (event: Event): void =>
      setTexts((old) => [...new Set([...old, (event as CustomEvent<string>).detail])]);
    addEventListener(FAILURE, add);
    return () => removeEventListener(FAILURE, add);
  }, []);
  return (
    <>
      {texts.map((text) => (
        <div key={text} className="toast failure" role="alert">
          <Icon name="warning" />
          <span>{text}</span>
          <Button
            kind="quiet"
            icon="close"
            aria-label="Dismiss"
            onClick={() => setTexts(texts.filter((each) => each !== text))}
          />
        </div>
      ))}
    </>
  );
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
    <div className="toasts">
      <Failures />
      <div role="status">
        {text && (
          <div className="toast">
            <Icon name="check" />
            {text}
          </div>
        )}
      </div>
    </div>
  );
}
