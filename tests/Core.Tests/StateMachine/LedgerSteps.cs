using System.Numerics;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.Tests.StateMachine;

/// <summary>Generated ledger workloads, and the invariants of <see cref="LedgerTable"/>.</summary>
internal static class LedgerSteps
{
    public const string Metered = "metered/";

    public static readonly (int Weight, string Kind)[] Kinds = [(1, "account"), (4, "transfer"), (2, "finish"), (1, "link"), (1, "meter")];

    /// <summary>Transactions whose operations share accounts. <see cref="TransactionProperties"/> assumes independent operations.</summary>
    public static readonly (int Weight, string Kind)[] TransactionKinds = [(2, "purchase")];

    private const int Accounts = 4;

    public static Command? Resolve(ScriptStep step, ClusterState state) => step.Kind switch
    {
        not ("account" or "transfer" or "finish" or "link" or "meter" or "purchase") => null,
        _ when state.Formats.Version < FormatTable.Newest => new FormatRaise(FormatTable.Newest),
        _ when state.Ledger.Count < Accounts - 1 => new LedgerAccountPut(Account(state.Ledger.Count), state.Ledger.Count == 0, null),
        "account" when step.B % 3 == 0 => new LedgerAccountDelete(Account(step.A)),
        "account" => new LedgerAccountPut(Account(step.A), step.A % Accounts == 0 ? step.C % 5 != 0 : step.C % 7 == 0, step.C % 2 == 0 ? null : step.C),
        "transfer" => Transfer(step, 0),
        "finish" => Finish(step, state),
        "link" => new LedgerLink([.. Enumerable.Range(0, 1 + (step.C % 3)).Select(place => Transfer(step, place))]),
        "meter" when step.C % 11 == 0 => new LedgerMeterDelete(Metered),
        "meter" when state.Ledger.MeterCount == 0 =>
            new LedgerMeterPut(Metered, Account(step.A), Account(step.A + 1), step.C % 13 == 0 ? long.MaxValue / 10 : 1, MeteredAreas.Keys),
        "meter" => Write(step.A) with { Expected = step.C % 4 == 0 ? 0 : null },
        _ => new Transaction([], [Write(0), Transfer(step, 0), Transfer(step, 1), Write(1), .. step.C % 3 == 0 ? [Finish(step, state)] : (Command[])[]], [])
            is var purchase && purchase.Then.OfType<TransferCommand>().CountBy(each => each.Id).All(each => each.Value == 1) ? purchase : Write(2),
    };

    public static void Check(ClusterState state)
    {
        var ledger = state.Ledger;
        var accounts = ledger.Range("").ToList();
        Assert.Equal(BigInteger.Zero, Sum(accounts.Select(account => account.Balance))); // 1
        foreach (var account in accounts)
        {
            var pending = ledger.Pending(account.Name).ToList();
            Assert.True(account.IsIssuer || (BigInteger)account.Balance >= account.PendingDebits, $"{account.Name} is overdrawn"); // 2
            Assert.Equal(account.PendingDebits, Sum(pending.Where(each => each.From == account.Name).Select(each => each.Amount))); // 3
            Assert.Equal(account.PendingCredits, Sum(pending.Where(each => each.To == account.Name).Select(each => each.Amount))); // 3
            Assert.All(pending, each => Assert.True(each.Until > state.Lease, $"{each} outlives its time")); // 4
        }

        Assert.Equal(2 * ledger.PendingCount, accounts.Sum(account => ledger.Pending(account.Name).Count())); // 5
        Assert.All(ledger.Meters(""), meter => Assert.True(ledger.Get(meter.Account) is not null && ledger.Get(meter.To) is not null, $"{meter}")); // 5
        Assert.Equal(accounts.Where(account => account.IsLow).Select(account => account.Name), ledger.Low.Select(account => account.Name));
    }

    private static BigInteger Sum(IEnumerable<long> amounts) => amounts.Aggregate(BigInteger.Zero, (sum, amount) => sum + amount);

    private static string Account(int number) => $"account{number % Accounts}";

    private static KvPut Write(int number) => new($"{Metered}{number % 3}", null, null, new byte[1]);

    /// <summary>Each transfer of a chain spends from the account that the previous one credited. A third of the ids repeat.</summary>
    private static LedgerTransfer Transfer(ScriptStep step, int place) => new(
        $"transfer{(step.B % 3 == 0 ? step.B % 12 : step.B) + place}",
        Account((step.A % 2 == 0 ? 0 : step.A / 2) + place),
        Account((step.A % 2 == 0 ? 0 : step.A / 2) + place + 1),
        step.B % 3 == 0 ? 30 : step.C % 29 == 0 ? long.MaxValue - (step.A % 200) : 1 + (step.C % 90),
        step.B % 4 == 1 ? 20 + (step.A % 200) : null,
        step.B % 10 == 1 ? "memo" : null);

    private static TransferCommand Finish(ScriptStep step, ClusterState state)
    {
        var pending = state.Ledger.Pending(Account(step.A)).FirstOrDefault() ?? state.Ledger.GetTransfer($"transfer{step.B % 12}");
        var (id, from) = (pending?.Id ?? "unknown", pending?.From ?? Account(0));
        return step.B % 3 == 0 ? new LedgerVoid(id, from) : new LedgerPost(id, from, step.B % 3 == 1 ? null : 1 + (step.C % 60));
    }
}
