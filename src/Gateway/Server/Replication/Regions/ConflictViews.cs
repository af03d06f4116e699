using System.Diagnostics;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;
using Quorate.Node.Replication;
using Quorate.Server.Replication.Documents;

namespace Quorate.Server.Replication.Regions;

/// <summary>The ledger of conflicts in the words of the contract.</summary>
internal static class ConflictViews
{
    /// <param name="preview">Leaves large values out.</param>
    public static ConflictView Of(ClusterState state, Conflict conflict, bool preview = false)
    {
        var collection = state.Documents.Get(conflict.Collection);
        var winner = WinnerOf(conflict);
        var canUndo = collection is not null && CanUndo(conflict, collection.Versions(conflict.Key));
        var view = new ConflictView(
            Id: conflict.Id,
            Collection: conflict.Collection,
            Key: conflict.Key,
            Regions: conflict.Writers,
            Versions: [.. Versions(conflict.Versions.Versions, conflict, collection, winner, preview)],
            Strategy: ConflictStrategyNames.Of(conflict.Strategy),
            Winner: NameOf(winner?.Region ?? (conflict.Live is null ? conflict.Last?.Settlement.Chosen : null), conflict),
            Status: Of(conflict.Status),
            DetectedAt: DetectedAt(state, conflict),
            Settlements: [.. conflict.Settlements.Select(record => Of(record, conflict, preview))],
            Current: collection?.Get(conflict.Key) is { Value.IsEmpty: false } current
                ? DocumentViews.Of(state.Documents, collection, current, preview)
                : null,
            CanUndo: canUndo)
        {
            Rev = RevOf(state, conflict),
            WrittenSince = collection is not null
                && DocumentTable.WasWrittenSince(conflict, collection.Versions(conflict.Key)),
        };
        if (preview || collection is null)
        {
            return view;
        }

        return view with
        {
            UndoWrites = canUndo ? Of(state.Documents.PreviewUndo(collection, conflict, state.Formats.Version)) : null,
            ForkWrites = Of(state.Documents.PreviewFork(collection, conflict)),
        };
    }

    /// <summary>
    /// When the conflicting versions met in this region, which follows their writes by as long as the regions were
    /// partitioned. A resolution replaces that time in the state, so only the time of the last write remains.
    /// </summary>
    public static DateTimeOffset DetectedAt(ClusterState state, Conflict conflict)
    {
        var changedAt = state.Documents.Changes.ChangedAt(conflict);
        if (conflict.Settlements.Count == 0 && changedAt is { } at && at > conflict.At)
        {
            return Times.Of(at);
        }

        return Times.Of(conflict.At);
    }

    /// <summary>The conflicts with the time of their detection.</summary>
    public static List<(Conflict Conflict, DateTimeOffset At)> Detected(ClusterState state, bool areOpen)
    {
        var conflicts = state.Regions.Conflicts;
        if (areOpen && conflicts.Open == 0)
        {
            return [];
        }

        var wanted = conflicts.All().Where(conflict => (conflict.Status is ConflictStatus.Open) == areOpen);
        return [.. wanted.Select(conflict => (conflict, DetectedAt(state, conflict)))];
    }

    /// <summary>Null if the collection is dropped.</summary>
    public static string? RevOf(ClusterState state, Conflict conflict)
    {
        if (state.Documents.Get(conflict.Collection) is not { } collection)
        {
            return null;
        }

        return DocumentTable.RevOf(collection, conflict.Key);
    }

    public static string Of(ConflictStatus status) => status switch
    {
        ConflictStatus.Open => ConflictStatuses.Open,
        ConflictStatus.Automatic => ConflictStatuses.Automatic,
        ConflictStatus.Overwritten => ConflictStatuses.Overwritten,
        ConflictStatus.Resolved => ConflictStatuses.Resolved,
        ConflictStatus.Undone => ConflictStatuses.Undone,
        _ => throw new UnreachableException(status.ToString()),
    };

