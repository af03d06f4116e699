using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Documents.Versions;
using Quorate.Node.Replication;

namespace Quorate.Server.Replication.Documents;

/// <summary>Checks requests about collections and turns them into commands.</summary>
internal static class DocumentRequests
{
    private const char SystemPrefix = '_';

    /// <exception cref="InvalidArgumentException">The name or the strategy is not valid.</exception>
    public static CollectionCreate ToCommand(CreateCollectionRequest request)
    {
        var name = Names.Require("name", request.Name);
        var strategy = Strategy(request.ConflictStrategy);
        return new CollectionCreate(name, strategy) { Losers = LosersOf(request, strategy) };
    }

    /// <summary>Whether a collection is the system's own, which nobody else writes.</summary>
    public static bool IsSystem(string collection) => collection.StartsWith(SystemPrefix);

    /// <exception cref="RefusedRequestException">It is the system's own.</exception>
    public static void RequireWritable(string collection)
    {
        if (IsSystem(collection))
        {
            throw new RefusedRequestException(ReadOnly(collection));
        }
    }

    public static ProblemResult ReadOnly(string collection) => new(
        ApiProblems.ReadOnly, $"Names that begin with '{SystemPrefix}' are reserved for the system, so '{collection}' is read-only.");

    private static LoserPolicy LosersOf(CreateCollectionRequest request, ConflictStrategy strategy)
    {
        if (strategy != ConflictStrategy.LastWriterWins && request.DiscardsLosers == true)
        {
            throw new InvalidArgumentException(
                "discardsLosers", $"'discardsLosers' can be true only with the strategy {ConflictStrategies.LastWriterWins}.");
        }

        return request switch
        {
            _ when strategy != ConflictStrategy.LastWriterWins => LoserPolicy.Default,
            { DiscardsLosers: true } => LoserPolicy.Discard,
            { DiscardsLosers: false } => LoserPolicy.Keep,
            { ConflictStrategy: null } => LoserPolicy.Default,
            _ => LoserPolicy.DiscardIfNew,
        };
    }

    private static ConflictStrategy Strategy(string? name) => ConflictStrategyNames.Parse(name ?? ConflictStrategies.LastWriterWins)
        ?? throw new InvalidArgumentException(
            "conflictStrategy", $"'conflictStrategy' must be one of {string.Join(", ", ConflictStrategies.All)}, but is '{name}'.");
}
