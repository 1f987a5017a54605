// SPDX-License-Identifier: Apache-2.0
import { useEffect, useRef } from "react";

import { LOGIN_REQUIRED, post } from "../api/client";
import { refresh, useLoad } from "../api/query";
import { CurrentSession } from "../api/session";
import type { Session } from "../api/session";
import { href, useLocation } from "../ui/location";
import { Empty, Loaded, Notice } from "../ui/states";
import { Toasts } from "../ui/toasts";
import { ROUTES } from "./routes";
import { Sidebar } from "./Sidebar";

function Section({ id, path }: { id: string; path: string[] }): JSX.Element {
  const route = ROUTES.find((each) => each.id === id);
  if (route) return <route.View key={JSON.stringify(path)} path={path} />;
  return <Empty title="There is no such page" action={<a href={href([])}>Go to the overview</a>} />;
}

function Console({ isOffline }: { isOffline: boolean }): JSX.Element {
  const [id = "overview", ...path] = useLocation().path;
  const main = useRef<HTMLElement>(null);
  const place = href([id, ...path]);
  useEffect(() => {
    scrollTo(0, 0);
    main.current?.focus({ preventScroll: true });
  }, [place]);
  return (
    <div className="console">
      <Sidebar current={id} />
      <main ref={main} tabIndex={-1}>
        {isOffline && (
          <Notice tone="warning">
            The node that serves this console does not respond. Reconnecting… Every other node
            serves the console too.
          </Notice>
        )}
        <Section id={id} path={path} />
      </main>
      <Toasts />
    </div>
  );
}

export function App(): JSX.Element {
  const { data, error } = useLoad("session", (signal) => post<Session>("auth/session", {}, signal));
  const isLoggedIn = Boolean(data?.principal);
  useEffect(() => {
    if (!isLoggedIn) return undefined;
    addEventListener(LOGIN_REQUIRED, refresh, { once: true });
    return () => removeEventListener(LOGIN_REQUIRED, refresh);
  }, [isLoggedIn]);
  return (
    <Loaded query={data ? { data } : { error }}>
      {(session) => (
        <CurrentSession.Provider value={session}>
          <Console isOffline={error !== undefined} />
        </CurrentSession.Provider>
      )}
    </Loaded>
  );
}
