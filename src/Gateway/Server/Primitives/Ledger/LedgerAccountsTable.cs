using Quorate.Core.StateMachine.Ledger;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>The search and sort columns of the list of ledger accounts.</summary>
internal sealed class LedgerAccountsTable : ITable<LedgerAccount>
{
    public static IReadOnlyDictionary<string, Func<LedgerAccount, long?>> Figures { get; } = new Dictionary<string, Func<LedgerAccount, long?>>
    {
        ["low"] = account => account.IsLow ? 1 : 0,
        ["balance"] = account => account.Balance,
        ["available"] = account => account.Available,
        ["pendingDebits"] = account => account.PendingDebits,
        ["modifiedAt"] = account => account.ModifiedAt.UnixMs,
    };

    public static string NameOf(LedgerAccount item) => item.Name;

    public static IEnumerable<string?> TextsOf(LedgerAccount item) => [item.Name];
}
