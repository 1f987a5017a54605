// SPDX-License-Identifier: Apache-2.0
// The form of a new mirror, as a request and as a command. The command has no secret.
import type { MirrorSecrets, MirrorSource_Mechanism, MirrorSpec } from "weir-api";

import { parseByteRate, parseCount } from "../../text/parse";
import { operands, weir } from "../../text/shell";
import type { Word } from "../../text/shell";
import { wordsOf } from "./mirrorParts";

export const MECHANISMS: Record<MirrorSource_Mechanism, string> = {
  MECHANISM_UNSPECIFIED: "None",
  MECHANISM_PLAIN: "PLAIN",
  MECHANISM_SCRAM_SHA_256: "SCRAM-SHA-256",
  MECHANISM_SCRAM_SHA_512: "SCRAM-SHA-512",
  MECHANISM_OAUTHBEARER: "OAUTHBEARER",
};

export interface PemFile {
  name: string;
  text: string;
}

export const NO_FILE: PemFile = { name: "", text: "" };

export const EMPTY_DRAFT = {
  servers: "",
  tls: false,
  ca: NO_FILE,
  certificate: NO_FILE,
  privateKey: NO_FILE,
  mechanism: "MECHANISM_UNSPECIFIED" as MirrorSource_Mechanism,
  user: "",
  password: "",
  tokenUrl: "",
  tokenScope: "",
  saslExtensions: "",
  registryUrl: "",
  registryUser: "",
  registryPassword: "",
  httpCa: NO_FILE,
  topics: "",
  excludedTopics: "",
  groups: "",
  excludedGroups: "",
  copiesAcls: true,
  copiesQuotas: true,
  followsDeletions: false,
  skipsExpired: false,
  throttle: "",
  replicationFactor: "",
};

export type MirrorDraft = typeof EMPTY_DRAFT;

export interface MirrorRequest {
  spec: Omit<MirrorSpec, "excluded_settings" | "skip_expired_topics" | "sync_interval_ms">;
  secrets: MirrorSecrets;
}

export function throttleOf({ throttle }: MirrorDraft): string | undefined {
  return throttle.trim() ? parseByteRate(throttle) : "0";
}

export function replicationFactorOf({ replicationFactor }: MirrorDraft): number | undefined {
  return replicationFactor.trim() ? parseCount(replicationFactor) : 0;
}

export function isComplete(draft: MirrorDraft): boolean {
  const isValid = throttleOf(draft) !== undefined && replicationFactorOf(draft) !== undefined;
  return isValid && wordsOf(draft.servers).length > 0;
}

// A group's id may contain spaces.
function groupsOf(typed: string): string[] {
  return typed
    .split(",")
    .map((group) => group.trim())
    .filter(Boolean);
}

// What was typed into a field that is hidden again must not be sent, nor pasted spaces.
function visibleOf(draft: MirrorDraft): MirrorDraft {
  const hasLogin = draft.mechanism !== "MECHANISM_UNSPECIFIED";
  return {
    ...draft,
    user: draft.user.trim(),
    tokenUrl: draft.tokenUrl.trim(),
    registryUrl: draft.registryUrl.trim(),
    registryUser: draft.registryUser.trim(),
    ...(!hasLogin && { user: "", password: "" }),
    ...(draft.mechanism !== "MECHANISM_OAUTHBEARER" && {
      tokenUrl: "",
      tokenScope: "",
      saslExtensions: "",
    }),
    ...(!draft.registryUrl.trim() && { registryUser: "", registryPassword: "" }),
  };
}

export function requestOf(typed: MirrorDraft): MirrorRequest {
  const draft = visibleOf(typed);
  return {
    spec: {
      source: {
        bootstrap_servers: wordsOf(draft.servers),
        tls: draft.tls,
        ca_pem: draft.ca.text,
        certificate_pem: draft.certificate.text,
        mechanism: draft.mechanism,
        user: draft.user,
        token_url: draft.tokenUrl,
        token_scope: draft.tokenScope,
        sasl_extensions: draft.saslExtensions,
        schema_registry_url: draft.registryUrl,
        schema_registry_user: draft.registryUser,
        http_ca_pem: draft.httpCa.text,
      },
      topics: wordsOf(draft.topics),
      excluded_topics: wordsOf(draft.excludedTopics),
      groups: groupsOf(draft.groups),
      excluded_groups: groupsOf(draft.excludedGroups),
      exclude_acls: !draft.copiesAcls,
      exclude_quotas: !draft.copiesQuotas,
      follow_deletions: draft.followsDeletions,
      skip_expired: draft.skipsExpired,
      bytes_per_second: throttleOf(draft) ?? "0",
      replication_factor: replicationFactorOf(draft) ?? 0,
    },
    secrets: {
      password: draft.password,
      private_key: draft.privateKey.text,
      schema_registry_password: draft.registryPassword,
    },
  };
}

// One for each value that is not empty.
function option(name: string, ...values: string[]): Word[] {
  return values.filter(Boolean).map((value) => `--${name}=${value}`);
}

function sourceOptions(draft: MirrorDraft): Word[] {
  const hasLogin = draft.mechanism !== "MECHANISM_UNSPECIFIED";
  return [
    option("source", wordsOf(draft.servers).join(",") || "HOST:PORT"),
    draft.tls && "--source-tls",
    option("source-ca", draft.ca.name),
    option("source-cert", draft.certificate.name),
    option("source-key", draft.privateKey.name),
    option("source-mechanism", hasLogin ? MECHANISMS[draft.mechanism] : ""),
    option("source-user", draft.user),
    hasLogin && "--source-password-file=FILE",
    option("source-token-url", draft.tokenUrl),
    option("source-token-scope", draft.tokenScope),
    option("source-sasl-extensions", draft.saslExtensions),
    option("source-registry", draft.registryUrl),
    option("source-registry-user", draft.registryUser),
    draft.registryUser !== "" && "--source-registry-password-file=REGISTRY_FILE",
    option("source-http-ca", draft.httpCa.name),
  ].flat();
}

export function commandOf(name: string, draft: MirrorDraft): string {
  const { spec } = requestOf(draft);
  return weir(
    "mirror",
    "create",
    sourceOptions(visibleOf(draft)),
    option("topic", ...spec.topics),
    option("exclude-topic", ...spec.excluded_topics),
    option("group", ...spec.groups),
    option("exclude-group", ...spec.excluded_groups),
    spec.exclude_acls && "--no-acls",
    spec.exclude_quotas && "--no-quotas",
    spec.follow_deletions && "--follow-deletions",
    spec.skip_expired && "--skip-expired",
    spec.bytes_per_second !== "0" && `--throttle=${spec.bytes_per_second}`,
    spec.replication_factor > 0 && `--replication-factor=${spec.replication_factor}`,
    operands(name || "NAME"),
  );
}
