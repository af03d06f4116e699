using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Gateway.Regions;

/// <summary>Settles several conflicts in the same way, in one entry of the log; what was written since it was looked at is left alone.</summary>
internal static class BulkResolution
{
    private const string WrittenSince =
        "The document was written after the conflict ended. Resolve this conflict by itself, with its 'rev'.";

    private const string ChangedSince = "The conflict has changed since the dry run.";

    /// <param name="Command">
    /// Applies only if the document still has the revision that was read. Null if the conflict is skipped.
    /// </param>
    /// <param name="Plan">What becomes of it.</param>
    public sealed record Step(ConflictResolve? Command, ResolvedConflict Plan);

    /// <param name="revs">Limits the result to these ids; null for all.</param>
    public static IEnumerable<Conflict> Find(ClusterState state, ConflictQuery query, IReadOnlyDictionary<string, string>? revs) =>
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
        if (collection is not null && DocumentTable.WasWrittenSince(conflict, collection.Versions(conflict.Key)))
        {
            return new Step(null, new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, null, null, WrittenSince));
        }

        var rev = ConflictViews.RevOf(state, conflict) ?? RevOf(state, conflict);
        if (expected is not null && expected != rev)
        {
            return new Step(null, new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, null, null, ChangedSince));
        }

        var chosen = choice.Choice switch
        {
            ConflictChoice.Latest => conflict.Versions.Latest,
            ConflictChoice.Region => conflict.Versions.From(choice.Region!)!,
            _ => null,
        };
        var (becomes, truncated) = chosen is null ? (null, false) : ConflictViews.Value(chosen, preview: true);
        return new Step(
            choice with { Id = conflict.Id, Expected = rev },
            new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, becomes, chosen?.Region, Error: null, truncated) { Rev = rev });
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
