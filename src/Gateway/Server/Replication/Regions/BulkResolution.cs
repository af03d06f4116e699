using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Server.Replication.Regions;

/// <summary>Settles several conflicts in the same way, in one entry of the log; what was written since it was looked at is left alone.</summary>
internal static class BulkResolution
{
    private const string WrittenSince =
        "The document was written after these versions. Resolve this conflict by itself, with its 'rev'.";

    private const string ChangedSince = "The conflict has changed since the dry run.";

    /// <param name="Command">
    /// Applies only if the document still has the revision that was read. Null if the conflict is skipped.
    /// </param>
    /// <param name="Plan">What becomes of it.</param>
    public sealed record Step(ConflictResolve? Command, ResolvedConflict Plan);

    /// <param name="revs">Limits the result to these ids; null for all.</param>
    public static IEnumerable<Conflict> Find(
        ClusterState state, ConflictQuery query, IReadOnlyDictionary<string, string>? revs) =>
        query.Find(state.Regions.Conflicts, after: null).Where(conflict => revs?.ContainsKey(conflict.Id) != false);

    /// <param name="choice">As <see cref="ConflictRequests.Choice"/> made it.</param>
    /// <param name="expected">The revision that a dry run returned; null for any.</param>
    public static Step PlanOf(ClusterState state, Conflict conflict, ConflictResolve choice, string? expected = null)
    {
        if (DocumentTable.HasLostItsBlobs(conflict))
        {
            return new Step(
                null, new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, null, null, RegionProblems.LostBlobs));
        }

        var collection = state.Documents.Get(conflict.Collection);
        var versions = collection?.Versions(conflict.Key) ?? VersionSet.Empty;
        var keepsLaterWrite = choice.Choice != ConflictChoice.Region && DocumentTable.HasLaterWrite(conflict, versions);
        if (collection is not null && !keepsLaterWrite && DocumentTable.WasWrittenSince(conflict, versions))
        {
            return new Step(null, new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, null, null, WrittenSince));
        }

        var rev = ConflictViews.RevOf(state, conflict) ?? RevOf(state, conflict);
        if (expected is not null && expected != rev)
        {
            return new Step(
                null, new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, null, null, ChangedSince));
        }

        var chosen = choice.Choice switch
        {
            ConflictChoice.Latest when keepsLaterWrite => versions.IsEmpty ? null : versions.Latest,
            ConflictChoice.Latest => conflict.Versions.Latest,
            ConflictChoice.Region => conflict.VersionOf(choice.Region!)!,
            _ => null,
        };
        var (becomes, truncated) = chosen is null ? (null, false) : ConflictViews.Value(chosen, preview: true);
        var winner = ConflictViews.NameOf(chosen?.Region, conflict);

        // A document can have several open conflicts. Each resolution changes its revision, and these replace no write.
        return new Step(
            choice with { Id = conflict.Id, Expected = keepsLaterWrite ? null : rev },
            new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, becomes, winner, Error: null, truncated) { Rev = rev });
    }

    /// <summary>The conflicts that a request finds, with the revisions of their documents.</summary>
    /// <exception cref="InvalidArgumentException">The request is not valid.</exception>
    public static IEnumerable<string> Revisions(ClusterState state, string body)
    {
        try
        {
            return JsonSerializer.Deserialize<ResolveConflictsRequest>(body, ContractJson.Options) is { } request
                ? Find(state, ConflictRequests.ToQuery(request), request.ExpectedRevs).Select(conflict => $"{conflict.Id} {RevOf(state, conflict)}")
                : [];
        }
        catch (JsonException)
        {
            throw new InvalidArgumentException("body", "The body must be UTF-8 JSON that selects the conflicts and the resolution.");
        }
    }

    private static string? RevOf(ClusterState state, Conflict conflict) => state.Documents.Get(conflict.Collection)?.Get(conflict.Key)?.Rev;
}
