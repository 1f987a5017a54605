// SPDX-License-Identifier: Apache-2.0
// Ties a change to its preview. What it destroys is the cluster's decision alone, which the console
// shows and confirms (proto/admin/effect.proto).
import type { Effect } from "weir-api";

import { call } from "./client";
import type { Method, RequestOf, ResponseOf } from "./client";

export type Call = <M extends Method>(method: M, request: RequestOf<M>) => Promise<ResponseOf<M>>;

interface Previewed {
  method: Method;
  request: string;
  effect: Effect;
}

// The effects of one preview, which may consist of several calls.
export class Consent {
  private readonly previewed: Previewed[] = [];

  constructor(private readonly signal?: AbortSignal) {}

  get effects(): Effect[] {
    return this.previewed.map(({ effect }) => effect);
  }

  // Sends the request with validate_only, and keeps its effect if the method has one.
  readonly dryRun: Call = async (method, request) => {
    const response = await call(method, { ...request, validate_only: true }, this.signal);
    const { effect } = response as { effect?: Effect };
    if (effect?.consent_token) {
      this.previewed.push({ method, request: JSON.stringify(request), effect });
    }
    return response;
  };

  // Sends the request with the token of its preview. One that differs from what was previewed gets
  // the token of another, which the cluster refuses, since without any it could go ahead unchecked.
  readonly send: Call = (method, request) => {
    const candidates = this.previewed.filter((each) => each.method === method);
    const same = candidates.find((each) => each.request === JSON.stringify(request));
    const consent_token = (same ?? candidates[0])?.effect.consent_token;
    return call(method, { ...request, consent_token });
  };
}
