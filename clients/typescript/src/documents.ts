import type * as api from "./api.js";
import { Connection, type LoopOptions, type RequestOptions } from "./connection.js";
import { checkOptions, LOOP, requestOptions } from "./options.js";
import { segment, withQuery } from "./paths.js";

export interface PageOptions extends RequestOptions {
  prefix?: string;
  limit?: number;
  /** The `nextCursor` of the previous page. */
  cursor?: string | null;
}

const collectionPath = (name: string) => `collections/${segment(name)}`;
const documentPath = (collection: string, key: string) => `${collectionPath(collection)}/docs/${segment(key)}`;
const PAGE = ["prefix", "limit", "cursor"] as const;
const pageQuery = ({ prefix, limit, cursor }: PageOptions) => ({ prefix, limit, cursor });

/** Collections, documents, their changes and their conflicts. */
export class Documents extends Connection {
  /**
   * Also succeeds if the collection exists with the same strategy. Without a strategy, the latest version wins, and the
   * others are kept until the conflict is resolved.
   */
  async createCollection(name: string, options: RequestOptions & Pick<api.CreateCollectionRequest, "conflictStrategy"> = {}): Promise<api.CollectionView> {
    const request = requestOptions(options, "conflictStrategy");
    return this.request("POST", "collections", { name, conflictStrategy: options.conflictStrategy } satisfies api.CreateCollectionRequest, request);
  }

  /** Undefined if there is no such collection. */
  async getCollection(name: string, options?: RequestOptions): Promise<api.CollectionView | undefined> {
    return this.find(collectionPath(name), "collection_not_found", options);
  }

  async listCollections(options: PageOptions = {}): Promise<api.PageOfCollectionView> {
    const request = requestOptions(options, ...PAGE);
    return this.request("GET", withQuery("collections", pageQuery(options)), undefined, request);
  }

  /** Deletes a collection with all its documents. */
  async dropCollection(name: string, options?: RequestOptions): Promise<api.DropCollectionResponse> {
    return this.request("DELETE", collectionPath(name), undefined, options);
  }

  /** Undefined if the collection has no such document. */
  async getDocument(collection: string, key: string, options?: RequestOptions): Promise<api.DocumentView | undefined> {
    return this.find(documentPath(collection, key), "document_not_found", options);
  }

  /** Throws `rev_conflict` unless the document has the revision `rev`, or, with `ifAbsent`, does not exist. */
  async putDocument(
    collection: string, key: string, value: unknown, options: RequestOptions & { rev?: string | null; ifAbsent?: boolean } = {},
  ): Promise<api.PutDocumentResponse> {
    const request = requestOptions(options, "rev", "ifAbsent");
    const headers = { ...(options.ifAbsent && { "If-None-Match": "*" }), ...options.headers };
    return this.request("PUT", documentPath(collection, key), { value, rev: options.rev } satisfies api.PutDocumentRequest, { ...request, headers });
  }

  /** Throws `rev_conflict` unless the document has the revision `rev`. */
  async deleteDocument(collection: string, key: string, options: RequestOptions & { rev?: string | null } = {}): Promise<api.DeleteDocumentResponse> {
    const request = requestOptions(options, "rev");
    return this.request("DELETE", withQuery(documentPath(collection, key), { rev: options.rev }), undefined, request);
  }

  /** One page. Values over 4 KiB are omitted and marked `truncated`. */
  async listDocuments(collection: string, options: PageOptions = {}): Promise<api.PageOfDocumentView> {
    const request = requestOptions(options, ...PAGE);
    return this.request("GET", withQuery(`${collectionPath(collection)}/docs`, pageQuery(options)), undefined, request);
  }

  /**
   * One page of the changes after the `position` of an earlier page. Without `since`, the pages list the whole collection.
   * Throws `position_expired` if those changes are no longer complete. Start again without `since`, and replace the local copy.
   */
  async getChanges(collection: string, options: RequestOptions & { since?: string | null; limit?: number } = {}): Promise<api.DocumentChanges> {
    const request = requestOptions(options, "since", "limit");
    return this.request("GET", withQuery(`${collectionPath(collection)}/changes`, { since: options.since, limit: options.limit }), undefined, request);
  }

  /** The pages of `getChanges`, and then a page for each new change. It continues through outages, and can throw `position_expired` at any time. */
  async *watchChanges(collection: string, options: LoopOptions & { since?: string | null } = {}): AsyncGenerator<api.DocumentChanges> {
    checkOptions(options, ["since", ...LOOP]);
    let { since } = options;
    const resume = (): Record<string, string> => (since ? { "Last-Event-ID": since } : {});
    for await (const page of this.events<api.DocumentChanges>(`${collectionPath(collection)}/changes:watch`, resume, options)) {
      since = page.position;
      yield page;
    }
  }

  /** Undefined if there is no such conflict. */
  async getConflict(id: string, options?: RequestOptions): Promise<api.ConflictView | undefined> {
    return this.find(`conflicts/${segment(id)}`, "conflict_not_found", options);
  }

  /** One page, newest first. Values over 4 KiB are omitted and marked `truncated`. */
  async listConflicts(options: PageOptions & { collection?: string; status?: api.ConflictView["status"] } = {}): Promise<api.PageOfConflictView> {
    const request = requestOptions(options, "collection", "status", ...PAGE);
    return this.request("GET", withQuery("conflicts", { ...pageQuery(options), collection: options.collection, status: options.status }), undefined, request);
  }

  /** `resolution` has one of `value`, `region` and `strategy`. With the conflict's `rev`, it throws `rev_conflict` after a later write. */
  async resolveConflict(id: string, resolution: api.ResolveConflictRequest, options?: RequestOptions): Promise<api.ResolveConflictResponse> {
    return this.request("POST", `conflicts/${segment(id)}/resolve`, resolution, options);
  }
}
