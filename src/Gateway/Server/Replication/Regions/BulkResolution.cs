using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Regions;

namespace Quorate.Gateway.Regions;

/// <summary>Settles several conflicts in the same way, in one entry of the log; what was written since it was looked at is left alone.</summary>
internal static class BulkResolution
{
    private const string WrittenSince =
        "The document was written after the conflict ended. Resolve this conflict by itself, with its 'rev'.";

    /// <param name="Command">
    /// Applies only if the document still has the revision that was read. Null if the conflict is skipped.
    /// </param>
    /// <param name="Plan">What becomes of it.</param>
    public sealed record Step(ConflictResolve? Command, ResolvedConflict Plan);

    /// <param name="choice">As <see cref="ConflictRequests.Choice"/> made it.</param>
    public static Step PlanOf(ClusterState state, Conflict conflict, ConflictResolve choice)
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

        var chosen = choice.Choice switch
        {
            ConflictChoice.Latest => conflict.Versions.Latest,
            ConflictChoice.Region => conflict.Versions.From(choice.Region!)!,
            _ => null,
        };
        var (becomes, truncated) = chosen is null ? (null, false) : ConflictViews.Value(chosen, preview: true);
        return new Step(
            choice with { Id = conflict.Id, Expected = ConflictViews.RevOf(state, conflict) ?? RevOf(state, conflict) },
            new ResolvedConflict(conflict.Id, conflict.Collection, conflict.Key, becomes, chosen?.Region, Error: null, truncated));
    }

    /// <summary>The conflicts that a request finds, with the revisions of their documents.</summary>
    /// <exception cref="InvalidArgumentException">The request is not valid.</exception>
    public static IEnumerable<string> Revisions(ClusterState state, string body)
    {
        try
        {
            return JsonSerializer.Deserialize<ResolveConflictsRequest>(body, ContractJson.Options) is { } request
                ? ConflictRequests.ToQuery(request).Find(state.Regions.Conflicts, after: null).Select(conflict => $"{conflict.Id} {RevOf(state, conflict)}")
                : [];
        }
        catch (JsonException)
        {
            throw new InvalidArgumentException("body", "The body must be UTF-8 JSON that selects the conflicts and the resolution.");
        }
    }

    private static string? RevOf(ClusterState state, Conflict conflict) => state.Documents.Get(conflict.Collection)?.Get(conflict.Key)?.Rev;
}
