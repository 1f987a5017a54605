// SPDX-License-Identifier: Apache-2.0
// Command lines that are safe to paste into a shell, whatever the names in them contain.
export type Word = string | number | false | undefined;

const CONTROL = /[^ -~\u00a0-\u{10ffff}]/gu;

function escapeControl(character: string): string {
  return [...new TextEncoder().encode(character)]
    .map((byte) => `\\x${byte.toString(16).padStart(2, "0")}`)
    .join("");
}

export function quote(word: string): string {
  if (/^[\w@%+:,./-][\w@%+=:,./-]*$/.test(word)) return word;
  // A terminal acts on pasted control characters, even between quotes.
  if (word.search(CONTROL) >= 0) {
    return `$'${word.replace(/['\\]/g, "\\$&").replace(CONTROL, escapeControl)}'`;
  }
  return `'${word.replace(/'/g, "'\\''")}'`;
}

// Words that are false or undefined are left out.
export function weir(...words: (Word | Word[])[]): string {
  const given = words.flat().filter((word) => word !== false && word !== undefined);
  return ["weir", ...given.map((word) => quote(String(word)))].join(" ");
}

// Adds --yes to each line, which begins as in "weir topic configure".
export function withYes(lines: string): string {
  return lines.replace(/^weir \S+ \S+/gm, "$& --yes");
}

// The last words of a command. A name that begins with a dash would be taken for an option.
export function operands(...names: (string | number)[]): Word[] {
  return [names.some((name) => String(name).startsWith("-")) && "--", ...names];
}
