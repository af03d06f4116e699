using System.Net;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Quorate.Client;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Rounds;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>From a notification to its incident, through the API.</summary>
[Trait("Category", "Slow")]
public sealed class IncidentTests : IDisposable
{
    private const string ConsoleUrl = "https://console.example.org";

    private readonly Receiver _receiver = new();
    private readonly GatewayTime _time = new();
    private readonly List<HttpClient> _connections = [];

    public void Dispose()
    {
        _receiver.Dispose();
        _connections.ForEach(connection => connection.Dispose());
    }

    [Fact]
    public async Task Timeline_HasASilenceFromBeforeTheIncident_AlsoAfterItsEnd()
    {
        await using var cluster = await ClusterFixture.StartAsync(
            _time.Register, "--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1");
        var admin = Client(cluster);
        var silence = await admin.SilenceAsync(new(ProblemKinds.DeadLetters, 3_600_000), "planned");
        await admin.SilenceAsync(new(ProblemKinds.DeadLetters, 3_600_000, "another-queue"));
        await AddDeadLetterAsync(cluster, "mail");
        var store = cluster.Service<IncidentStore>();
        await _time.UntilAsync(() => store.All.Any(stored => stored.Incident.Silences is not null));

        await admin.DeleteSilenceAsync(silence.Id);

        var id = store.All.Single(stored => stored.Incident.Silences is not null).Incident.Id;
        var entries = (await admin.GetIncidentTimelineAsync(id)).Entries
            .Where(entry => entry.Event.Topic == "system.incident.silence").ToList();
        Assert.Equal(["incident.silenced", "incident.silence_deleted"], entries.Select(entry => entry.Event.Code));
        Assert.All(entries, entry => Assert.True(entry is { Actor: "admin", Relation: IncidentRelations.Incident }));
        Assert.Contains("planned", entries[0].Event.Message);

        // 0.9.0 did not store the time of creation.
        var undated = store.All.Single(stored => stored.Incident.Id == id).Incident with
        {
            Silences = [new(silence with { CreatedAt = null }, entries[1].Event.At, "admin")],
        };
        var events = IncidentSilence.EventsOf(undated, await admin.GetIncidentAsync(id), true, entries[1].Event.At);
        Assert.Equal(["incident.silence_deleted"], events.Select(item => item.Code));
    }

