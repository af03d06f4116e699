using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Gateway.Operations.Overview;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Records;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>What the page and the report of a given incident contain. Each test uses its own period, so that they can share an archive.</summary>
public sealed class IncidentTimelineTests(IncidentTimelineTests.Fixture fixture) : IClassFixture<IncidentTimelineTests.Fixture>
{
    private ClusterFixture Cluster => fixture.Cluster;

    private string Region => Cluster.Service<RegionSet>().First.Id;

    [Fact]
    public async Task BusyApplication_DoesNotDisplaceAnOperatorsEarlierWrites()
    {
        var start = DateTimeOffset.UtcNow.AddHours(-2);
        var writes = Enumerable.Range(1, 200).Select(i => Action(-3 * i, "app", "putKey", $"kv/session-{i}")).Append(Action(-500, "ann", "putKey", "kv/limit"));
        var declarations = Enumerable.Range(-200, 400).Select(second => Action(second, "app", "putQueue", $"queues/q{second}"));
        Archive(RecordKinds.KeyWriter, writes);
        Archive(RecordKinds.Activity, declarations.Concat(Enumerable.Range(400, 150).Select(second => Action(second, "app", "putQueue", "queues/q"))));
        Cluster.Service<ArchiveIntake>().Add(Enumerable.Range(-400, 1000).Select(second => Change(second, IncidentEntries.KeyTopic, $"k{second}"))
            .Append(Change(-450, "system.lock.forced", "deploy")).SelectMany(change => ArchiveIntake.RowsOf(Region, change, isMark: false)));

        IncidentTimeline timeline = null!;
        await Eventually.HoldsAsync(async () => (timeline = await ReadAsync(Of(Alert("a1", "mail", start, 600)))).Entries
            .Any(entry => entry is { Kind: IncidentEntryKinds.Action, Event.Subject: "deploy" }));

        Assert.Contains(timeline.Entries, entry => entry is { Actor: "ann", Event.Subject: "kv/limit" });
        Assert.Equal((true, 50), (timeline.Truncated, timeline.Entries.Count(IncidentEntries.IsKeyWrite)));

        IncidentEntry Action(int second, string actor, string operation, string resource) =>
            IncidentEntries.OfAction(start.AddSeconds(second), Region, actor, operation, resource, "done", null);

        EventView Change(int second, string topic, string subject) => new(0, start.AddSeconds(second), topic, ProblemSeverities.Info, subject, "Changed.");

        void Archive(string kind, IEnumerable<IncidentEntry> entries) =>
            Cluster.Service<ArchiveIntake>().Add(entries.Select(entry => RecordRow.Of(kind, Region, entry.Event.At, entry.Actor!, entry)));
    }

    [Fact]
    public async Task WritesBeyondAnAccountsAllowance_TruncateTheTimeline()
    {
        var incident = Of(Alert("a1", "mail", DateTimeOffset.UtcNow.AddMinutes(-1), null));
        Assert.False((await ReadAsync(incident)).Truncated);

        // An account has 20 entries per minute. Redrives have no second record that could fill the timeline.
        (await Cluster.Api.PutAsync(Routes.Queue("mail"), "{}")).Ok();
        foreach (var _ in Enumerable.Range(0, 70))
        {
            (await Cluster.Api.PostAsync($"{Routes.Queue("mail")}/redrive", "{}")).Ok();
        }

        await Eventually.HoldsAsync(async () => (await ReadAsync(incident)).Truncated);
        Assert.DoesNotContain((await ReadAsync(incident)).Entries, entry => entry.Relation == ActivityRecorder.Omitted);
    }

    [Fact]
    public async Task Problem_ThatARestartedGatewayRaisedAgain_IsListedOnce_AndALaterRecurrenceSeparately()
    {
        var start = DateTimeOffset.UtcNow.AddHours(-4);
        var (first, again) = (Alert("a1", "mail", start, 60) with { AcknowledgedBy = "ann" }, Alert("a2", "mail", start.AddSeconds(30), 40));
        var incident = Of(first, again, Alert("a3", "mail", start.AddSeconds(100), null), Alert("a4", "mail", start.AddSeconds(110), 10));

        var details = DetailsOf(incident);
        var timeline = await ReadAsync(incident with { Alerts = [.. incident.Alerts.Take(2)] });

        Assert.Equal(
            [(start, start.AddSeconds(70), "ann"), (start.AddSeconds(100), null, null)],
            details.Alerts.Select(alert => (alert.Problem.Since, alert.ResolvedAt, alert.AcknowledgedBy)));
        Assert.Equal((2, 1, false), (details.Incident.AlertCount, details.Incident.FiringCount, details.Incident.IsRestricted));
        Assert.Equal([start, start.AddSeconds(70)], timeline.Entries.Select(entry => entry.Event.At));
    }

