// SPDX-License-Identifier: Apache-2.0
import type { Config } from "weir-api";

import { ApiError, call } from "../../api/client";
import { useLoad } from "../../api/query";
import { Page } from "../../ui/layout";
import { Notice } from "../../ui/states";
import { configsName } from "../topics/settings";
import { SettingsCard } from "../topics/TopicSettings";

interface Settings {
  configs: Config[];
  hasTopicDefaults: boolean;
}

// The cluster lists a topic setting only once it is set. Every topic names the others' defaults.
async function topicDefaults(signal: AbortSignal): Promise<Config[]> {
  try {
    const { topics } = await call(
      "Statistics/ListTopicStatistics",
      { page_size: 1, include_internal: true },
      signal,
    );
    if (topics.length === 0) return [];
    const { configs } = await call(
      "Configs/GetConfigs",
      { name: configsName(topics[0].topic) },
      signal,
    );
    return configs.map((config) => ({ ...config, value: config.default_value, source: "default" }));
  } catch (thrown) {
    if (ApiError.from(thrown).isTransient) throw thrown;
    return [];
  }
}

async function loadSettings(signal: AbortSignal): Promise<Settings> {
  const [cluster, defaults] = await Promise.all([
    call("Configs/GetConfigs", { name: configsName() }, signal),
    topicDefaults(signal),
  ]);
  const byKey = new Map([...defaults, ...cluster.configs].map((config) => [config.key, config]));
  const configs = [...byKey.values()].sort((a, b) => a.key.localeCompare(b.key));
  return { configs, hasTopicDefaults: defaults.length > 0 };
}

export function ClusterSettings(): JSX.Element {
  const query = useLoad("cluster-settings", loadSettings);
  return (
    <Page
      title="Cluster settings"
      description="These apply wherever a topic, group or node has no value of its own."
    >
      {query.data?.hasTopicDefaults === false && (
        <Notice tone="neutral">
          Topic settings such as retention.ms are listed once there is a topic whose settings you
          may read. Until then, set them with <code>weir config set</code>.
        </Notice>
      )}
      <SettingsCard query={query} />
    </Page>
  );
}