    [Fact]
    public async Task EachQueue_HasAnIncident_ThatChannelsLinkTo_RespectsGrants_AndSurvivesARestart()
    {
        string[] kinds = ["webhook", "grouped-webhook", "chat", "teams", "alertmanager"];
        await using var cluster = await ClusterFixture.StartAsync(
            _time.Register,
            "--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=200", $"--Alerts:ConsoleUrl={ConsoleUrl}",
            $"--Alerts:Channels={string.Join('\n', kinds.Select(kind => $"{kind} {kind} {_receiver.Address}{kind} info"))}");
        var (admin, developer, stranger) = (Client(cluster), await ClientAsync(cluster, "developer:mine"), await ClientAsync(cluster, "developer:other"));
        (await cluster.Api.PutAsync(Routes.Key("secret/config"), """{"value":1}""")).Ok();
        await AddDeadLetterAsync(cluster, "mine");
        await AddDeadLetterAsync(cluster, "secret");

        await _time.UntilAsync(() => Posted(ProblemKinds.DeadLetters).Count == 2);
        var ids = Posted(ProblemKinds.DeadLetters)
            .ToDictionary(alert => alert.Problem.Subject!, alert => alert.Group!.IncidentId!);
        var id = ids["secret"];
        await _time.UntilAsync(() => kinds.All(kind => _receiver.Bodies(kind == "alertmanager" ? "/alertmanager/api/v2/alerts" : $"/{kind}")
            .Exists(body => ids.Values.Any(
                each => body.Contains($"{ConsoleUrl}/alerts/incidents/{each}", StringComparison.Ordinal)))));
        foreach (var alert in Posted(ProblemKinds.DeadLetters))
        {
            Assert.True((await admin.GetIncidentAsync(alert.Id)).Incident is { State: IncidentStates.Open, AlertCount: 1,
                IsCauseKnown: false } found
                && found.Id == ids[alert.Problem.Subject!]);
        }

        var notes = Routes.IncidentNotes(id);
        (await cluster.Api.PostAsync(notes, """{"text":" "}""")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "text");
        (await cluster.Api.PostAsync(notes, """{"text":"secret <b>\n# bold"}""", (Headers.IdempotencyKey, "k"))).Ok();
        (await cluster.Api.PostAsync(notes, """{"text":"secret <b>\n# bold"}""", (Headers.IdempotencyKey, "k"))).Ok();
        (await cluster.Api.PostAsync(notes, """{"text":"another"}""", (Headers.IdempotencyKey, "k"))).Ok(HttpStatusCode.UnprocessableEntity);
        await admin.AcknowledgeIncidentAsync(id, "secret reason");

        var topics = cluster.Service<IncidentTopics>();
        var live = topics.Open(Topics.Incidents, "", new Rights("dev", [], [new(AccessAreas.Queues, AccessLevels.Read, "mine")]));
        object[] limited =
        [
            await developer.ListIncidentsAsync(), await developer.GetIncidentAsync(ids["mine"]),
            await developer.GetIncidentTimelineAsync(ids["mine"]), await developer.GetIncidentReportAsync(ids["mine"]),
            live.Snapshot().Payload, await developer.GetOpenIncidentsAsync(),
        ];
        (await cluster.Api.GetAsync($"{Routes.OpenIncidents}?system=misspelled")).Ok(HttpStatusCode.NotFound);
        var ofDeletedView = cluster.Service<OpenIncidentTopics>().Open(Topics.OpenIncidents, ":all/quorate/deleted");
        using var subscription = (IDisposable)ofDeletedView;
        Assert.Contains(id, JsonSerializer.Serialize(ofDeletedView.Since(ofDeletedView.Version)!.Payload));
        Assert.All(limited.Select(each => JsonSerializer.Serialize(each)), text => Assert.True(text.Contains("mine") && !text.Contains("secret"), text));
        Assert.Equal(ErrorCodes.IncidentNotFound, (await Assert.ThrowsAsync<QuorateException>(() => stranger.GetIncidentAsync(id))).Code);

        foreach (var queue in (string[])["mine", "secret"])
        {
            (await cluster.Api.PostAsync($"{Routes.Queue(queue)}/redrive", "{}")).Ok();
        }

        await _time.UntilAsync(() => Posted(ProblemKinds.DeadLetters).Count == 4);
        Assert.All(Posted(ProblemKinds.DeadLetters), alert => Assert.Equal(ids[alert.Problem.Subject!], alert.Group!.IncidentId));
        await Eventually.HoldsAsync(async () => await cluster.Service<IncidentArchive>().FindAsync(id, default) is { Notes.Count: 1 });
        await cluster.RestartAsync();
        await Eventually.HoldsAsync(() => !cluster.Cluster.IsReplaying);

        // The first use of the archive migrates it, which can outlast the timeline's timeout.
        admin = Client(cluster);
        IncidentTimeline? complete = null;
        await Eventually.HoldsAsync(async () =>
        {
            complete = await admin.GetIncidentTimelineAsync(id);
            return complete.ArchiveFailure is null;
        });
        var details = await admin.GetIncidentAsync(id);
        var timeline = complete!.Entries;
        var report = await admin.GetIncidentReportAsync(id);
        Assert.Equal((IncidentStates.Resolved, "admin", 1), (details.Incident.State, details.Incident.AcknowledgedBy, details.Notes.Count));
        Assert.Equal(4, timeline.Count(entry => entry is { Kind: IncidentEntryKinds.Alert, Event.Who: ProblemKinds.DeadLetters }));
        Assert.Equal(2, timeline.Count(entry => entry is { OperationId: "redriveQueue", Actor: "admin", Relation: IncidentRelations.Nearby }));
        Assert.Contains(timeline, entry => entry is { Kind: IncidentEntryKinds.Configuration, OperationId: "putKey", Actor: "admin" });
        Assert.Contains("> secret &lt;b&gt;  \n> \\# bold", report);
        Assert.Contains("The cause is not known. The symptom: Queue 'secret' had 1 dead letter.", report);
        Assert.Equal("queues/secret/redrive", Assert.Single(details.Repairs).Event.Subject);
        Assert.Contains("| near in time | leader |", report);
    }