    [Fact]
    public void OpenIncident_IsNamedAfterAnObjectThatStillFires()
    {
        var start = DateTimeOffset.UtcNow.AddHours(-8);

        var details = DetailsOf(Of(Alert("a1", "billing", start, 60), Alert("a2", "mail", start.AddSeconds(1), null)));

        Assert.Contains("dead_letters mail.", details.Incident.Group.Message);
        Assert.Equal(["billing", "mail"], details.Alerts.Select(alert => alert.Problem.Subject));
    }

    [Fact]
    public async Task Story_OmitsOtherIncidents_AndTheirEntriesAboutTheSameObjects()
    {
        var start = DateTimeOffset.UtcNow.AddHours(-10);
        var outage = Of(During("q1", ProblemKinds.NoQuorum, null, 0, 60));
        var group = Of(During("g1", ProblemKinds.ReaderStuck, "shop/billing/orders", 0, 60));
        AlertView[] others =
        [
            During("o1", ProblemKinds.NodeAway, "n3", -540, -480),
            During("o2", ProblemKinds.ReaderStuck, "shop/audit/orders", 10, 20),
            During("o3", ProblemKinds.DiskSlow, "n3", 100, 110),
        ];
        foreach (var other in others)
        {
            Cluster.Service<IncidentStore>().Merge(Of(other));
        }

        IncidentEntry[] actions =
            [Act(-542, "n3/stop"), Act(-479, "n3/start"), Act(-3, "n1/stop"), Act(58, "n1/start")];
        Cluster.Service<ArchiveIntake>().Add(
            actions.Select(entry => RecordRow.Of(RecordKinds.Activity, Region, entry.Event.At, "ann", entry)));
        await Eventually.HoldsAsync(async () => (await ReadAsync(outage)).Entries.Count(IsAction) == actions.Length);

        Assert.Equal(["lab/nodes/n1/stop", null, "lab/nodes/n1/start", null], await StoryAsync(outage));
        Assert.Equal(["shop/billing/orders", "shop/billing/orders"], await StoryAsync(group));

        static bool IsAction(IncidentEntry entry) => entry.Actor == "ann";

        async Task<IEnumerable<string?>> StoryAsync(Incident incident) =>
            (await ReadAsync(incident)).Entries.Where(entry => entry.IsRelated).Select(entry => entry.Event.Subject);

        IncidentEntry Act(int second, string path) => IncidentEntries.OfAction(
            start.AddSeconds(second), Region, "ann", "actOnNode", $"lab/nodes/{path}", "done", null);

        AlertView During(string id, string kind, string? subject, int from, int to)
        {
            var alert = IncidentModelTests.Alert(id, kind, subject);
            var problem = alert.Problem with { Region = Region, Since = start.AddSeconds(from) };
            return alert with { Problem = problem, State = AlertStates.Resolved, ResolvedAt = start.AddSeconds(to) };
        }
    }

    [Fact]
    public async Task Story_OfAnOutage_OmitsEarlierEditsOfItsVictims()
    {
        var start = DateTimeOffset.UtcNow.AddHours(-12);
        var victim = Alert("v1", "print", start, 60);
        victim = victim with { Problem = victim.Problem with { Region = Region } };
        var outage = victim.Problem with { Kind = ProblemKinds.NoQuorum, Subject = null };
        var cause = victim with { Id = "c1", Problem = outage.Completed() };
        var edit = IncidentEntries.OfAction(start.AddMinutes(-9), Region, "ann", "putQueue", "queues/print", "done", null);
        Cluster.Service<ArchiveIntake>().Add([RecordRow.Of(RecordKinds.Activity, Region, edit.Event.At, "ann", edit)]);

        await Eventually.HoldsAsync(async () => (await ReadAsync(Of(victim))).Entries[0] is { Actor: "ann", IsRelated: true });
        Assert.True((await ReadAsync(Of(cause, victim))).Entries[0] is { Actor: "ann", IsRelated: false });
    }

