using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Simulation.Running;

namespace Quorate.Simulation.Invariants;

/// <summary>All balances sum to zero, only issuers are overdrawn, and each id moves an amount once: the amount that its client is told.</summary>
internal sealed class LedgerWatch
{
    /// <summary>Of the accounts and transfers of <see cref="Clients.SimPayer"/>.</summary>
    public const string Prefix = "payer/";

    private readonly Dictionary<string, Transfer> _posted = [];

    public void Applied(CommandResult result, ClusterState state)
    {
        var (balances, pending) = (Int128.Zero, Int128.Zero);
        foreach (var account in state.Ledger.Range(""))
        {
            balances += account.Balance;
            pending += (Int128)account.PendingCredits - account.PendingDebits;
            SimulationFailure.Unless(account.IsIssuer || account.Available >= 0, Invariant.LedgerBalanced, $"{account.Name} has {account.Available}");
        }

        SimulationFailure.Unless(balances == 0 && pending == 0, Invariant.LedgerBalanced, $"balances sum to {balances}, and pending amounts to {pending}");
        foreach (var done in PostedBy(result).Where(done => !done.Replayed))
        {
            SimulationFailure.Unless(_posted.TryAdd(done.Transfer.Id, done.Transfer), Invariant.LedgerBalanced, $"{done.Transfer.Id} was posted twice");
        }
    }

    public void Answered(Command command, CommandResult result)
    {
        foreach (var done in PostedBy(result))
        {
            SimulationFailure.Unless(
                _posted.GetValueOrDefault(done.Transfer.Id) == done.Transfer, Invariant.LedgerBalanced, $"{command} returned {done}, which is not in the log");
        }
    }

    private static IEnumerable<LedgerResult.Transferred> PostedBy(CommandResult result) =>
        ((result as LedgerResult.Linked)?.Results ?? (result is LedgerResult.Transferred one ? [one] : []))
        .Where(done => done.Transfer.Status == TransferStatus.Posted && done.Transfer.Id.StartsWith(Prefix, StringComparison.Ordinal));
}