    [RedisFact]
    public async Task AlertOnASystem_ThatARestartedGatewayCannotRead_KeepsFiring_UntilTheSystemIsDetachedOrTheRuleIsDisabled()
    {
        await using var redis = await RedisServer.StartAsync();
        await using var cluster = await ClusterFixture.StartAsync(
            _time.Register, "--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1");
        var admin = Client(cluster);
        await redis.SayAsync("CONFIG SET maxmemory 1");
        await admin.UpdateAlertRuleAsync(ProblemKinds.SystemDegraded, new(ForMs: 0));
        await admin.PutSystemAsync("kept", $"redis://{redis.Address}");
        await admin.PutSystemAsync("detached", $"redis://{redis.Address}");
        await _time.UntilAsync(async () => await FiringAsync("kept") && await FiringAsync("detached"));

        await redis.SayAsync("CONFIG SET requirepass changed");
        await cluster.RestartAsync();
        await Eventually.HoldsAsync(() => cluster.Cluster.IsCurrent());
        admin = Client(cluster);
        await _time.UntilAsync(
            async () => (await admin.ListSystemsAsync()).Items.Count(system => system.Freshness == SystemFreshness.Denied) == 2);
        await admin.DeleteSystemAsync("detached");

        await _time.UntilAsync(async () => !await FiringAsync("detached"));
        Assert.True(await FiringAsync("kept"));
        await admin.UpdateAlertRuleAsync(ProblemKinds.SystemDegraded, new(Enabled: false));
        await _time.UntilAsync(async () => !await FiringAsync("kept"));

        async Task<bool> FiringAsync(string system) => (await admin.ListAlertsAsync()).Items.Any(alert =>
            alert is { Rule: ProblemKinds.SystemDegraded, State: AlertStates.Firing } && alert.Problem.Target.System == system);
    }

    [Fact]
    public async Task LostQuorum_HasAnIncidentWithItsCauseAndActor_WhoseNotesAreReplicatedAfterwards()
    {
        await using var first = await ClusterFixture.StartAsync(
            _time.Register, "--Auth:Mode=Tokens", $"--Alerts:Channels=hook webhook {_receiver.Address}webhook");
        var client = Client(first);
        foreach (var rule in (string[])[ProblemKinds.NoQuorum, ProblemKinds.NodeAway])
        {
            (await first.Api.PutAsync(Routes.AlertRule(rule), """{"forMs":2000}""")).Ok();
        }

        first.UseProductionTimeout();
        await ActAsync("stop");
        await Eventually.HoldsAsync(() => Posted(ProblemKinds.NoQuorum).Exists(alert => alert.State == AlertStates.Firing) && first.Cluster.Leader is null);
        var id = Posted(ProblemKinds.NoQuorum)[^1].Group!.IncidentUrl!.Split("/alerts/incidents/")[1];
        await Eventually.HoldsAsync(async () => (await client.GetIncidentAsync(id)).Incident is { IsCauseKnown: true, Group.Nodes: ["n1", "n2", ..] });

        await client.AcknowledgeIncidentAsync(id);
        var noted = await client.AddIncidentNoteAsync(id, "Starting both nodes.");
        Assert.Equal((IncidentStates.Open, "admin", false), (noted.Incident.State, noted.Incident.AcknowledgedBy, noted.Incident.IsReplicated));
        Assert.Contains((await client.ListAlertsAsync()).Items, alert => alert is { Rule: ProblemKinds.NoQuorum, AcknowledgedBy: "admin" });
        Assert.Contains((await client.GetIncidentTimelineAsync(id)).Entries, entry => entry is { OperationId: "stopNode", Actor: "admin" });

        first.UseLongTimeout();
        await ActAsync("start");
        await _time.UntilAsync(
            async () => (await client.GetIncidentAsync(id)).Incident is { State: IncidentStates.Resolved, IsReplicated: true });
        await using var second = await ClusterFixture.JoinAsync(first, "--Auth:Mode=Tokens");
        await Eventually.HoldsAsync(() =>
            second.Service<IncidentStore>().Find(id)?.Incident is { Notes: [{ Text: "Starting both nodes." }], Acknowledgements.Count: 1 });

        Task ActAsync(string action) => Task.WhenAll(first.Api.PostAsync(Routes.NodeFault("n1", action)), first.Api.PostAsync(Routes.NodeFault("n2", action)));
    }

