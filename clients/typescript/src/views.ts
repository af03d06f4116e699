import type * as api from "./api.js";

interface Payloads {
  members: api.RowsPayloadOfSystemMember;
  leaders: api.RowsPayloadOfSystemLeader;
  locks: api.RowsPayloadOfSystemLock;
  queues: api.RowsPayloadOfSystemQueue;
  lag: api.RowsPayloadOfSystemLag;
  conflicts: api.RowsPayloadOfSystemConflict;
}

export type ViewName = keyof Payloads;
export type ViewPayload<Name extends ViewName> = Payloads[Name];
export type ViewRow<Name extends ViewName> = Payloads[Name]["items"][number];

/** The query parameters of the view's REST route. */
export interface ViewFilter {
  /** An attached system, or `"quorate"` for the cluster. Default: all. */
  system?: string;
  /** A region, or `"all"`. Default: the gateway's own. */
  region?: string;
  /** The name of a saved view. */
  view?: string;
  id?: string;
  search?: string;
  /** A field, with a leading hyphen for descending order. `"-state"` lists the worst rows first. */
  sort?: string;
  /** From 1 to 1,000. Default 1,000. */
  limit?: number;
  /** For queues. */
  hasJobs?: boolean;
  /** For queues and lag. */
  dormant?: boolean;
  /** For leaders. */
  collapseTopics?: boolean;
}

/** The complete state of a view after a change. */
export interface LiveView<Name extends ViewName> extends Pick<Payloads[ViewName], "total" | "isTruncated" | "missing"> {
  /** The rows that the REST route returns for the same filter, in the same order. */
  rows: ViewRow<Name>[];
}

export const VIEWS: readonly ViewName[] = ["members", "leaders", "locks", "queues", "lag", "conflicts"];
export const VIEW_FILTER = ["system", "region", "view", "id", "search", "sort", "limit", "hasJobs", "dormant", "collapseTopics"] as const;

const identityOf = ({ id, region }: { id: string | null; region?: string | null }) => JSON.stringify([id, region ?? null]);

/** Returns the rows after a snapshot or delta. It does not change `before`. */
export function applyMessage<Name extends ViewName>(before: ViewRow<Name>[], message: api.LiveMessage): LiveView<Name> {
  const { items, positions, removed, total, isTruncated, missing } = message.payload as Payloads[Name];
  if (message.kind === "snapshot") return { rows: [...items], total, isTruncated, missing };

  const dropped = new Set([...items, ...removed].map(identityOf));
  const rows = before.filter(row => !dropped.has(identityOf(row)));
  items.forEach((row, index) => rows.splice(positions[index], 0, row));
  return { rows, total, isTruncated, missing };
}
