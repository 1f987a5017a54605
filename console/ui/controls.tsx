// SPDX-License-Identifier: Apache-2.0
// Buttons and the inputs of forms.
import { useEffect, useState } from "react";
import type { ButtonHTMLAttributes, InputHTMLAttributes, ReactNode } from "react";

import { Icon } from "./Icon";
import type { IconName } from "./Icon";
import { setParameters, useParameter } from "./location";

export interface ButtonProps extends ButtonHTMLAttributes<HTMLButtonElement> {
  kind?: "plain" | "primary" | "danger" | "quiet";
  icon?: IconName;
}

export function Button({ kind = "plain", icon, children, ...rest }: ButtonProps): JSX.Element {
  return (
    <button type="button" className={`button ${kind}`} {...rest}>
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

interface FieldProps {
  label: string;
  hint?: ReactNode;
  // What is wrong with the value. It takes the place of the hint.
  error?: string | false;
}

export function Field(props: FieldProps & { children: ReactNode }): JSX.Element {
  return (
    <label className="field">
      <span>{props.label}</span>
      {props.children}
      {props.error && <small className="invalid">{props.error}</small>}
      {props.hint && !props.error && <small className="muted">{props.hint}</small>}
    </label>
  );
}

interface Controlled<T> {
  value: T;
  onChange: (value: T) => void;
}

type TextFieldProps = FieldProps &
  Controlled<string> &
  Omit<InputHTMLAttributes<HTMLInputElement>, "value" | "onChange">;

export function TextField({ label, hint, error, onChange, ...rest }: TextFieldProps): JSX.Element {
  return (
    <Field label={label} hint={hint} error={error}>
      <input
        aria-invalid={Boolean(error)}
        autoComplete="off"
        spellCheck={false}
        onChange={(event) => onChange(event.target.value)}
        {...rest}
      />
    </Field>
  );
}

// `options` maps each value to its label.
export function SelectField<T extends string>(
  props: FieldProps & Controlled<T> & { options: Record<T, string> },
): JSX.Element {
  return (
    <Field label={props.label} hint={props.hint}>
      <select value={props.value} onChange={(event) => props.onChange(event.target.value as T)}>
        {Object.entries<string>(props.options).map(([value, label]) => (
          <option key={value} value={value}>
            {label}
          </option>
        ))}
      </select>
    </Field>
  );
}

export function Checkbox(props: Controlled<boolean> & { label: string }): JSX.Element {
  return (
    <label className="checkbox">
      <input
        type="checkbox"
        checked={props.value}
        onChange={(event) => props.onChange(event.target.checked)}
      />
      {props.label}
    </label>
  );
}

// Edits a parameter of the URL, shortly after the last key, and goes back to the first page.
export function Search({ label, name = "q" }: { label: string; name?: string }): JSX.Element {
  const applied = useParameter(name);
  const [typed, setTyped] = useState<string>();
  useEffect(() => {
    if (typed === undefined) return undefined;
    if (typed === applied) return setTyped(undefined);
    const timer = setTimeout(() => setParameters({ [name]: typed, page: "" }), 200);
    return () => clearTimeout(timer);
  }, [name, typed, applied]);
  return (
    <span className="search">
      <Icon name="search" />
      <input
        type="search"
        aria-label={label}
        placeholder={label}
        value={typed ?? applied}
        onChange={(event) => setTyped(event.target.value)}
      />
    </span>
  );
}
