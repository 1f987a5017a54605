// SPDX-License-Identifier: Apache-2.0
// Calls the public HTTP API (docs/reference/http-api.md). URLs are relative, so the console works
// under any path of a proxy.
import type { Methods } from "weir-api";

type Optional<T> = T extends object ? { [K in keyof T]?: Optional<T[K]> } : T;

export type Method = keyof Methods;
export type RequestOf<M extends Method> = Optional<Methods[M][0]>;
export type ResponseOf<M extends Method> = Methods[M][1];

export class ApiError extends Error {
  constructor(
    // gRPC's code, as in "not_found"; "unreachable" if no response came.
    readonly code: string,
    message: string,
    // Kafka's name of the error, as in "TOPIC_ALREADY_EXISTS".
    readonly reason = "",
    readonly metadata: Record<string, string> = {},
  ) {
    super(message);
  }

  static from(thrown: unknown): ApiError {
    if (thrown instanceof ApiError) return thrown;
    return new ApiError("unknown", thrown instanceof Error ? thrown.message : String(thrown));
  }

  get isTransient(): boolean {
    return ["unreachable", "unavailable", "deadline_exceeded"].includes(this.code);
  }

  // Whether a change that failed like this may have been made. A leader can be deposed after it
  // has replicated a write.
  get isOutcomeUnknown(): boolean {
    return this.isTransient || this.reason === "NOT_LEADER_OR_FOLLOWER";
  }

  get isConsentRequired(): boolean {
    return this.reason === "CONSENT_REQUIRED";
  }
}

// Dispatched on `window` when the server wants a login.
export const LOGIN_REQUIRED = "weir:login-required";
const TIMEOUT_MS = 40_000;
// A backup waits for uploads.
const BACKUP_TIMEOUT_MS = 20 * 60_000;

async function errorOf(response: Response): Promise<ApiError> {
  const body: Partial<ApiError> = await response.json().catch(() => ({}));
  // A proxy's own error page has no code.
  const code = body.code ?? (response.status >= 502 ? "unavailable" : "unknown");
  const message = body.message ?? `The server responded with HTTP ${response.status}.`;
  return new ApiError(code, message, body.reason, body.metadata);
}

export async function post<T>(path: string, body: object, signal?: AbortSignal): Promise<T> {
  const cancel = new AbortController();
  const abort = (): void => cancel.abort();
  const isBackup = path === methodPath("Restores/CreateBackup");
  const timer = setTimeout(abort, isBackup ? BACKUP_TIMEOUT_MS : TIMEOUT_MS);
  signal?.addEventListener("abort", abort);
  try {
    const response = await fetch(path, {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify(body),
      signal: cancel.signal,
    });
    if (!response.ok) throw await errorOf(response);
    return (await response.json()) as T;
  } catch (thrown) {
    if (thrown instanceof ApiError) throw thrown;
    throw new ApiError("unreachable", "The node that serves this console does not respond.");
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

export function methodPath(method: Method): string {
  return `api/weir.admin.v1.${method}`;
}

export async function call<M extends Method>(
  method: M,
  request: RequestOf<M>,
  signal?: AbortSignal,
): Promise<ResponseOf<M>> {
  try {
    return await post<ResponseOf<M>>(methodPath(method), request, signal);
  } catch (thrown) {
    if (ApiError.from(thrown).code === "unauthenticated") dispatchEvent(new Event(LOGIN_REQUIRED));
    throw thrown;
  }
}

// A string literal of the API's filter language.
export function filterString(text: string): string {
  return `"${text.replace(/["\\]/g, "\\$&")}"`;
}

// The filter for the items of a collection, such as "queues", that a search field finds.
export function searchFilter(collection: string, search: string): string {
  return search && `name ~ ${filterString(`${collection}/*${search}*`)}`;
}
