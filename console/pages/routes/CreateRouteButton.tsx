// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { RouteRule } from "weir-api";

import { operands, weir } from "../../text/shell";
import { ActionButton, ActionDialog } from "../../ui/actions";
import { Button, Checkbox, TextField } from "../../ui/controls";
import { href, navigate, useParameter } from "../../ui/location";
import { PatternField } from "./routeParts";

interface RuleFieldsProps {
  rules: RouteRule[];
  onChange: (rules: RouteRule[]) => void;
}

function RuleFields({ rules, onChange }: RuleFieldsProps): JSX.Element {
  const edit = (index: number, change: Partial<RouteRule>): void =>
    onChange(rules.map((rule, each) => (each === index ? { ...rule, ...change } : rule)));
  return (
    <>
      {rules.map((rule, index) => (
        <div key={index} className="route-rule">
          <PatternField
            label={`Pattern ${index + 1}`}
            value={rule.pattern}
            onChange={(pattern) => edit(index, { pattern })}
          />
          <TextField
            label={`Target ${index + 1}`}
            value={rule.target}
            onChange={(target) => edit(index, { target: target.trim() })}
          />
          <Button
            kind="quiet"
            icon="close"
            aria-label={`Remove rule ${index + 1}`}
            disabled={rules.length === 1}
            onClick={() => onChange(rules.filter((_, each) => each !== index))}
          />
        </div>
      ))}
      <div className="row">
        <Button icon="plus" onClick={() => onChange([...rules, { pattern: "", target: "" }])}>
          Add rule
        </Button>
      </div>
    </>
  );
}

// It starts from the pattern that was just tested, if there is one.
function CreateRouteDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [name, setName] = useState("");
  const [source, setSource] = useState(useParameter("topic"));
  const [rules, setRules] = useState([{ pattern: useParameter("pattern"), target: "" }]);
  const [invalidTarget, setInvalidTarget] = useState("");
  const [isFromBeginning, setFromBeginning] = useState(false);
  const request = {
    name: `routes/${name}`,
    source,
    rules,
    invalid_target: invalidTarget,
    from_beginning: isFromBeginning,
  };
  const command = weir(
    "route",
    "create",
    `--source=${source || "TOPIC"}`,
    rules.map(({ pattern, target }) => `--rule=${target || "TOPIC"}=${pattern || "PATTERN"}`),
    invalidTarget !== "" && `--invalid-target=${invalidTarget}`,
    isFromBeginning && "--from-beginning",
    operands(name || "NAME"),
  );
  return (
    <ActionDialog
      isWide
      title="Create route"
      submitLabel="Create route"
      command={command}
      isReady={Boolean(name && source && rules.every((rule) => rule.pattern && rule.target))}
      preview={async (dryRun) => {
        await dryRun("Routes/CreateRoute", request);
        const which = isFromBeginning ? "all records" : "new records";
        return `The route will read ${which} of ${source}, with your rights.`;
      }}
      submit={async (send) => {
        await send("Routes/CreateRoute", request);
        navigate(href(["routes", name]));
        return `Created the route ${name}`;
      }}
      onClose={onClose}
    >
      <div className="fields">
        <TextField label="Name" value={name} onChange={(value) => setName(value.trim())} />
        <TextField
          label="Source topic"
          value={source}
          onChange={(value) => setSource(value.trim())}
        />
      </div>
      <RuleFields rules={rules} onChange={setRules} />
      <TextField
        label="Target for invalid records"
        hint="Optional. Without one, a record that names a schema and cannot be decoded holds the route, and other values that are not JSON are only counted."
        value={invalidTarget}
        onChange={(value) => setInvalidTarget(value.trim())}
      />
      <Checkbox
        label="Also route the records that the source already has"
        value={isFromBeginning}
        onChange={setFromBeginning}
      />
    </ActionDialog>
  );
}

export function CreateRouteButton(): JSX.Element {
  return (
    <ActionButton label="Create route" kind="primary" icon="plus">
      {(close) => <CreateRouteDialog onClose={close} />}
    </ActionButton>
  );
}
