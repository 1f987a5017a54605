// SPDX-License-Identifier: Apache-2.0
// Indents JSON without parsing its values, so that every number keeps its digits and every object
// the order of its members.
export interface Token {
  kind: "name" | "string" | "number" | "literal" | "syntax";
  text: string;
}

type Expected = "value" | "name" | "colon" | "comma" | "nothing";

const STRING = /"[^"\\\n]*(?:\\.[^"\\\n]*)*"/.source;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/.source;
const LEXEME = `[ \\t\\r\\n]*(${STRING}|${NUMBER}|true|false|null|[{}\\[\\],:])`;
// What a truncated document may end with: a part of one lexeme.
const FRAGMENT = /^\s*("[^\n]*|[\w.+-]*)$/;
// Deeper levels are not indented further, or brackets alone could fill the memory.
const INDENT_DEPTH_MAX = 32;

function scalarKind(lexeme: string): Token["kind"] {
  if (lexeme.startsWith('"')) return "string";
  return /^[-\d]/.test(lexeme) ? "number" : "literal";
}

class Formatter {
  readonly tokens: Token[] = [];
  expected: Expected = "value";
  private readonly closers: string[] = [];
  private isContainerEmpty = false;

  // False if the lexeme cannot stand here.
  accept(lexeme: string): boolean {
    const wasEmpty = this.isContainerEmpty;
    this.isContainerEmpty = false;
    if (lexeme === "}" || lexeme === "]") return this.close(lexeme, wasEmpty);
    if (wasEmpty) this.syntax(this.newline());
    if (lexeme === ",") return this.comma();
    if (lexeme === ":") return this.expected === "colon" && this.syntax(": ", "value");
    if (this.expected === "name" && lexeme.startsWith('"')) {
      this.tokens.push({ kind: "name", text: lexeme });
      this.expected = "colon";
      return true;
    }
    return this.expected === "value" && this.value(lexeme);
  }

  private value(lexeme: string): boolean {
    if (lexeme === "{" || lexeme === "[") {
      this.closers.push(lexeme === "{" ? "}" : "]");
      this.isContainerEmpty = true;
      return this.syntax(lexeme, this.item());
    }
    this.tokens.push({ kind: scalarKind(lexeme), text: lexeme });
    this.expected = this.afterValue();
    return true;
  }

  private comma(): boolean {
    return this.expected === "comma" && this.syntax(`,${this.newline()}`, this.item());
  }

  private close(closer: string, isEmpty: boolean): boolean {
    if ((!isEmpty && this.expected !== "comma") || this.closers.pop() !== closer) return false;
    return this.syntax(isEmpty ? closer : this.newline() + closer, this.afterValue());
  }

  private syntax(text: string, next = this.expected): boolean {
    this.tokens.push({ kind: "syntax", text });
    this.expected = next;
    return true;
  }

  private item(): Expected {
    return this.closers[this.closers.length - 1] === "}" ? "name" : "value";
  }

  private afterValue(): Expected {
    return this.closers.length > 0 ? "comma" : "nothing";
  }

  private newline(): string {
    return `\n${"  ".repeat(Math.min(this.closers.length, INDENT_DEPTH_MAX))}`;
  }
}

// Undefined if the text is not JSON, or, where it is truncated, not the beginning of JSON.
export function jsonTokens(text: string, isTruncated = false): Token[] | undefined {
  const formatter = new Formatter();
  let end = 0;
  for (const [whole, lexeme] of text.matchAll(new RegExp(LEXEME, "gy"))) {
    if (!formatter.accept(lexeme)) return undefined;
    end += whole.length;
  }
  const rest = text.slice(end);
  if (formatter.expected === "nothing") return rest.trim() === "" ? formatter.tokens : undefined;
  if (!isTruncated || end === 0 || !FRAGMENT.test(rest)) return undefined;
  return [...formatter.tokens, { kind: scalarKind(rest.trim()), text: rest.trim() }];
}
