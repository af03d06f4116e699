namespace Quorate.Gateway.Health;

/// <summary>The health problems of the ledger.</summary>
internal static partial class HealthRules
{
    /// <summary>The rules are evaluated often, so only this many low accounts are reported. The ledger's summary counts all of them.</summary>
    public const int MaxLowAccounts = 1000;

    private static IEnumerable<Finding> LowLedgerAccounts(HealthFacts facts) =>
        from account in facts.LowAccounts
        let available = account.Available.ToString("N0", CultureInfo.InvariantCulture)
        select new Finding(account.Name, $"The ledger account '{account.Name}' is running out: {available} available.", account.Available, available);
}
