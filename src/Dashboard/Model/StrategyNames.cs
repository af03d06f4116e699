namespace Quorate.Dashboard.Model;

/// <summary>
/// Tells the default conflict strategy apart from a chosen <c>LastWriterWins</c>, which has its name in the API.
/// </summary>
public static class StrategyNames
{
    public const string Default = "Default";

    public static string Of(CollectionView collection) =>
        collection is { ConflictStrategy: ConflictStrategies.LastWriterWins, DiscardsLosers: false }
            ? Default
            : collection.ConflictStrategy;
}