    [Fact]
    public async Task ArchivedIncidents_AreListedPageByPage_AndAcceptNotes()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100");
        var (client, region, now) = (Client(cluster), cluster.Service<RegionSet>().First.Id, DateTimeOffset.UtcNow);
        foreach (var i in Enumerable.Range(1, 5))
        {
            var alert = IncidentModelTests.Alert($"a{i}", ProblemKinds.DeadLetters, $"archived{i}")
                with { State = AlertStates.Resolved, ResolvedAt = now.AddHours(-(i / 2)) };
            var incident = new Incident($"f{i}", [new(alert)]);
            Incident[] versions = [incident, incident with { Notes = [new("1", now, "ann", "Later.")] }];
            cluster.Service<ArchiveIntake>().Add(versions.SelectMany(version => IncidentArchive.RowsOf(version, region, alert.ResolvedAt.Value)));
        }

        await Eventually.HoldsAsync(async () => (await client.ListIncidentsAsync(search: "archived")).Items.Count(incident => incident.NoteCount == 1) == 5);
        Assert.Equal(["Later.", "Even later."], (await client.AddIncidentNoteAsync("a3", "Even later.")).Notes.Select(note => note.Text));

        var (listed, cursor) = (new List<string>(), default(string));
        do
        {
            var page = await client.ListIncidentsAsync(IncidentStates.Resolved, "archived", cursor, limit: 2);
            listed.AddRange(page.Items.Select(incident => incident.Id));
            cursor = page.NextCursor;
        }
        while (cursor is not null);