    [Fact]
    public async Task FurtherObject_WithAKnownKindOfProblem_GetsAnEarlySnapshotForTheScrubber()
    {
        var (intake, start) = (new ArchiveIntake(Cluster.Service<ArchiveIntake>().Options with { Interval = TimeSpan.FromSeconds(5) }), DateTimeOffset.UtcNow);
        using var recording = ActivatorUtilities.CreateInstance<RecordingLog>(Cluster.Service<IServiceProvider>(), intake);
        var history = ActivatorUtilities.CreateInstance<OverviewHistory>(Cluster.Service<IServiceProvider>(), intake, recording);
        var seconds = new List<long>();

        // A starting gateway archives two readings.
        await Eventually.HoldsAsync(() => Add(0, "billing") == 2);
        Add(5, "billing", "mail");
        Add(10, "billing", "mail");
        await Eventually.HoldsAsync(() => Add(15, "billing", "mail") == 3);

        Assert.Equal([0, 0, 15], seconds);

        int Add(int second, params string[] queues)
        {
            history.Add(new(start.AddSeconds(second), false, [], [.. queues.Select(queue => new CountedProblem(Alert("a", queue, start, null).Problem, 1))]));
            seconds.AddRange(intake.Take(Region, start).Records.Where(row => row.Kind == RecordKinds.Overview)
                .Select(row => (row.At - start.ToUnixTimeMilliseconds()) / 1000));
            return seconds.Count;
        }
    }

    [Theory]
    [InlineData("a | b\r\n## Cause\n\n| x |\n|---|")]
    [InlineData("```\nSystem.Exception: <null>\n    at List`1.Add(T item)\n```")]
    [InlineData("[ticket]: https://example.org\n<!-- C:\\temp\\|")]
    public async Task Report_KeepsItsStructure_WhateverUsersWrote(string text)
    {
        var alert = Alert("a1", text, DateTimeOffset.UtcNow.AddHours(-6), 60);
        var at = alert.Problem.Since;
        var incident = Of(alert with { Problem = alert.Problem with { Advice = text } })
            with { Notes = [new("1", at, text, text)], Acknowledgements = [new(at, text, text)] };

        var lines = IncidentReport.Of(DetailsOf(incident), await ReadAsync(incident), text, null).Split('\n').Select(line => Regex.Replace(line, @"\\.", ""))
            .ToList();

        Assert.Equal(["## Cause", "## Affected", "## Timeline", "## Notes"], lines.Skip(1).Where(line => line.StartsWith('#')).Take(4));
        Assert.Equal(Enumerable.Repeat(8, 3 + 5), lines.Where(line => line.Contains('|')).Select(line => line.Count(each => each == '|')));
        Assert.DoesNotContain(lines, line => Regex.IsMatch(line, @"[`<\[\r]|://|> #"));
    }

    private static Incident Of(params AlertView[] alerts) => new(alerts[0].Id, [.. alerts.Select(alert => new IncidentAlert(alert))]);

    /// <param name="seconds">Null while it fires.</param>
    private static AlertView Alert(string id, string queue, DateTimeOffset since, int? seconds)
    {
        var alert = IncidentModelTests.Alert(id, ProblemKinds.DeadLetters, queue);
        alert = alert with { Problem = alert.Problem with { Since = since } };
        return seconds is null ? alert : alert with { State = AlertStates.Resolved, ResolvedAt = since.AddSeconds(seconds.Value) };
    }

    private IncidentDetails DetailsOf(Incident incident) => Cluster.Service<IncidentViews>().Of(new(incident, IsReplicated: true), Rights.All)!;

    private Task<IncidentTimeline> ReadAsync(Incident incident) =>
        Cluster.Service<IncidentTimelines>().ReadAsync(incident, DetailsOf(incident), Rights.All, default);

    public sealed class Fixture : IAsyncLifetime
    {
        public ClusterFixture Cluster { get; private set; } = null!;

        public async Task InitializeAsync() =>
            Cluster = await ClusterFixture.StartAsync("--Auth:Mode=Tokens", "--Cluster:Embedded:Nodes=1", "--Archive:IntervalMs=100");

        public Task DisposeAsync() => Cluster.DisposeAsync();
    }
}
