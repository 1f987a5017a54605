// SPDX-License-Identifier: Apache-2.0
// Takes the place of the whole console until the user has logged in. The URL keeps the view.
import "./login.css";

import { useEffect, useState } from "react";
import type { FormEvent } from "react";

import { ApiError, post } from "../../api/client";
import { refresh } from "../../api/query";
import type { Session } from "../../api/session";
import { Button, TextField } from "../../ui/controls";
import { useLocation } from "../../ui/location";
import { Notice } from "../../ui/states";

// The node sends only a code, so that a link cannot put its own words on this page.
const SIGN_ON_FAILURES = new Map([
  ["expired", "The login took too long, or was started in another tab or at another node."],
  ["denied", "Your identity provider did not let you in."],
  ["provider", "The node could not complete the login with your identity provider."],
  ["token", "The node did not accept the token from your identity provider."],
]);

export function signOnFailure(): string | undefined {
  return SIGN_ON_FAILURES.get(new URLSearchParams(location.search).get("login_error") ?? "");
}

function PasswordForm({ view, isOnly }: { view: string; isOnly: boolean }): JSX.Element {
  const [user, setUser] = useState("");
  const [password, setPassword] = useState("");
  const [isBusy, setBusy] = useState(false);
  const [failure, setFailure] = useState("");

  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    setBusy(true);
    setFailure("");
    try {
      await post("auth/login", { user: user.trim(), password });
      const { has_session } = await post<Session>("auth/session", {});
      if (!has_session) {
        throw new Error("The password is right, but your browser did not keep the session cookie.");
      }
      history.replaceState(null, "", location.pathname + view);
      refresh();
    } catch (thrown) {
      const { code, message } = ApiError.from(thrown);
      setFailure(code === "unauthenticated" ? "The user name or password is wrong." : message);
      setBusy(false);
    }
  };

  return (
    <form className="stack" onSubmit={submit}>
      <TextField
        label="User name"
        name="username"
        autoComplete="username"
        autoCapitalize="none"
        autoFocus={isOnly}
        required
        value={user}
        onChange={setUser}
      />
      <TextField
        label="Password"
        name="password"
        type="password"
        autoComplete="current-password"
        required
        value={password}
        onChange={setPassword}
      />
      {failure && <Notice tone="bad">{failure}</Notice>}
      <Button type="submit" kind={isOnly ? "primary" : "plain"} disabled={isBusy}>
        Log in
      </Button>
    </form>
  );
}

export function LoginPage({ session }: { session: Session }): JSX.Element {
  const view = useLocation().path[0] === "login" ? "#/" : location.hash;
  const hasPassword = session.login_methods.includes("password");
  const hasSignOn = session.login_methods.includes("oidc");
  const failure = signOnFailure();
  useEffect(() => {
    document.title = "Log in · Weir";
  }, []);
  return (
    <main className="login">
      <div className="card stack">
        <header>
          <img src="icon.svg" alt="" width={40} height={40} />
          <h1>Log in to Weir</h1>
          <p className="muted">The console acts with your permissions.</p>
        </header>
        {failure && (
          <Notice tone="bad">{failure} Try again; the log of the node has the details.</Notice>
        )}
        {hasSignOn && (
          <a
            className="button primary"
            href={`${session.console_url}auth/oidc/start?view=${encodeURIComponent(view)}`}
          >
            Continue with single sign-on
          </a>
        )}
        {hasSignOn && hasPassword && <p className="divider muted">or</p>}
        {hasPassword && <PasswordForm view={view} isOnly={!hasSignOn} />}
        {!hasPassword && !hasSignOn && (
          <Notice tone="warning">
            This node accepts neither passwords nor single sign-on. Install a client certificate in
            your browser, or start the node with <code>--console_oidc_client_id</code>.
          </Notice>
        )}
      </div>
    </main>
  );
}
