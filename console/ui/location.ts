// SPDX-License-Identifier: Apache-2.0
// The view and its filters are the URL's fragment, as in #/topics/orders?tab=settings.
import { useSyncExternalStore } from "react";

export type Parameters = Record<string, string | undefined>;

export interface Location {
  path: string[];
  parameters: URLSearchParams;
}

function decode(segment: string): string {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment;
  }
}

function parse(hash: string): Location {
  const [path, ...query] = hash.replace(/^#\/?/, "").split("?");
  return {
    path: path === "" ? [] : path.split("/").map(decode),
    parameters: new URLSearchParams(query.join("?")),
  };
}

export function href(path: string[], parameters: Parameters = {}): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) if (value) query.set(name, value);
  const search = query.toString();
  return `#/${path.map(encodeURIComponent).join("/")}${search && `?${search}`}`;
}

export function navigate(to: string): void {
  location.hash = to;
}

// An empty value removes a parameter. Typing into a filter adds no entries to the history.
export function setParameters(changes: Parameters, history: "push" | "replace" = "replace"): void {
  const { path, parameters } = parse(location.hash);
  const to = href(path, { ...Object.fromEntries(parameters), ...changes });
  if (history === "push") navigate(to);
  else location.replace(to);
}

function subscribe(changed: () => void): () => void {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

export function useLocation(): Location {
  return parse(useSyncExternalStore(subscribe, () => location.hash));
}

export function useParameter(name: string, fallback = ""): string {
  return useLocation().parameters.get(name) ?? fallback;
}
