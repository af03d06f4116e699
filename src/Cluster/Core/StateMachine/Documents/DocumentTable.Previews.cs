using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Core.StateMachine.Documents;

/// <summary>The documents that a decision about a conflict would write, by key. A null value is a deletion.</summary>
public sealed partial class DocumentTable
{
    /// <param name="format">The cluster's log format.</param>
    public OrderedDictionary<string, ReadOnlyMemory<byte>?> PreviewUndo(
        DocumentCollection collection, Conflict conflict, int format)
    {
        var target = Undone(LogRules.Of(format).KeepsUnseenWrites ? WithoutEarlierDocuments(conflict) : conflict);
        if (target is not { } back)
        {
            // The fork restores each copy that the undo deletes.
            return PreviewVersions(collection, conflict);
        }

        OrderedDictionary<string, ReadOnlyMemory<byte>?> writes = new() { [conflict.Key] = back.Value };
        foreach (var name in CopiesToUndo(collection, conflict))
        {
            writes[name] = null;
        }

        return writes;
    }

    /// <summary>A copy that exists already is not written.</summary>
    public OrderedDictionary<string, ReadOnlyMemory<byte>?> PreviewFork(DocumentCollection collection, Conflict conflict)
    {
        if (HasLaterWrite(conflict, collection.Versions(conflict.Key)))
        {
            return PreviewCopies(collection, conflict);
        }

        return PreviewVersions(collection, conflict);
    }

    private OrderedDictionary<string, ReadOnlyMemory<byte>?> PreviewVersions(
        DocumentCollection collection, Conflict conflict)
    {
        var kept = KeptByFork(conflict);
        OrderedDictionary<string, ReadOnlyMemory<byte>?> writes = new() { [conflict.Key] = kept?.Value };
        foreach (var (name, version) in FreeNames(collection, conflict).Where(fork => fork.Version != kept))
        {
            writes[name] = version.Value;
        }

        return writes;
    }

    private OrderedDictionary<string, ReadOnlyMemory<byte>?> PreviewCopies(
        DocumentCollection collection, Conflict conflict)
    {
        OrderedDictionary<string, ReadOnlyMemory<byte>?> writes = new() { [conflict.Key] = CurrentValue(collection, conflict.Key) };
        foreach (var (name, version) in CopiesOfLosers(collection, conflict))
        {
            writes[name] = version.Value;
        }

        return writes;
    }
}
