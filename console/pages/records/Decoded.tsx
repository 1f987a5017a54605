// SPDX-License-Identifier: Apache-2.0
// Keys and values that name a schema of the registry.
import type { DecodedField, Record as ApiRecord } from "weir-api";

import { useQuery } from "../../api/query";
import { Badge } from "../../ui/layout";
import { Notice } from "../../ui/states";
import { SubjectLink } from "../schemas/schemaParts";
import { contextOf, formatName } from "../schemas/schemaWords";
import { partOf } from "./payload";
import type { Part } from "./payload";
import { InlinePayload } from "./PayloadView";

// As in "Avro, id 7".
function labelOf({ type, schema_id }: DecodedField): string {
  return `${type ? formatName(type) : "Schema"}, id ${schema_id}`;
}

// A key or a value in a row of a list.
export function InlinePart({ record, part }: { record: ApiRecord; part: Part }): JSX.Element {
  const { raw, decoded, json } = partOf(record, part);
  if (!decoded) return <InlinePayload payload={raw} />;
  return (
    <span className="payload-decoded">
      {json ? (
        <Badge tone="accent">{labelOf(decoded)}</Badge>
      ) : (
        <Badge tone="warning">Not decoded</Badge>
      )}
      <InlinePayload payload={json ?? raw} />
    </span>
  );
}

interface SchemaLineProps {
  decoded: DecodedField;
  // The topic's subject for this part, which also selects the id's context.
  subject: string;
}

// Names the schema, and links to a version that has it.
export function SchemaLine({ decoded, subject }: SchemaLineProps): JSX.Element {
  const { data } = useQuery(
    "Schemas/ListSchemaVersions",
    {
      schema: { id: decoded.schema_id, subject },
      deleted: "DELETED_SCHEMAS_INCLUDED",
      latest_only: true,
      page_size: 1000,
    },
    0,
  );
  const versions = data?.versions ?? [];
  const own = versions.find((each) => each.subject === contextOf(each.subject) + subject);
  const shown = own ?? versions[0];
  const notice = decoded.error && <Notice tone="warning">Not decoded: {decoded.error}</Notice>;
  // The record may mean another schema than that of its id.
  if (decoded.is_ambiguous) return <>{notice}</>;
  return (
    <>
      <p>
        <Badge tone="accent">{labelOf(decoded)}</Badge>{" "}
        {shown && (
          <SubjectLink subject={shown.subject} version={shown.version}>
            {shown.subject}, version {shown.version}
          </SubjectLink>
        )}
      </p>
      {notice}
    </>
  );
}
