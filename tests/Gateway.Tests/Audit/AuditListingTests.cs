using System.Net;
using System.Text.Json;
using Quorate.Client;
using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Tests.Archive;
using Quorate.Node.Access;
using Quorate.Server.Platform.Api.Binding;
using Quorate.Server.Platform.Records;
using Quorate.Server.Security.Audit;

namespace Quorate.Gateway.Tests.Audit;

/// <summary>The audit log across a gateway's files, the archive and other gateways.</summary>
[Collection(nameof(Databases))]
public sealed class AuditListingTests(Databases databases)
{
    private const string Roles = "access/roles";

    private static readonly string[] Settings = ["--Archive:IntervalMs=100", "--Auth:Mode=Tokens"];

    private static readonly DateTimeOffset Earlier = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.AddDays(-3).ToUnixTimeSeconds());

    [Theory, MemberData(nameof(Databases.Kinds), MemberType = typeof(Databases))]
    [Trait("Category", "Slow")]
    public async Task List_WithAnyPageSize_ContinuesIntoTheArchive_AndHasEachEntryOnce(string kind)
    {
        await using var cluster = await ClusterFixture.StartAsync([.. Settings, $"--ConnectionStrings:Archive={await databases.CreateAsync(kind)}"]);
        using var http = HttpOf(cluster);
        var client = new QuorateClient(http);
        await PutRolesAsync(cluster, "c", "d");

        // This denial precedes the first entry of the files in time, but follows it in the log.
        var first = (await client.ListAuditAsync(resource: $"{Roles}/c")).Items[0];
        var denial = new AuditContext("ada", "", "", "", AccessLevels.Manage, "putRole", $"{Roles}/denied");
        var note = new AuditNote(first.At.ToUnixTimeMilliseconds() - 5, denial, ErrorCodes.Forbidden, null, 1);
        await cluster.Cluster.ExecuteAsync(new AuditReport([note]), WriteOptions.None, default);
        await InFilesAsync(cluster, "denied");
        Store(cluster, first with { At = Earlier, Resource = $"{Roles}/a" });
        Store(cluster, first with { At = Earlier.AddSeconds(1), Resource = "locks/other" });
        Store(cluster, first with { Revision = first.Revision - 1, Resource = $"{Roles}/b" });
        await HistoryTests.AwaitAsync(cluster, $"{Routes.ArchiveExport}?list=audit", $"{Roles}/b");
        await HistoryTests.AwaitAsync(cluster, $"{Routes.ArchiveExport}?list=audit", $"{Roles}/denied");

        string[] expected = ["denied", "d", "c", "b", "a"];
        for (var limit = 1; limit <= expected.Length; limit++)
        {
            var pages = await ReadPagesAsync([client], limit);
            Assert.Equal(expected, pages.SelectMany(page => page.Items).Select(NameOf));
            Assert.Equal(Earlier, pages[^1].End!.At);
            Assert.InRange(pages[^1].End!.CompleteFrom, Earlier.AddDays(1), first.At);
            Assert.All(pages[..^1], page => Assert.Null(page.End));
            Assert.Equal(expected, (await ReadPagesAsync([client], limit, Earlier)).SelectMany(page => page.Items).Select(NameOf));
        }

        var lines = (await http.GetStringAsync($"{Routes.AuditExport}?resource={Roles}")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(expected, lines.Select(line => NameOf(JsonSerializer.Deserialize<AuditEntry>(line, ContractJson.Options)!)));
        Assert.Equal(["a"], (await client.ListAuditAsync(resource: $"{Roles}/a")).Items.Select(NameOf));
        Assert.Equal(["a"], (await client.ListAuditAsync(resource: Roles, to: Earlier.AddDays(1))).Items.Select(NameOf));
        Assert.Null((await ReadPagesAsync([client], limit: 100, from: first.At))[^1].End);

        var ofVersion090 = Cursor.Of($"{Earlier.AddDays(1).ToUnixTimeMilliseconds()} ");
        var continued = await client.ListAuditAsync(resource: $"{Roles}/a", cursor: ofVersion090);
        Assert.Equal("a", NameOf(continued.Items.Single()));
        foreach (var invalid in (string[])[Cursor.Of("{"), Cursor.Of(first.Id)])
        {
            (await cluster.Api.GetAsync($"{Routes.Audit}?cursor={invalid}"))
                .Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "cursor");
        }
    }

    [PostgresFact]
    [Trait("Category", "Slow")]
    public async Task List_AtAReplacedGateway_HasTheEarlierEntries_AlsoWhenPagesAlternateBetweenGateways()
    {
        string[] settings = [.. Settings, $"--ConnectionStrings:Archive={await databases.CreateAsync()}"];
        await using var old = await ClusterFixture.StartAsync(settings);
        await PutRolesAsync(old, "a", "b");
        await HistoryTests.AwaitAsync(old, $"{Routes.ArchiveExport}?list=audit", $"{Roles}/b");

        await CompactAsync(old);
        using var oldHttp = HttpOf(old);
        var oldClient = new QuorateClient(oldHttp);

        await using var replaced = await ClusterFixture.JoinAsync(old, settings);
        await PutRolesAsync(replaced, "c", "d", "e");
        await HistoryTests.AwaitAsync(old, Routes.Audit, $"{Roles}/e");
        using var newHttp = HttpOf(replaced);
        var newClient = new QuorateClient(newHttp);

        var page = await newClient.ListAuditAsync(resource: $"{Roles}/a");
        Assert.True(Assert.Single(page.Items).Id < 0);
        foreach (var gateways in (QuorateClient[][])[[newClient], [oldClient, newClient], [newClient, oldClient]])
        {
            var pages = await ReadPagesAsync(gateways, limit: 1);
            Assert.Equal(["e", "d", "c", "b", "a"], pages.SelectMany(each => each.Items).Select(NameOf));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task ListAndExport_WithArchivedWrites_DoNotCallTheTimeBeforeTheFilesComplete()
    {
        await using var cluster = await ClusterFixture.StartAsync([.. Settings, "--Archive:AuditWrites=true"]);
        using var http = HttpOf(cluster);
        var client = new QuorateClient(http);
        await PutRolesAsync(cluster, "b");
        var first = (await client.ListAuditAsync(resource: Roles)).Items[0];
        Store(cluster, first with { At = Earlier, Resource = $"{Roles}/a" });
        await HistoryTests.AwaitAsync(cluster, $"{Routes.ArchiveExport}?list=audit", $"{Roles}/a");

        var end = (await ReadPagesAsync([client], limit: 100))[^1].End!;
        using var export = await http.GetAsync(Routes.AuditExport);

        Assert.InRange(end.CompleteFrom, Earlier.AddDays(1), first.At);
        Assert.Contains("Archive:AuditWrites", Assert.Single(export.Headers.Warning).Text, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task List_ThatEndsAtAGatewayWithLaterFiles_DoesNotDenyTheListedEntries()
    {
        string[] settings = [.. Settings, "--Archive:Enabled=false"];
        await using var old = await ClusterFixture.StartAsync(settings);
        await PutRolesAsync(old, "a", "b");
        await CompactAsync(old);
        await using var replaced = await ClusterFixture.JoinAsync(old, settings);
        await PutRolesAsync(replaced, "c");
        await HistoryTests.AwaitAsync(old, Routes.Audit, $"{Roles}/c");
        using var oldHttp = HttpOf(old);
        using var newHttp = HttpOf(replaced);

        var pages = await ReadPagesAsync([new(oldHttp), new(newHttp)], limit: 2);

        Assert.Equal(pages[0].Items[^1].At, pages[^1].End!.At);
        Assert.Contains("Another gateway may have them", pages[^1].End!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task List_AtARestartedGateway_HasTheEntriesOfItsDowntime()
    {
        await using var first = await ClusterFixture.StartAsync(Settings);
        await using var second = await ClusterFixture.JoinAsync(first, Settings);
        await PutRolesAsync(second, "a");

        await second.RestartAfterAsync(() => PutRolesAsync(first, "b"));
        await PutRolesAsync(second, "c");

        using var http = HttpOf(second);
        var client = new QuorateClient(http);
        Assert.Equal(["c", "b", "a"], (await client.ListAuditAsync(resource: Roles)).Items.Select(NameOf));
        Assert.Empty((await client.ListAuditAsync(result: "missing")).Items);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task List_AcrossAGapAtOneGateway_StatesTheGap_AndEndsWithoutRepeats()
    {
        string[] settings = [.. Settings, "--Archive:Enabled=false"];
        await using var first = await ClusterFixture.StartAsync(settings);
        await using var second = await ClusterFixture.JoinAsync(first, settings);
        await PutRolesAsync(second, "a");
        var stopped = DateTimeOffset.UtcNow;
        await second.RestartAfterAsync(async () =>
        {
            await PutRolesAsync(first, "b", "c");
            await CompactAsync(first);
        });

        // The denials precede the gap in time, but follow it in the log.
        foreach (var name in (string[])["d", "e"])
        {
            var denial = new AuditContext("ada", "", "", "", AccessLevels.Manage, "putRole", $"{Roles}/{name}");
            var note = new AuditNote(stopped.ToUnixTimeMilliseconds(), denial, ErrorCodes.Forbidden, null, 1);
            await first.Cluster.ExecuteAsync(new AuditReport([note]), WriteOptions.None, default);
        }

        await HistoryTests.AwaitAsync(first, Routes.Audit, $"{Roles}/e");
        await HistoryTests.AwaitAsync(second, Routes.Audit, $"{Roles}/e");
        using var firstHttp = HttpOf(first);
        using var secondHttp = HttpOf(second);
        var whole = new QuorateClient(firstHttp);
        var gapped = new QuorateClient(secondHttp);
        var missed = Assert.Single((await whole.ListAuditAsync(resource: $"{Roles}/c")).Items);

        Assert.NotEmpty((await gapped.ListAuditAsync(result: "missing")).Items);
        foreach (var gateways in (QuorateClient[][])[[gapped], [gapped, whole], [whole, gapped], [whole, whole, gapped]])
        {
            for (var limit = 1; limit <= 3; limit++)
            {
                var pages = await ReadPagesAsync(gateways, limit);
                var names = pages.SelectMany(page => page.Items).Select(NameOf).ToList();
                Assert.Equal(names.Distinct().OrderDescending(), names);
                Assert.Equal(["e", "d", "a"], names.Except(["b", "c"]));
                Assert.True(names.Count == 5 || pages[^1].End!.CompleteFrom > missed.At);
            }
        }

        Assert.True((await ReadPagesAsync([gapped, whole], limit: 100, from: stopped))[^1].End!.CompleteFrom > missed.At);
        using var refused = await secondHttp.GetAsync($"{Routes.AuditExport}?resource={Roles}");
        Assert.Equal(HttpStatusCode.Gone, refused.StatusCode);
        using var export = await secondHttp.GetAsync($"{Routes.AuditExport}?resource={Roles}&partial=true");
        Assert.Contains("can be missing", Assert.Single(export.Headers.Warning).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Cursor_AfterRevisionsOfAnEarlierCluster_DoesNotResumeInTheRestoredOne()
    {
        var restored = new AuditEntry(2, Earlier, "ada", "", null, "putRole", Roles, null, "done", 500, null, null, "", null);
        var original = restored with { Id = 1, At = Earlier.AddHours(-1), Revision = 900 };

        var cursor = new AuditCursor().After(restored).After(original);

        Assert.False(cursor.CanResumeAt(restored));
        Assert.True(cursor.CanResumeAt(original with { At = Earlier.AddHours(-2), Revision = 899 }));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task List_WithoutAnArchive_SaysWhereItEnds()
    {
        var before = DateTimeOffset.UtcNow.AddSeconds(-1);
        await using var cluster = await ClusterFixture.StartAsync([.. Settings, "--Archive:Enabled=false"]);
        using var http = HttpOf(cluster);

        var page = await new QuorateClient(http).ListAuditAsync(resource: "systems/jobs");

        Assert.Null(page.NextCursor);
        Assert.InRange(page.End!.At, before, DateTimeOffset.UtcNow);
        Assert.StartsWith("The audit log has no records before", page.End.Detail, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task List_WhileTheArchiveIsUnavailable_HasTheFiles_AndSaysSo()
    {
        await using var cluster = await ClusterFixture.StartAsync([.. Settings, $"--ConnectionStrings:Archive=Host=127.0.0.1;Port={FreePort.Next()}"]);
        using var http = HttpOf(cluster);
        var client = new QuorateClient(http);
        await PutRolesAsync(cluster, "a");

        var page = await client.ListAuditAsync(resource: Roles);
        using var export = await http.GetAsync($"{Routes.AuditExport}?partial=true");

        (await cluster.Api.GetAsync(Routes.AuditExport))
            .Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.ArchiveUnavailable);
        Assert.Equal("a", NameOf(Assert.Single(page.Items)));
        Assert.True((await client.ListAuditAsync(resource: "systems/jobs")).End!.IsArchiveUnavailable);
        (await cluster.Api.GetAsync($"{Routes.Audit}?cursor={page.NextCursor}")).Problem(HttpStatusCode.ServiceUnavailable, ErrorCodes.ArchiveUnavailable);
        Assert.Contains($"{Roles}/a", await export.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        Assert.Contains("archive is unavailable", Assert.Single(export.Headers.Warning).Text, StringComparison.Ordinal);
    }

    private static HttpClient HttpOf(ClusterFixture cluster) =>
        new() { BaseAddress = cluster.Address, DefaultRequestHeaders = { Authorization = new("Bearer", cluster.Token) } };

    private static string NameOf(AuditEntry entry) => entry.Resource.Split('/')[^1];

    private static void Store(ClusterFixture cluster, AuditEntry entry) => cluster.Service<ArchiveIntake>().Add(
        RecordRow.Of(RecordKinds.Audit, "local", entry.At, $"{RecordRow.KeyOf(entry.Revision)}-9-", entry with { Id = -1 }));

    /// <summary>After a long log, the nodes take a snapshot when they stop. A starting gateway cannot read the entries before it.</summary>
    internal static async Task CompactAsync(ClusterFixture cluster)
    {
        var large = $$"""{"value":"{{new string('x', 600_000)}}"}""";
        (await cluster.Api.PutAsync(Routes.Key("a"), large)).Ok();
        var revision = (await cluster.Api.PutAsync(Routes.Key("b"), large)).Ok()["revision"].GetInt64();
        await Eventually.HoldsAsync(() => cluster.Nodes.All(node => node.Host!.Status.AppliedIndex.Value >= revision));
        await cluster.RestartAsync();
    }

    private static async Task PutRolesAsync(ClusterFixture cluster, params string[] names)
    {
        foreach (var name in names)
        {
            (await cluster.Api.PutAsync(Routes.Role(name), """{"grants":[]}""")).Ok();
            await InFilesAsync(cluster, name);
        }
    }

    private static Task InFilesAsync(ClusterFixture cluster, string role) => Eventually.HoldsAsync(() =>
        cluster.Service<AuditRecorder>().Logs
            .Any(log => log.Before(long.MaxValue, null, []).Any(entry => entry.Resource == $"{Roles}/{role}")));

    /// <summary>Requests each page from the next gateway, as a round-robin proxy does.</summary>
    private static async Task<List<Page<AuditEntry>>> ReadPagesAsync(QuorateClient[] gateways, int limit, DateTimeOffset? from = null)
    {
        List<Page<AuditEntry>> pages = [];
        do
        {
            Assert.InRange(pages.Count, 0, 20);
            var gateway = gateways[pages.Count % gateways.Length];
            pages.Add(await gateway.ListAuditAsync(resource: Roles, from: from, cursor: pages.LastOrDefault()?.NextCursor, limit: limit));
        }
        while (pages[^1].NextCursor is not null);
        return pages;
    }
}
