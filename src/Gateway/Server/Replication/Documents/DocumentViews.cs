using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;
using Quorate.Node.Replication;

namespace Quorate.Server.Replication.Documents;

/// <summary>Collections and documents in the words of the contract.</summary>
internal static class DocumentViews
{
    /// <param name="follower">The read replica whose copy is read; null for the cluster itself.</param>
    public static CollectionView Of(ClusterState state, DocumentCollection collection, string? follower) => new(
        collection.Name, ConflictStrategyNames.Of(collection.Strategy), collection.Count, collection.Bytes,
        Times.Of(collection.CreatedAt))
    {
        DiscardsLosers = follower is null && state.Formats.Rules.KeepsLosers
            ? state.Documents.DiscardsLosers(collection)
            : null,
        Revision = DefinitionRevision.Of(collection),
        ContentRevision = ContentRevision.Of(collection),
    };

    /// <summary>A document of a list, without a large value.</summary>
    public static DocumentView Of(ClusterState state, string collection, ListedDocument item) =>
        item.Document is not { } document ? item.View ?? SystemDocuments.Of(item.Entry!)
        : state.Documents.Get(collection) is { } found ? Of(state.Documents, found, document, preview: true)
        : Of(collection, document, preview: true);

    /// <summary>A document with the conflict that it is in.</summary>
    /// <param name="preview">Leaves large values out.</param>
    public static DocumentView Of(DocumentTable documents, DocumentCollection collection, Document document, bool preview = false) =>
        Of(collection.Name, document, preview) with { Conflict = documents.ReportedConflictOf(collection, collection.ForkOf(document.Key) ?? document.Key) };

    /// <param name="preview">Leaves large values out.</param>
    public static DocumentView Of(string collection, Document document, bool preview = false)
    {
        var truncated = preview && document.Value.Length > PageQuery.PreviewBytes;
        return new DocumentView(
            collection,
            document.Key,
            truncated ? null : JsonElement.Parse(document.Value.Span),
            document.Rev,
            document.Generation,
            document.Sequence,
            Times.Of(document.CreatedAt),
            Times.Of(document.ModifiedAt),
            Times.Text(document.ModifiedAt),
            Of(document.Clock),
            document.Value.Length,
            truncated,
            WriterId.RegionOf(document.Region));
    }

    public static IReadOnlyDictionary<string, long> Of(VectorClock clock) =>
        clock.Counters.ToDictionary(pair => pair.Key, pair => pair.Value, StringComparer.Ordinal);
}