        Assert.Equal(["f1", "f3", "f2", "f5", "f4"], listed);
        Assert.Empty((await client.ListIncidentsAsync(IncidentStates.Open, "archived")).Items);
        (await cluster.Api.GetAsync(Routes.IncidentTimeline("f5"))).Ok();
        (await cluster.Api.GetAsync(Routes.IncidentReport("f5"))).Ok();
        (await cluster.Api.GetAsync(Routes.Incident("f6"))).Problem(HttpStatusCode.NotFound, ErrorCodes.IncidentNotFound);
        (await cluster.Api.GetAsync($"{Routes.Incidents}?cursor=YQ")).Problem(HttpStatusCode.BadRequest, ErrorCodes.InvalidArgument, "cursor");
    }

    [Fact]
    public async Task RestrictedViewer_SeesOnlyTheAcknowledgementsOfItsAlerts_AndADamagedFileIsSkipped()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", "--Archive:Enabled=false");
        var mine = IncidentModelTests.Alert("a1", ProblemKinds.DeadLetters, "mine") with { AcknowledgedBy = "ann" };
        var other = IncidentModelTests.Alert("a2", ProblemKinds.DeadLetters, "secret") with { AcknowledgedBy = "sam" };
        var at = mine.Problem.Since;
        var incident = new Incident("a1", [new(mine), new(other)]) { Acknowledgements = [new(at, "ann", null), new(at.AddSeconds(1), "sam", null)] };
        incident = incident with { Notes = [new("1", at, "sam", "It names the secret queue.")] };
        var rights = new Rights("dev", [], [new(AccessAreas.Queues, AccessLevels.Read, "mine")]);

        var details = cluster.Service<IncidentViews>().Of(new(incident, IsReplicated: true), rights)!;
        var timeline = await cluster.Service<IncidentTimelines>().ReadAsync(incident, details, rights, default);

        Assert.Equal(("ann", 0), (details.Incident.AcknowledgedBy, details.Notes.Count));
        Assert.Equal(["ann"], timeline.Entries.Select(entry => entry.Actor).OfType<string>());

        await StopIncidentWritersAsync(cluster);
        var saved = JsonSerializer.Serialize(new StoredIncident(incident, IsReplicated: false), ContractJson.Options);
        await File.WriteAllTextAsync(
            Path.Combine(cluster.Service<ClusterOptions>().DataDirectory, "incidents.json"),
            $$$"""[null,{},{"incident":{"id":"b","alerts":[]}},{{{saved}}}]""");
        Assert.Equal("a1", Assert.Single(ActivatorUtilities.CreateInstance<IncidentStore>(cluster.Service<IServiceProvider>()).All).Incident.Id);
    }

    [Fact]
    public async Task Timeline_OfABusyPeriod_HasTheNearestKeyWritesThatTheViewerMayRead()
    {
        await using var cluster = await ClusterFixture.StartAsync("--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100");
        var (region, start) = (cluster.Service<RegionSet>().First.Id, DateTimeOffset.UtcNow.AddHours(-2));
        var alert = IncidentModelTests.Alert("a1", ProblemKinds.DeadLetters, "mine") with { State = AlertStates.Resolved, ResolvedAt = start.AddMinutes(10) };
        var incident = new Incident("a1", [new(alert with { Problem = alert.Problem with { Since = start } })]);
        cluster.Service<ArchiveIntake>().Add(Enumerable.Range(-500, 1000).SelectMany(second => ArchiveIntake.RowsOf(
            region,
            new(0, start.AddSeconds(second), TopicAt(second), ProblemSeverities.Info, second == -140 ? "mine" : "k", ""),
            isMark: false)));
        await Eventually.HoldsAsync(async () => (await ReadAsync(Rights.All)) is { Truncated: true } read && read.Entries.Any(entry => SecondOf(entry) == 490));

        var all = (await ReadAsync(Rights.All)).Entries.Where(entry => entry.Relation == IncidentRelations.Nearby).ToLookup(IncidentEntries.IsKeyWrite);
        var limited = await ReadAsync(new("dev", [], [new(AccessAreas.Data, AccessLevels.Read, "mine")]));

        Assert.Equal(Enumerable.Range(-25, 51).Except([-10]), all[true].Select(SecondOf));
        Assert.Equal(Enumerable.Range(0, 10).Select(i => (100 * i) - 410), all[false].Select(SecondOf));
        Assert.Equal(-140, SecondOf(Assert.Single(limited.Entries, IncidentEntries.IsKeyWrite)));

        static string TopicAt(int second) => (second + 1000) % 100 == 90 ? "system.queue.changed" : IncidentEntries.KeyTopic;

        int SecondOf(IncidentEntry entry) => (int)Math.Round((entry.Event.At - start).TotalSeconds);

        // A stalled archive exceeds the timeline's timeout, which the timeline reports.
        async Task<IncidentTimeline> ReadAsync(Rights rights)
        {
            var (timelines, details) = (cluster.Service<IncidentTimelines>(), cluster.Service<IncidentViews>().Of(new(incident, true), rights)!);
            IncidentTimeline? timeline = null;
            await Eventually.HoldsAsync(async () => (timeline = await timelines.ReadAsync(incident, details, rights, default)).ArchiveFailure is null);
            return timeline!;
        }
    }

    internal static async Task AddDeadLetterAsync(ClusterFixture cluster, string queue)
    {
        // The queue has no consumer. On a slow machine, that alert would fire after a redrive and join the incident.
        (await cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.QueueUnattended), """{"enabled":false}""")).Ok();
        await cluster.Api.PutAsync(Routes.Queue(queue), """{"maxDeliveries":1}""");
        await cluster.Api.PostAsync($"{Routes.Queue(queue)}/messages", """{"messages":[{"body":1}]}""");
        var receipt = (await cluster.Api.PostAsync($"{Routes.Queue(queue)}/dequeue", "{}"))["messages"][0].GetProperty("receipt");
        (await cluster.Api.PostAsync($"{Routes.Queue(queue)}/nack", $$"""{"receipts":["{{receipt}}"]}""")).Ok();
    }

    /// <summary>Stops the loops that replace <c>incidents.json</c>.</summary>
    internal static async Task StopIncidentWritersAsync(ClusterFixture cluster)
    {
        foreach (var loop in cluster.Service<IEnumerable<IHostedService>>().Where(each => each is AlertRound or IncidentReplicator))
        {
            await loop.StopAsync(default);
        }
    }

    private QuorateClient Client(ClusterFixture cluster, string? token = null)
    {
        _connections.Add(new HttpClient { BaseAddress = cluster.Address });
        return new QuorateClient(_connections[^1], token ?? cluster.Token);
    }

    private async Task<QuorateClient> ClientAsync(ClusterFixture cluster, string role)
    {
        var account = Routes.Account(role.Replace(':', '-'));
        (await cluster.Api.PutAsync(account, $$"""{"roles":["{{role}}"]}""")).Ok();
        return Client(cluster, (await cluster.Api.PostAsync($"{account}/tokens", "{}"))["token"].GetString());
    }

    /// <summary>A notification can be delivered twice.</summary>
    private List<AlertView> Posted(string rule) =>
    [
        .. _receiver.Bodies("/webhook").Select(body => JsonSerializer.Deserialize<AlertView>(body, ContractJson.Options)!)
            .Where(alert => alert.Rule == rule).DistinctBy(alert => (alert.Id, alert.State)),
    ];
}
