// SPDX-License-Identifier: Apache-2.0
import { useState } from "react";
import type { User } from "weir-api";

import { useSession } from "../../api/session";
import { idOf } from "../../text/format";
import { operands, weir } from "../../text/shell";
import { ActionDialog } from "../../ui/actions";
import { Button, Checkbox, TextField } from "../../ui/controls";
import { Notice } from "../../ui/states";
import { bareName } from "./aclWords";
import { useUnusualNames } from "./unusualNames";

interface UserDialogProps {
  user: User;
  onClose: () => void;
}

function generatePassword(): string {
  const random = String.fromCharCode(...crypto.getRandomValues(new Uint8Array(32)));
  return btoa(random).replace(/[+/=]/g, "").slice(0, 28);
}

function NewPassword(props: { value: string; onChange: (value: string) => void }): JSX.Element {
  const [isShown, setShown] = useState(false);
  return (
    <div className="new-password">
      <TextField
        label="New password"
        type={isShown ? "text" : "password"}
        autoComplete="new-password"
        hint="Weir stores only derived keys, so it cannot show the password again."
        {...props}
      />
      <div className="row">
        <Button
          onClick={() => {
            props.onChange(generatePassword());
            setShown(true);
          }}
        >
          Generate
        </Button>
        <Checkbox label="Show the password" value={isShown} onChange={setShown} />
      </div>
    </div>
  );
}

function useIsSelf(user: User): boolean {
  return useSession().principal === `User:${idOf(user.name)}`;
}

export function CreateUserDialog({ onClose }: { onClose: () => void }): JSX.Element {
  const [typed, setTyped] = useState("");
  const [password, setPassword] = useState("");
  const name = bareName(typed, "User");
  const { allow_unusual_names, flag, remedy } = useUnusualNames(name);
  return (
    <ActionDialog
      title="Create user"
      submitLabel="Create user"
      onClose={onClose}
      isReady={Boolean(name && password)}
      command={weir("user", "create", flag, operands(name || "NAME"))}
      remedy={remedy}
      submit={async (send) => {
        await send("Users/CreateUser", { name: `users/${name}`, password, allow_unusual_names });
        return `Created the user ${name}`;
      }}
    >
      <TextField
        label="Name"
        hint="The user gets its rights from ACLs and roles."
        value={typed}
        onChange={setTyped}
      />
      <NewPassword value={password} onChange={setPassword} />
    </ActionDialog>
  );
}

export function SetPasswordDialog({ user, onClose }: UserDialogProps): JSX.Element {
  const [password, setPassword] = useState("");
  const [keepsPrevious, setKeepsPrevious] = useState(false);
  const name = idOf(user.name);
  const isSelf = useIsSelf(user);
  return (
    <ActionDialog
      title={`Set the password of ${name}`}
      submitLabel="Set password"
      onClose={onClose}
      isReady={password !== ""}
      command={weir("user", "set-password", keepsPrevious && "--keep-previous", operands(name))}
      submit={async (send) => {
        await send("Users/SetPassword", {
          name: user.name,
          password,
          keep_previous: keepsPrevious,
        });
        return `Set the password of ${name}`;
      }}
    >
      <NewPassword value={password} onChange={setPassword} />
      {!user.has_previous_password && (
        <Checkbox
          label="Keep the current password valid"
          value={keepsPrevious}
          onChange={setKeepsPrevious}
        />
      )}
      {keepsPrevious ? (
        <Notice tone="neutral">
          Both passwords will work. When every client has the new one, retire the old one.
        </Notice>
      ) : (
        <Notice tone="warning">
          Clients that have an old password fail at their next login.
          {isSelf && " You will have to log in again."}
        </Notice>
      )}
    </ActionDialog>
  );
}

export function RetirePasswordDialog({ user, onClose }: UserDialogProps): JSX.Element {
  const name = idOf(user.name);
  return (
    <ActionDialog
      title={`Retire the old password of ${name}`}
      submitLabel="Retire password"
      isDestructive
      onClose={onClose}
      command={weir("user", "retire-password", operands(name))}
      preview={async (dryRun) => {
        await dryRun("Users/RetirePassword", { name: user.name });
        return (
          <Notice tone="warning">
            Clients that still have the old password fail at their next login.
          </Notice>
        );
      }}
      submit={async (send) => {
        await send("Users/RetirePassword", { name: user.name });
        return `Retired the old password of ${name}`;
      }}
    />
  );
}

export function DeleteUserDialog({ user, onClose }: UserDialogProps): JSX.Element {
  const name = idOf(user.name);
  const isSelf = useIsSelf(user);
  return (
    <ActionDialog
      title={`Delete the user ${name}`}
      submitLabel="Delete user"
      isDestructive
      confirmation={name}
      onClose={onClose}
      command={weir("user", "delete", operands(name))}
      preview={async (dryRun) => {
        await dryRun("Users/DeleteUser", { name: user.name });
        return (
          <Notice tone="warning">
            {isSelf && <strong>This is you. </strong>}
            The connections and delegation tokens of this user end at once. Its ACLs, quotas and
            role memberships stay, and would apply to a new user of the same name.
          </Notice>
        );
      }}
      submit={async (send) => {
        await send("Users/DeleteUser", { name: user.name });
        return `Deleted the user ${name}`;
      }}
    />
  );
}
