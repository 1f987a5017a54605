// SPDX-License-Identifier: Apache-2.0
// Who is logged in, and how this console is configured.
import { createContext, useContext } from "react";

export const ANONYMOUS = "User:ANONYMOUS";

// The response of auth/session. Before a login it has only the fields up to console_url.
export interface Session {
  // As in "User:alice"; empty before a login.
  principal: string;
  // False for an anonymous user, and for one with a client certificate.
  has_session: boolean;
  login_required: boolean;
  login_methods: ("password" | "oidc")[];
  // --console_url; may be empty.
  console_url: string;
  // As in "Group:ops", from the user's token.
  groups: string[];
  read_only: boolean;
  authorization: "off" | "log" | "enforce";
  // Empty: the audit log is not written to a topic.
  audit_topic: string;
  kafka_listeners: { name: string; bootstrap_servers: string; security_protocol: string }[];
  sasl_mechanisms: string[];
  // Empty: this node serves no schema registry.
  schema_registry_url: string;
  node_id: number;
  version: string;
}

export const CurrentSession = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  const session = useContext(CurrentSession);
  if (!session) throw new Error("useSession is used outside of the App");
  return session;
}