    public static string? NameOf(string? writer, Conflict conflict) => writer is null ? null : conflict.NameOf(writer);

    private static List<ConflictWrite> Of(OrderedDictionary<string, ReadOnlyMemory<byte>?> writes) =>
    [
        .. writes.Select(write => write.Value is { IsEmpty: false } value
            ? new ConflictWrite(write.Key, JsonElement.Parse(value.Span), Deleted: false)
            : new ConflictWrite(write.Key, null, Deleted: true)),
    ];

    /// <summary>The version that is shown or was chosen; null when several live on, or the value is another.</summary>
    private static DocumentVersion? WinnerOf(Conflict conflict)
    {
        if (conflict.Live is not { } live)
        {
            return conflict.Last is { Settlement.Chosen: { } chosen } last
                ? conflict.Versions.Versions.LastOrDefault(version => version.Region == chosen && version.HasSameValue(last.Result))
                : null;
        }

        var living = live.Versions.Where(version => !version.IsDeletion).ToList();
        return conflict.Strategy != ConflictStrategy.Fork ? live.Latest : living.Count == 1 ? living[0] : null;
    }

    private static bool CanUndo(Conflict conflict, VersionSet versions) =>
        DocumentTable.CanUndo(conflict)
        && !DocumentTable.HasLostItsBlobs(conflict)
        && (conflict.Last is not { } last || versions.IsOnly(last.Result))
        && (!versions.IsConflict || Conflict.IdOf(conflict.Collection, conflict.Key, versions) == conflict.Id);

    private static IEnumerable<ConflictVersionView> Versions(
        IEnumerable<DocumentVersion> versions, Conflict conflict, DocumentCollection? collection,
        DocumentVersion? winner, bool preview)
    {
        foreach (var version in versions)
        {
            var copy = version.HasNoContent ? null : Forks.NameOf(conflict.Key, version);
            var isShown = copy is not null && collection?.Get(copy)?.Rev == version.Rev;
            var (value, truncated) = Value(version, preview);
            yield return new ConflictVersionView(
                Region: conflict.NameOf(version.Region),
                Value: value,
                Clock: DocumentViews.Of(version.Clock),
                Hlc: Times.Text(version.At),
                Rev: version.Rev,
                At: Times.Of(version.At),
                Deleted: version.HasNoContent,
                IsWinner: version == winner,
                Key: isShown ? copy : null,
                Size: version.Value?.Length ?? 0,
                Truncated: truncated,
                Copy: copy);
        }
    }

    private static SettlementView Of(SettlementRecord record, Conflict conflict, bool preview) => new(
        Kind: record.Settlement.Kind switch
        {
            SettlementKind.Overwritten => SettlementKinds.Overwritten,
            SettlementKind.Resolved => SettlementKinds.Resolved,
            SettlementKind.Undone => SettlementKinds.Undone,
            _ => throw new UnreachableException(record.Settlement.Kind.ToString()),
        },
        Region: conflict.NameOf(record.Result.Region),
        At: Times.Of(record.Result.At),
        Chosen: NameOf(record.Settlement.Chosen, conflict),
        Reason: record.Settlement.Reason,
        Rev: record.Result.Rev,
        Value: Value(record.Result, preview).Value,
        Clock: DocumentViews.Of(record.Result.Clock))
    {
        EarlierVersions = [.. Versions(Unlisted(record, conflict), conflict, collection: null, winner: null, preview)],
    };

    private static IEnumerable<DocumentVersion> Unlisted(SettlementRecord record, Conflict conflict) =>
        record.Settlement.Versions.ExceptBy(conflict.Versions.Versions.Select(listed => listed.Clock), version => version.Clock);

    /// <summary>The value, null for a deletion or when it is left out.</summary>
    public static (JsonElement? Value, bool Truncated) Value(DocumentVersion version, bool preview) =>
        version.Value is not { IsEmpty: false } value
        ? (null, false)
        : preview && value.Length > PageQuery.PreviewBytes ? (null, true) : (JsonElement.Parse(value.Span), false);
}
