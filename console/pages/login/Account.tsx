// SPDX-License-Identifier: Apache-2.0
// Who is logged in, at the foot of the sidebar.
import "./login.css";

import { ApiError, post } from "../../api/client";
import { ANONYMOUS, useSession } from "../../api/session";
import { Button } from "../../ui/controls";
import { href } from "../../ui/location";
import { toastFailure } from "../../ui/toasts";

async function logOut(): Promise<void> {
  try {
    await post("auth/logout", {});
    // Nothing that this user has seen stays in the page's memory.
    location.reload();
  } catch (thrown) {
    toastFailure(`You are still logged in. ${ApiError.from(thrown).message}`);
  }
}

export function Account(): JSX.Element | null {
  const { principal, has_session, login_methods } = useSession();
  const isAnonymous = principal === ANONYMOUS;
  if (isAnonymous && login_methods.length === 0) return null;
  const name = isAnonymous ? "Anonymous" : principal.replace(/^User:/, "");
  return (
    <div className="account">
      <span className="avatar" aria-hidden="true">
        {[...name][0]}
      </span>
      <bdi title={principal}>{name}</bdi>
      {has_session && (
        <Button kind="quiet" onClick={logOut}>
          Log out
        </Button>
      )}
      {!has_session && login_methods.length > 0 && (
        <a className="button quiet" href={href(["login"])}>
          {isAnonymous ? "Log in" : "Switch"}
        </a>
      )}
    </div>
  );
}
