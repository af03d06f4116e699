using System.Diagnostics;
using Quorate.Client;
using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Tests.Archive;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>Two gateways of one cluster that share a PostgreSQL archive.</summary>
[Collection(nameof(Databases))]
[Trait("Category", "Slow")]
public sealed class SharedIncidentTests(Databases databases)
{
    private const string Note = "Tromsø \0 '); --";

    [PostgresFact]
    public async Task Gateways_ShareAnIncident_HideItsActorsFromOperators_AndClaimANotificationOnce()
    {
        string[] settings = ["--Auth:Mode=Tokens", "--Archive:IntervalMs=200", $"--ConnectionStrings:Archive={await databases.CreateAsync()}"];

        // During an election the two gateways can give the alert different ids, and the incident would then have both.
        await using var first = await ClusterFixture.StartAsync(settings);
        await using var second = await ClusterFixture.JoinAsync(first, settings);
        using HttpClient one = new() { BaseAddress = first.Address }, two = new() { BaseAddress = second.Address };
        var (here, there) = (new QuorateClient(one, first.Token), new QuorateClient(two, first.Token));
        await here.PutAccountAsync("olga", ["operator"]);
        await here.PutAccountAsync("dora", ["developer"]);
        var (olga, dora) = (await SignInAsync("olga"), await SignInAsync("dora"));
        await IncidentTests.AddDeadLetterAsync(first, "mail");

        await Eventually.HoldsAsync(async () => (await ListAsync(here)).Count > 0 && (await ListAsync(there)).Count > 0);
        var id = Assert.Single(await ListAsync(here)).Id;
        await Task.WhenAll(here.AddIncidentNoteAsync(id, Note), olga.AddIncidentNoteAsync(id, "Looking."));
        await olga.AcknowledgeIncidentAsync(id);
        await Eventually.HoldsAsync(async () => (await here.GetIncidentAsync(id)).Alerts is [{ AcknowledgedBy: "olga" }]);
        await dora.RedriveQueueAsync("mail", new());

        foreach (var client in (QuorateClient[])[here, there])
        {
            await Eventually.HoldsAsync(async () =>
                await ListAsync(client) is [{ State: IncidentStates.Resolved, NoteCount: 2, AcknowledgedBy: "olga", IsReplicated: true }]);
            var timeline = await client.GetIncidentTimelineAsync(id);
            Assert.Single(timeline.Entries, entry => entry is { OperationId: "redriveQueue", Actor: "dora" });
            Assert.Equal(2, timeline.Entries.Count(entry => entry.Event.Who == ProblemKinds.DeadLetters));
        }

        var limited = await olga.GetIncidentTimelineAsync(id);
        var report = await olga.GetIncidentReportAsync(id);
        Assert.True(limited.HidesActions);
        Assert.DoesNotContain(limited.Entries, entry => entry.Actor == "dora" || entry.Event.Who == "dora");
        Assert.DoesNotContain("dora", report);
        Assert.Contains("may not read the audit log", report);

        var archive = second.Service<IncidentArchive>();
        await Eventually.HoldsAsync(async () => await archive.FindAsync(id, default) is { Notes.Count: 2 });
        Assert.Contains((await archive.ScanAsync(null, default).FirstAsync(each => each.Id == id)).Notes, note => note.Text == Note);
        await CheckClaimsAsync(first, second);

        async Task<QuorateClient> SignInAsync(string account) => new(two, (await here.IssueTokenAsync(account)).Token);

        static async Task<List<IncidentView>> ListAsync(QuorateClient client) =>
            [.. (await client.ListIncidentsAsync(search: ProblemKinds.DeadLetters)).Items];
    }

    /// <summary>The first claim of a day creates a partition, which fails in all concurrent transactions but one.</summary>
    private static async Task CheckClaimsAsync(params ClusterFixture[] gateways)
    {
        var alert = IncidentModelTests.Alert("a1", ProblemKinds.NoQuorum, null);
        foreach (var day in Enumerable.Range(2, 8))
        {
            var (dated, watch) = (alert with { Problem = alert.Problem with { Since = DateTimeOffset.UtcNow.AddDays(day) } }, Stopwatch.StartNew());
            var claims = await Task.WhenAll(gateways.Select(gateway => gateway.Service<AlertClaims>().ClaimAsync(dated, "hook", default)));

            // A gateway gives up on a slow database.
            Assert.True(claims.Order().SequenceEqual([Claim.Own, Claim.Foreign]) || watch.Elapsed > AlertClaims.ArchiveLimit / 2, string.Join(", ", claims));
        }
    }
}
