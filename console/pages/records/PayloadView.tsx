// SPDX-License-Identifier: Apache-2.0
// Shows a key or a value. Only its beginning ever reaches the page; the whole is a download.
import { useMemo, useState } from "react";
import type { ReactNode } from "react";

import { bytes } from "../../text/format";
import { Button } from "../../ui/controls";
import { Icon } from "../../ui/Icon";
import { Badge } from "../../ui/layout";
import { jsonTokens } from "./jsonTokens";
import type { Token } from "./jsonTokens";
import { hexDump, hexPairs } from "./payload";
import type { Payload } from "./payload";
import { PRIMITIVES, decodePrimitive, guessPrimitive, primitivesOf } from "./primitives";
import type { Primitive } from "./primitives";

type Format = "Decoded" | "JSON" | "Text" | "Hex" | (typeof PRIMITIVES)[Primitive];

const INLINE_HEX_BYTES = 48;

export function InlinePayload({ payload }: { payload?: Payload }): JSX.Element {
  if (!payload) return <i className="muted">null</i>;
  if (payload.size === 0) return <i className="muted">empty</i>;
  if (payload.text !== undefined) {
    return (
      <bdi className="payload-inline mono">
        {payload.text}
        {payload.isTruncated && "…"}
      </bdi>
    );
  }
  const type = payload.isTruncated ? undefined : guessPrimitive(payload.bytes);
  return (
    <span className="payload-inline mono">
      {type && (
        <>
          <Badge>{PRIMITIVES[type]}?</Badge> {decodePrimitive(payload.bytes, type)}{" "}
        </>
      )}
      <Badge>hex</Badge> {hexPairs(payload.bytes.subarray(0, INLINE_HEX_BYTES)).join(" ")}
      {payload.size > Math.min(payload.bytes.length, INLINE_HEX_BYTES) && "…"}
    </span>
  );
}

export function Highlighted({ tokens }: { tokens: Token[] }): JSX.Element {
  return (
    <>
      {tokens.map(({ kind, text }, index) =>
        kind === "syntax" ? (
          text
        ) : (
          <span key={index} className={`json-${kind}`}>
            {text}
          </span>
        ),
      )}
    </>
  );
}

// The clipboard API is missing on a page that is served without TLS.
export function copyText(text: string): boolean {
  const supply = (event: ClipboardEvent): void => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", supply);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", supply);
  return isCopied;
}

interface PayloadViewProps {
  title: "Key" | "Value";
  payload: Payload;
  // The JSON that its schema decodes it to.
  json?: Payload;
  downloadUrl: string;
  fileName: string;
  // What stands between the header and the contents.
  children?: ReactNode;
}

// The format that it opens with, and all that it has.
function formatsOf(payload: Payload, json?: Payload): [Format, Format[]] {
  const tokens = jsonTokens(payload.text ?? "", payload.isTruncated);
  const raw: Format[] = tokens ? ["JSON", "Text", "Hex"] : ["Text", "Hex"];
  if (json) return ["Decoded", ["Decoded", ...raw]];
  raw.push(...primitivesOf(payload.bytes).map((type) => PRIMITIVES[type]));
  if (payload.text === undefined) return ["Hex", raw];
  return [tokens && tokens.length > 1 ? "JSON" : "Text", raw];
}

export function PayloadView(props: PayloadViewProps): JSX.Element {
  const { title, json } = props;
  const [[first, formats]] = useState(() => formatsOf(props.payload, json));
  const [format, setFormat] = useState(first);
  const [copied, setCopied] = useState<Format>();
  const isDecoded = format === "Decoded";
  const payload = (isDecoded && json) || props.payload;
  const { text, isTruncated } = payload;
  const tokens = useMemo(() => jsonTokens(text ?? "", isTruncated), [text, isTruncated]);
  const download = {
    href: isDecoded ? `${props.downloadUrl}&decoded=true` : props.downloadUrl,
    download: isDecoded ? `${props.fileName}.json` : props.fileName,
  };
  const type = primitivesOf(payload.bytes).find((each) => PRIMITIVES[each] === format);
  const plain = (): string =>
    type ? decodePrimitive(payload.bytes, type) : (text ?? new TextDecoder().decode(payload.bytes));
  const copy = (): void => {
    if (copyText(format === "Hex" ? hexPairs(payload.bytes).join("") : plain())) setCopied(format);
  };
  const noun = title.toLowerCase();
  return (
    <section className="payload" aria-label={title}>
      <header className="row">
        <h3>{title}</h3>
        <span className="muted">{bytes(props.payload.size)}</span>
        <span className="segments" role="group" aria-label={`Format of the ${noun}`}>
          {formats.map((each) => (
            <button
              key={each}
              type="button"
              aria-label={`${title} as ${each}`}
              aria-pressed={each === format}
              onClick={() => setFormat(each)}
            >
              {each}
            </button>
          ))}
        </span>
        <Button
          kind="quiet"
          icon={copied === format ? "check" : "copy"}
          aria-label={`Copy the ${noun}`}
          title={isTruncated ? "Too large to copy. Download it instead." : "Copy"}
          disabled={isTruncated}
          onClick={copy}
        />
        <a
          className="button quiet"
          aria-label={`Download the ${noun}`}
          title={isDecoded ? "Download as JSON" : "Download"}
          {...download}
        >
          <Icon name="download" />
        </a>
      </header>
      {props.children}
      <pre className={format === "Hex" ? "hex" : undefined} tabIndex={0}>
        {(isDecoded || format === "JSON") && (tokens ? <Highlighted tokens={tokens} /> : plain())}
        {(format === "Text" || type) && plain()}
        {format === "Hex" && hexDump(payload.bytes)}
        {payload.size === 0 && <i className="muted">empty</i>}
      </pre>
      {isTruncated && (
        <p className="muted">
          These are the first {bytes(payload.bytes.length)} of {bytes(payload.size)}.{" "}
          <a {...download}>Download all of it</a>
        </p>
      )}
    </section>
  );
}
