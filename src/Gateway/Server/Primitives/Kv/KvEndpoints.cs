using Quorate.Core.StateMachine.Kv;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Kv;

internal static class KvEndpoints
{
    public static void Map(IEndpointRouteBuilder routes)
    {
        var keys = routes.MapGroup(Routes.Kv)
            .WithTag("Key-value", "Linearizable keys with JSON values, TTLs, compare-and-swap and revision history.")
            .Needs(AccessAreas.Keys);
        keys.MapQuery("", ListKeys);
        routes.MapQuery(Routes.KvFolders, ListKeyFolders).WithTags("Key-value").Needs(AccessAreas.Keys);
        routes.MapOperation(
                HttpMethods.Post, Routes.KvPreflight, KeyPreflight.PreflightKeys, ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded)
            .WithTags("Key-value").WithMetadata(new ChangesNothing()).NeedsAccount().AcceptsBack(typeof(KeyView));
        keys.MapQuery("/{key}", GetKey, KvProblems.KeyNotFound).AnswersWithETag();
        keys.MapCommand(HttpMethods.Put, "/{key}", PutKey, ApiProblems.RevisionMismatch, ApiProblems.InsufficientFunds)
            .AnswersWithETag()
            .WithMetadata(new RevisionMember("revision", Other: "version"));
        keys.MapCommand(HttpMethods.Delete, "/{key}", DeleteKey, KvProblems.KeyNotFound, ApiProblems.RevisionMismatch);
        keys.MapQuery("/{key}/history", ListKeyRevisions, KvProblems.KeyNotFound);
        keys.MapQuery("/{key}/history/{revision}", GetKeyRevision, KvProblems.KeyNotFound);
    }

    /// <summary>Lists keys in key order. Values larger than 4 KiB are omitted.</summary>
    private static Query<Page<KeyView>> ListKeys(TableQuery<KvHandle, KeysTable> query) =>
        query.Answer((state, prefix, after) => state.Kv.Handles(prefix, after), (key, calendar) => KvViews.Of(key.ToItem(), preview: true, calendar));

    /// <summary>Lists the folders directly below a key prefix. A folder is a shared key prefix that ends at the next slash.</summary>
    private static Query<Page<KeyFolderView>> ListKeyFolders(PageQuery page, PrefixQuery prefix) => Query.ByName(
        page,
        (state, after) => state.Kv.Folders(prefix.Asked, after).Where(folder => prefix.Parts.Any(part => folder.StartsWith(part, StringComparison.Ordinal) || part.StartsWith(folder, StringComparison.Ordinal))),
        (folder, _) => new KeyFolderView(folder),
        folder => folder);

    /// <summary>Returns a key's value and revision. The revision is also sent as the ETag.</summary>
    private static QueryAs<KeyResult> GetKey(SegmentName key) =>
        Query.As(
            state => state.Kv.Get(key.Value) is { } item ? Tuple.Create(item, state.Lease) : null,
            (found, calendar) => new KeyResult(found.Item1, calendar, now: found.Item2),
            new CommandResult.KvNotFound());

    /// <summary>
    /// Writes a key, optionally only if it has an expected revision (compare-and-swap). A key bound to a session is deleted when the session ends.
    /// </summary>
    private static Execute<PutKeyResponse> PutKey(
        SegmentName key, PutKeyBody body, Precondition precondition, ClusterClient cluster, HttpContext context) =>
        Execute.Command(
            PutKeyBody.ToCommand(
                key.Value, body.Expiry.Resolve(cluster, context.Response), precondition.Expected, body.Value, body.Session),
            (CommandResult.KvWritten written) => new PutKeyResponse(key.Value, written.Revision, written.Created),
            written => KeyResult.ETag(written.Revision));

    /// <summary>Deletes a key, optionally only if it has an expected revision.</summary>
    private static Execute<DeleteKeyResponse> DeleteKey(SegmentName key, Precondition precondition) => Execute.Command(
        new KvDelete(key.Value, precondition.Expected), (CommandResult.KvDeleted deleted) => new DeleteKeyResponse(key.Value, deleted.Revision));

    /// <summary>
    /// Lists a key's current and previous revisions, newest first. Also works for deleted and expired keys. Values larger than 64 KiB are omitted.
    /// </summary>
    private static Query<Page<KeyRevisionView>> ListKeyRevisions(SegmentName key, PageQuery page)
    {
        var before = page.AfterNumber ?? long.MaxValue;
        return Query.Page(
            page,
            state => state.Kv.History(key.Value) is { Count: > 0 } all ? all.Where(revision => revision.Revision < before) : null,
            (revision, _) => KvViews.Of(revision, preview: true),
            revision => Cursor.Of(revision.Revision),
            missing: new CommandResult.KvNotFound());
    }

    /// <summary>Returns one revision of a key, with its complete value.</summary>
    private static Query<KeyRevisionView> GetKeyRevision(SegmentName key, NumberSegment revision) => Query.Of(
        state => state.Kv.History(key.Value).FirstOrDefault(each => each.Revision == revision.Value),
        (found, _) => KvViews.Of(found, preview: false),
        new CommandResult.KvNotFound());
}
