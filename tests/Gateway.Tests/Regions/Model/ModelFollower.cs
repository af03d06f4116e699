using Quorate.Server.Replication.CollectionChanges;
using Quorate.Server.Replication.Regions;

namespace Quorate.Gateway.Tests.Regions.Model;

/// <summary>
/// An application that keeps a copy of a collection, and of its unresolved conflicts, from the collection's changes.
/// </summary>
internal sealed class ModelFollower(ModelRegion region, string collection)
{
    private readonly SortedDictionary<string, string> _documents = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _conflicts = new(StringComparer.Ordinal);
    private string? _position;

    /// <returns>Whether there is more to read.</returns>
    public bool Pull(int limit)
    {
        var (page, problem) = ChangeReader.Read(region.State, collection, ChangeCursor.Parse(_position), limit);
        if (page is null)
        {
            Assert.Contains(problem!.Kind.Code, (string[])[ErrorCodes.PositionExpired, ErrorCodes.CollectionNotFound]);
            Assert.True(
                _position is not null || problem.Kind.Code == ErrorCodes.CollectionNotFound, "A new listing must not expire.");
            _documents.Clear();
            _conflicts.Clear();
            _position = null;
            return problem.Kind.Code == ErrorCodes.PositionExpired;
        }

        foreach (var change in page.Items)
        {
            Apply(change);
        }

        _position = page.Position;
        return page.HasMore;
    }

    public void CatchUpAndCheck(int limit)
    {
        while (Pull(limit))
        {
        }

        var stored = region.State.Documents.Get(collection);
        Assert.Equal(
            stored?.Range("").Select(document => $"{document.Key} {document.Rev} {ModelRegion.Text(document.Value)}") ?? [],
            _documents.Select(pair => $"{pair.Key} {pair.Value}"));
        var conflicts = region.State.Regions.Conflicts.All()
            .Where(conflict => stored is not null && conflict.Collection == collection);
        Assert.Equal(
            conflicts.Where(conflict => conflict.IsCurrent)
                .Select(conflict => $"{conflict.Id} {ConflictViews.Of(conflict.Status)}"),
            _conflicts.Select(pair => $"{pair.Key} {pair.Value}"));
    }

    private void Apply(DocumentChange change)
    {
        switch (change)
        {
            case { Kind: DocumentChangeKinds.Put }:
                _documents[change.Key] = $"{change.Rev} {change.Document!.Value!.Value.GetRawText()}";
                break;
            case { Kind: DocumentChangeKinds.Deleted }:
                _documents.Remove(change.Key);
                break;
            case { Conflict.Status: ConflictStatuses.Open or ConflictStatuses.Automatic }:
                _conflicts[change.ConflictId!] = change.Conflict.Status;
                break;
            default:
                _conflicts.Remove(change.ConflictId!);
                break;
        }
    }
}
