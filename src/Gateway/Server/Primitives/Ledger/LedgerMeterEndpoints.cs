using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>Meters. Changing one needs <c>manage</c> on the whole ledger: a tenant that manages its own prefix could otherwise remove or override it.</summary>
internal static class LedgerMeterEndpoints
{
    private static readonly (string Name, MeteredAreas Flag)[] Areas =
    [
        (AccessAreas.Keys, MeteredAreas.Keys), (AccessAreas.Queues, MeteredAreas.Queues),
        (AccessAreas.Documents, MeteredAreas.Documents), (AccessAreas.Events, MeteredAreas.Events),
    ];

    public static void Map(RouteGroupBuilder ledger)
    {
        ledger.MapQuery(Routes.LedgerMeters, ListLedgerMeters);
        ledger.MapQuery(Routes.LedgerMeters + "/{prefix}", GetLedgerMeter, LedgerProblems.MeterNotFound);

        var managed = ledger.MapGroup(Routes.LedgerMeters + "/{prefix}").Needs(AccessAreas.Ledger, AccessLevels.Manage, byName: false);
        managed.MapCommand(
            HttpMethods.Put, "", PutLedgerMeter, LedgerProblems.AccountNotFound,
            ApiProblems.RevisionMismatch).KeepsOmitted("prefix", (state, name) => state.Ledger.GetMeter(name), Stored);
        managed.MapCommand(HttpMethods.Delete, "", DeleteLedgerMeter, ApiProblems.RevisionMismatch);
    }

    /// <summary>Lists meters with their totals, ordered by prefix.</summary>
    private static Query<Page<LedgerMeterView>> ListLedgerMeters(PageQuery page, PrefixQuery prefix) => Query.ByName(
        page, (state, after) => prefix.Parts.SelectMany(part => state.Ledger.Meters(part, after)), (meter, _) => ViewOf(meter), meter => meter.Prefix);

    /// <summary>Returns a meter with its totals.</summary>
    private static Query<LedgerMeterView> GetLedgerMeter(SegmentName prefix) => Query.Of(
        state => state.Ledger.GetMeter(prefix.Value),
        (meter, _) => ViewOf(meter),
        new ProblemResult(LedgerProblems.MeterNotFound, $"No meter has exactly the prefix '{prefix.Value}'."));

    /// <summary>
    /// Charges the bytes that are written under a prefix to an account. A write that the account cannot pay for is rejected. Releases, renewals, acks and
    /// deletes are free. The caller also needs permission to manage the prefix in each metered area.
    /// </summary>
    private static Execute<LedgerMeterView> PutLedgerMeter(
        SegmentName prefix, PutLedgerMeterRequest request, Precondition precondition, HttpContext context)
    {
        var fees = context.RequestServices.GetRequiredService<ICommitStrategy>().FeeAccount;
        var (account, to) = (Names.Require("account", request.Account), Names.Require("to", request.To ?? fees));
        if (account == to)
        {
            throw new InvalidArgumentException("to", "'to' must differ from 'account'.");
        }

        var areas = request.Areas ?? Array.ConvertAll(Areas, area => area.Name);
        if (areas.Count == 0 || !areas.All(name => Areas.Any(area => area.Name == name)))
        {
            throw new InvalidArgumentException("areas", "'areas' must list one or more of keys, queues, documents and events.");
        }

        var flags = default(MeteredAreas);
        foreach (var (name, flag) in Areas.Where(area => areas.Contains(area.Name)))
        {
            // A meter can block the writes under its prefix.
            context.Rights().Require(name, AccessLevels.Manage, prefix.Value);
            flags |= flag;
        }

        return precondition.Write(
            new LedgerMeterPut(prefix.Value, account, to, LedgerRequests.OptionalAmount("pricePerByte", request.PricePerByte) ?? 1, flags),
            (LedgerResult.MeterWritten written) => ViewOf(written.Meter));
    }

    /// <summary>Deletes a meter. Succeeds even if the meter does not exist.</summary>
    private static Execute<DeletedResponse> DeleteLedgerMeter(SegmentName prefix, Precondition precondition) =>
        precondition.Write(
            new LedgerMeterDelete(prefix.Value),
            (LedgerResult.Deleted deleted) => new DeletedResponse(prefix.Value, deleted.Existed));

    private static StoredDefinition Stored(LedgerMeter meter) => new(
        ObjectRevision.Of(meter),
        new PutLedgerMeterRequest(meter.Account, meter.To, meter.PricePerByte, ViewOf(meter).Areas));

    private static LedgerMeterView ViewOf(LedgerMeter meter) => new(
        meter.Prefix, meter.Account, meter.To, meter.PricePerByte,
        [.. Areas.Where(area => meter.Areas.HasFlag(area.Flag)).Select(area => area.Name)], meter.Bytes, meter.Charged)
    {
        Revision = ObjectRevision.Of(meter),
    };
}
