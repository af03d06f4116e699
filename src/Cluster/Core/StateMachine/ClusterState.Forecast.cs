using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Kv;

namespace Quorate.Core.StateMachine;

public sealed partial class ClusterState
{
    /// <summary>Why one of a series of puts would be rejected; null if it would not. It does not change the state.</summary>
    /// <param name="member">The writing member in Byzantine mode; otherwise null.</param>
    /// <param name="growth">What the earlier puts add to the state. An accepted put is added.</param>
    /// <param name="charges">What meters charge each account for the earlier puts. An accepted put is added.</param>
    public CommandResult? ForecastPut(string key, int valueBytes, string? member, ref long growth, Dictionary<string, long> charges)
    {
        var context = new ApplyContext(AppliedIndex.Value, Time, Lease, Lease, Reason: null, [], Formats.Version);
        var put = new KvPut(key, null, null, "0"u8.ToArray());
        var unsent = valueBytes - put.Value.Length;
        var added = put.Growth(this, context) + unsent;
        if (member is not null)
        {
            var footprint = new Footprint(this, context).Includes(put);
            if ((MemberGate.Validate(footprint, isNested: true) ?? Consortium.Gate.Authorize(footprint, [member])) is { } rejected)
            {
                return rejected;
            }

            var (usage, share) = (Consortium.UsageOf(member) + growth, Consortium.ShareOf(Quota.Bytes));
            if (added > 0 && usage + added > share)
            {
                return new CommandResult.QuotaExceeded(usage, share);
            }

            // A member that resizes another member's key is charged for all of it.
            added = added == 0 || Consortium.Owners.OwnerOf(footprint.Items[0].Item) == member ? added : KvTable.SizeOf(key, put.Value) + unsent;
        }

        var refusal = Quota.Bytes > 0 && added > 0 && !Fits(growth + added, reserve: 0)
            ? new CommandResult.QuotaExceeded(Bytes + growth, Quota.Bytes)
            : Ledger.ForecastCharge(put, unsent, charges, this, context);
        growth += refusal is null ? added : 0;
        return refusal;
    }
}
