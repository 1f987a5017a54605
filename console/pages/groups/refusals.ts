// SPDX-License-Identifier: Apache-2.0
// Errors of the actions on groups, in words that say what to do.
import { ApiError } from "../../api/client";

// For a promise's `catch`. `consequence` says why a group with members cannot be changed.
export function explainMembers(consequence: string): (thrown: unknown) => never {
  return (thrown) => {
    const { code, reason } = ApiError.from(thrown);
    if (reason !== "NON_EMPTY_GROUP") throw thrown;
    const message =
      `This group has active members, and ${consequence}. ` +
      "Stop all of its consumers. This dialog continues when they have left.";
    throw new ApiError(code, message, reason);
  };
}
