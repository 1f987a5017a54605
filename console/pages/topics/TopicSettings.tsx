// SPDX-License-Identifier: Apache-2.0
import type { Config } from "weir-api";

import { useQuery } from "../../api/query";
import type { Query } from "../../api/query";
import { ActionButton } from "../../ui/actions";
import { Checkbox, Search } from "../../ui/controls";
import { Badge, Card } from "../../ui/layout";
import { setParameters, useParameter } from "../../ui/location";
import { Empty, Loaded } from "../../ui/states";
import { Table } from "../../ui/Table";
import type { Column } from "../../ui/Table";
import { EditSettingDialog, ResetSettingDialog, SettingValue } from "./SettingDialog";
import { configsName } from "./settings";

const COMMON = ["cleanup.policy", "retention.ms", "retention.bytes", "min.insync.replicas"];

// The API lists these for a topic, but only the cluster or a node can have them.
const NOT_OF_TOPICS = /\.throttled\.rate$|^weir\.failed\.directory\./;

function isOverridden(config: Config, topic?: string): boolean {
  return config.source === (topic === undefined ? "cluster" : "topic");
}

// The order does not depend on the values, so a row stays in place when it is edited.
function rank({ key }: Config): number {
  return COMMON.includes(key) ? COMMON.indexOf(key) : COMMON.length;
}

function columns(topic?: string): Column<Config>[] {
  return [
    {
      title: "Setting",
      cell: (config) => (
        <div className="described">
          <div className="row">
            <strong className="nowrap">{config.key}</strong>
            {isOverridden(config, topic) && <Badge tone="accent">Overridden</Badge>}
          </div>
          <small className="muted">{config.description}</small>
        </div>
      ),
    },
    { title: "Value", cell: ({ key, value }) => <SettingValue name={key} value={value} /> },
    {
      title: "Default",
      cell: ({ key, default_value }) => (
        <span className="muted">
          <SettingValue name={key} value={default_value} />
        </span>
      ),
    },
    {
      title: "Actions",
      isNumeric: true,
      cell: (config) => (
        <div className="row">
          {isOverridden(config, topic) && (
            <ActionButton label="Reset" kind="quiet">
              {(close) => <ResetSettingDialog topic={topic} config={config} onClose={close} />}
            </ActionButton>
          )}
          <ActionButton label="Edit" kind="quiet">
            {(close) => <EditSettingDialog topic={topic} config={config} onClose={close} />}
          </ActionButton>
        </div>
      ),
    },
  ];
}

interface SettingsCardProps {
  // Without a topic, the settings are the cluster's.
  topic?: string;
  query: Query<{ configs: Config[] }>;
}

export function SettingsCard({ topic, query }: SettingsCardProps): JSX.Element {
  const search = useParameter("q").trim().toLowerCase();
  const onlyOverridden = useParameter("overridden") !== "";
  const isShown = (config: Config): boolean =>
    (topic === undefined || !NOT_OF_TOPICS.test(config.key)) &&
    `${config.key} ${config.description}`.toLowerCase().includes(search) &&
    (isOverridden(config, topic) || (!onlyOverridden && (!config.is_ignored || search !== "")));
  return (
    <Card
      flush
      filters={
        <>
          <Search label="Search settings" />
          <Checkbox
            label="Only overridden"
            value={onlyOverridden}
            onChange={(only) => setParameters({ overridden: only ? "1" : "" })}
          />
        </>
      }
    >
      <Loaded query={query}>
        {({ configs }) => (
          <Table
            label="Settings"
            columns={columns(topic)}
            rows={configs.filter(isShown).sort((a, b) => rank(a) - rank(b))}
            rowKey={({ key }) => key}
            empty={<Empty icon="search" title="No setting matches" />}
          />
        )}
      </Loaded>
    </Card>
  );
}

export function TopicSettings({ topic }: { topic: string }): JSX.Element {
  const query = useQuery("Configs/GetConfigs", { name: configsName(topic) });
  return <SettingsCard topic={topic} query={query} />;
}
