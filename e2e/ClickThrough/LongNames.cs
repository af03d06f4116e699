using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd.ClickThrough;

/// <summary>Adds objects with names of 70 characters to the demo, also of the kinds that the demo lacks.</summary>
internal static class LongNames
{
    public const string Prefix = "demo/";

    private const string Stem = Prefix + "billing/europe-west/reconciliation/invoices-of-the-last-quarter/nightly";
    private const long AnHourMs = 3_600_000;

    /// <summary>Names that differ only at their end.</summary>
    public static string Of(string end) => Stem[..(69 - end.Length)] + $"-{end}";

    public static async Task CreateAsync(QuorateClient client)
    {
        var value = JsonSerializer.SerializeToElement(new { total = 1 });
        await client.PutKeyAsync(Of("key"), value);
        await client.PutCachedAsync(Of("cached"), value, AnHourMs);
        await client.SetCounterAsync(Of("counter"), 1);
        await client.CreateCollectionAsync(Of("collection"), ConflictStrategies.Manual);
        await client.PutDocumentAsync(Of("collection"), Of("document"), value);
        await client.AcquireLockAsync(Of("lock"), new(Of("holder"), TtlMs: AnHourMs));
        await client.PutQueueAsync(Of("queue"), new QueueConfiguration());
        await client.EnqueueAsync(Of("queue"), [new NewQueueMessage(value)]);
        await client.CampaignAsync(Of("election"), new CampaignRequest(Of("leader"), TtlMs: AnHourMs));
        await client.CampaignAsync(Of("election"), new CampaignRequest(Of("candidate"), TtlMs: AnHourMs));
        await client.PutLimitAsync(Of("limit"), new(Permits: 10, WindowMs: 1000));
        await client.EnterBarrierAsync(Of("barrier"), new(Of("party"), Parties: 1, TtlMs: AnHourMs));
        await client.PutProcedureAsync(Of("procedure"), new("function run(tx, args) { return 1; }"));
        await client.PutLedgerAccountAsync(Of("account"));
        await client.PutSavedViewAsync("billing", new(Prefixes: [Of("")]));
        await client.ProposeAsync(new(Of("proposal"), ["admin"], new(Then: [new Operation.Put(Of("key"), value)])));
    }
}
