using Quorate.Gateway.Operations.Alerts;
using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Incidents;
using Quorate.Server.Platform.Hosting;
using Xunit.Abstractions;

namespace Quorate.Gateway.Tests.Incidents;

/// <summary>
/// Plays random overlapping faults, restarts, changes of the gateway and silences, and a healthy day, through a
/// <see cref="RoundHarness"/>.
/// <c>ROUND_SEEDS</c> sets the number of seeds.
/// </summary>
public sealed class SeededRoundTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int Steps = 24;

    // The seconds of one step. A fault begins at 0, and has been notified and has its peak stored before the restart.
    private const int EffectAt = 2, NodeAlertsAt = 5, SteadyAt = 12, SilenceAt = 20, RestartAt = 24, StepSeconds = 40;

    /// <summary>The seconds after which a flapping problem counts as gone.</summary>
    private const int Quiet = 320;

    /// <summary>The time for which two gateways run during a day, before the older one leaves.</summary>
    private const int OverlapSeconds = 300;

    /// <summary>For each fault of a day: its rule, and the most simulated seconds until its notification.</summary>
    private static readonly Dictionary<RealFault, (string Rule, int Seconds)> Promised = new()
    {
        [RealFault.JobFails] = (ProblemKinds.JobsFailed, 35),
        [RealFault.WorkersDie] = (ProblemKinds.JobsUnattended, 95),
        [RealFault.GroupLeaves] = (ProblemKinds.ReaderStuck, 360),
        [RealFault.SlowCommitterHangs] = (ProblemKinds.ReaderStuck, 360),
        [RealFault.AssignedConsumerStops] = (ProblemKinds.ReaderStuck, 360),
        [RealFault.NodeCrashes] = (ProblemKinds.NodeAway, 10),
        [RealFault.NodeDoesNotReturn] = (ProblemKinds.NodeAway, 125),
        [RealFault.QuorumIsLost] = (ProblemKinds.NoQuorum, 10),
        [RealFault.RedisIsUnreachable] = (ProblemKinds.SystemAway, 45),
        [RealFault.RedisIsFull] = (ProblemKinds.SystemDegraded, 65),
        [RealFault.RedisIsFullAndBusy] = (ProblemKinds.SystemDegraded, 65),
        [RealFault.BrokerStaysDown] = (ProblemKinds.SystemDegraded, 245),
    };

    private readonly StagedFaults _faults = new();
    private readonly RoundHarness _round = new();
    private readonly List<(Fault Like, DateTimeOffset Until, bool IsOfIncident)> _silences = [];
    private DateTimeOffset? _leavesAt;

    public static TheoryData<int> Seeds => SeedsOr(3);

    public static TheoryData<int> DaySeeds => SeedsOr(1);

    private IncidentStore Store => _round.Store;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _round.DisposeAsync();

    [Theory]
    [MemberData(nameof(Seeds))]
    [Trait("Category", "Slow")]
    public async Task IncidentsAndNotifications_MatchTheInjectedFaults(int seed)
    {
        var random = new Random(seed);
        var script = new FaultScript(_faults, random);
        await _round.StartAsync(() => _faults.Areas);
        (await _round.Cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.QueueUnattended), """{"forMs":7000}""")).Ok();
        (await _round.Cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.ReaderStuck), """{"forMs":12000}""")).Ok();
        (await _round.Cluster.Api.PutAsync(Routes.AlertRule(ProblemKinds.SystemDegraded), """{"forMs":7000}""")).Ok();
        for (var step = 0; step < Steps; step++)
        {
            if (step % 3 == 1)
            {
                script.ToggleWrites(_round.Now);
            }

            await PlayStepAsync(script, random);
        }

        script.EndAll(_round.Now);
        await _round.RunAsync(Quiet);

        var recorded = _round.Incidents.ToDictionary(each => each.Incident.Id);
        var injected = _faults.All.Select(fault => fault.Incident).Distinct().ToList();
        AssertSame(injected.Select(Expected), recorded.Values.Select(Actual));

        var sent = _round.Posted;
        AssertSame(
            _faults.All.Where(fault => fault.IsNotified).SelectMany(MessagesOf),
            sent.Select(alert =>
                $"{alert.State} {Described(alert)} in {Actual(recorded[Store.Find(alert.Group!.IncidentId!)!.Incident.Id])}"));
        Assert.All(sent.Where(alert => alert.ResolvedAt is not null),
            alert => Assert.DoesNotMatch(" (is|are|has) ", alert.Group!.Summary));

        // The pager has each notified incident, and the last event of each key resolves it.
        AssertSame(
            injected.Where(incident => incident.Exists(fault => fault.IsNotified)).Select(Expected),
            _round.Paged.Where(each => each.Action == "trigger").Select(each => Actual(recorded[each.Incident.Id])).Distinct());
        Assert.Empty(OpenAtThePager());
        Assert.StartsWith("[resolved]", _round.Chat[^1]);

        static string Described(AlertView alert)
        {
            var problem = alert.Problem;
            var cause = alert.Rule == ProblemKinds.SystemDegraded ? problem.Cause : null;
            return alert.ResolvedAt is null
                ? $"{Name(alert.Rule, problem.Subject, problem.Since)} {cause}"
                : Actual(alert);
        }

        static IEnumerable<string> MessagesOf(Fault fault)
        {
            var name = Name(fault.Rule, fault.Subject, fault.From);
            foreach (var cause in new[] { fault.Cause, fault.OtherCause }.Distinct())
            {
                yield return $"firing {name} {cause} in {Expected(fault.Incident)}";
            }

            yield return $"resolved {Expected(fault)} in {Expected(fault.Incident)}";
        }
    }

    [Theory]
    [MemberData(nameof(DaySeeds))]
    [Trait("Category", "Slow")]
    public async Task HealthyDay_BesideADormantPast_NotifiesNobody(int seed)
    {
        var day = new SimulatedDay(_round.Now, new Random(seed)) { Dormant = TimeSpan.FromDays(1) };
        var midnight = _round.Now;
        await _round.StartAsync(day.Areas);

        await PlayAsync(day, midnight, SimulatedDay.Seconds);

        Assert.Empty(_round.Incidents.Select(each => $"{each.Incident.Start:T} {each.Incident.Group.Message}"));
    }

    /// <summary>
    /// The old faults have filled the alerts of their rules. Prints the simulated seconds from each new fault to its
    /// notification.
    /// </summary>
    [Theory]
    [MemberData(nameof(DaySeeds))]
    [Trait("Category", "Extended")]
    public async Task EachFault_InThatDay_IsNotifiedInTime_AndResolvedAfterwards(int seed)
    {
        var random = new Random(seed);
        var day = new SimulatedDay(_round.Now, random);
        var midnight = _round.Now;
        await _round.StartAsync(day.Areas);
        foreach (var (index, (fault, (rule, limit))) in Promised.OrderBy(_ => random.Next()).Index())
        {
            // The faults begin after the nightly batch, and are further apart than a problem that returns.
            await PlayAsync(day, midnight, (3 * 3600) + (index * 1800) + random.Next(600));
            var (began, sent) = (_round.Now, _round.Posted.Count);
            day.Fault = fault;
            while (!_round.Posted.Skip(sent).Any(alert => alert.Rule == rule) && _round.Now <= began.AddSeconds(limit))
            {
                await _round.RunAsync(1);
            }

            // The clock has passed the round that sent it.
            var seconds = (_round.Now - began).TotalSeconds - 1;
            output.WriteLine($"{fault}: {seconds} s");
            Assert.True(seconds < limit, $"{fault} was not notified within {limit} s.");
            day.Fault = null;
        }

        await PlayAsync(day, midnight, (int)(_round.Now - midnight).TotalSeconds + 600);
        Assert.Equal(Promised.Count, _round.Incidents.Count(each => each.Incident.End is not null));

        // Each of the three rules has alerted 20 old problems, once.
        Assert.Equal(60, OpenAtThePager().Count());
        Assert.Equal(60, _round.Posted.Count(alert => SimulatedPast.Has(alert.Problem)));
    }

    [Fact]
    public async Task Alert_ThatARestartLost_IsResolvedAtThePager()
    {
        await _round.StartAsync(() => _faults.Areas);
        var alert = IncidentModelTests.Alert("lost", ProblemKinds.NoQuorum, null, ProblemSeverities.Critical);
        var problem = alert.Problem with { Region = _round.Cluster.Service<RegionSet>().First.Id, Since = _round.Now };
        Store.Merge(new Incident(alert.Id, [new(alert with { Problem = problem })]));

        await _round.RunAsync(StepSeconds);

        Assert.Equal("resolve", Assert.Single(_round.Paged).Action);
        Assert.Equal(AlertEndings.Unobserved, _round.Incidents[0].Alerts[0].Ending!.Code);
    }

    private static TheoryData<int> SeedsOr(int count) =>
        [.. Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("ROUND_SEEDS"), out var set) ? set : count)];

    private static void AssertSame(IEnumerable<string> expected, IEnumerable<string> actual)
    {
        var extra = actual.ToList();
        var missing = expected.Where(each => !extra.Remove(each)).ToList();
        Assert.True(
            missing.Count + extra.Count == 0, $"Missing:\n{string.Join('\n', missing)}\nUnexpected:\n{string.Join('\n', extra)}");
    }

    private static bool Fires(Incident incident, Fault fault) =>
        incident.Firing().Any(alert => alert.Rule == fault.Rule && alert.Problem.Subject == fault.Subject);

    private static bool Has(Incident incident, Fault fault) =>
        incident.Views().Any(alert => alert.Rule == fault.Rule && alert.Problem.Subject == fault.Subject);

    private static string Name(string rule, string? subject, DateTimeOffset from) => $"{rule} {subject} {from:mm:ss}";

    private static string Expected(Fault fault) =>
        $"{Name(fault.Rule, fault.Subject, fault.From)}-{fault.To:mm:ss} peak {fault.Peak}";

    private static string Actual(AlertView alert) =>
        $"{Name(alert.Rule, alert.Problem.Subject, alert.Problem.Since)}-{alert.ResolvedAt:mm:ss} peak {alert.Problem.Value}";

    private static string Expected(List<Fault> incident)
    {
        var cause = FaultScript.CauseOf(incident);
        var peak = incident.Where(fault => (fault.Rule, fault.Subject) == (cause.Rule, cause.Subject)).Max(fault => fault.Peak);
        var start = incident.Min(fault => fault.From);
        return $"{Name(cause.Rule, cause.Subject, start)}-{incident.Max(fault => fault.To):mm:ss} peak {peak}"
            + $" [{string.Join(", ", incident.Select(Expected).Order())}]";
    }

    private static string Actual(IncidentDetails details)
    {
        var incident = details.Incident;
        var cause = incident.Group.Items[0];
        return $"{Name(cause.Kind, cause.Subject, incident.Start)}-{incident.End:mm:ss} peak {cause.Value}"
            + $" [{string.Join(", ", details.Alerts.Select(Actual).Order())}]";
    }

    /// <summary>Plays the day until one of its seconds. While nothing is found, there is one round for every 10 seconds.</summary>
    private async Task PlayAsync(SimulatedDay day, DateTimeOffset midnight, int until)
    {
        while (_round.Now < midnight.AddSeconds(until))
        {
            var before = _round.Now;
            await _round.RunAsync(1);
            var isIdle = _round.Service<HealthMonitor>().Verdicts.All(verdict => SimulatedPast.Has(verdict.Problem))
                && _round.Service<AlertLedger>().Read().Values.All(alert => SimulatedPast.Has(alert.Value.View.Problem));
            var isNearEnd = _round.Now.AddSeconds(10) >= midnight.AddSeconds(until);
            _round.Now += TimeSpan.FromSeconds(isIdle && !isNearEnd ? 9 - (before.Second % 10) : 0);
            if (_round.Now >= _leavesAt)
            {
                _round.Leave();
                _leavesAt = null;
            }

            if (Array.Exists(day.GatewayRestarts,
                second => midnight.AddSeconds(second) is var at && at > before && at <= _round.Now))
            {
                _round.Restart();
                _round.Join();
                _leavesAt = _round.Now.AddSeconds(OverlapSeconds);
            }
        }
    }

    private async Task PlayStepAsync(FaultScript script, Random random)
    {
        var end = _round.Now.AddSeconds(StepSeconds);
        Action<DateTimeOffset> change = random.Next(3) == 0 ? script.ChangeNodes : now => script.Toggle(now);
        change(_round.Now);
        var changesGateway = random.Next(4) == 0;
        if (changesGateway)
        {
            _round.Join();
        }

        for (var second = 0; second < SteadyAt; second++)
        {
            // Failed jobs fire at once, and therefore before an outage that began 2 seconds earlier.
            if (second == EffectAt && _faults.All.LastOrDefault() is { Rule: ProblemKinds.SystemAway, To: null } outage
                && outage.From.AddSeconds(EffectAt) == _round.Now)
            {
                script.Toggle(_round.Now, only: fault => fault.Subject == $"{outage.Subject}/bull:mail");
            }

            script.ChangeValues();
            await _round.RunAsync(1);
            if (changesGateway && second == NodeAlertsAt)
            {
                await _round.SplitAlertsAsync(first: 0);
            }
        }

        await _round.RunAsync(SilenceAt - SteadyAt - 1);
        NoteNotified();
        await _round.RunAsync(1);
        if (random.Next(2) == 0 && _faults.All.Count > 0)
        {
            await SilenceAsync(random);
        }

        await _round.RunAsync(RestartAt - SilenceAt);
        if (changesGateway)
        {
            AssertSame(ProblemsAt(gateway: 0), ProblemsAt(gateway: 1));
            _round.Leave();
        }
        else if (random.Next(3) == 0)
        {
            _round.Now += TimeSpan.FromSeconds(random.Next(4));
            _round.Restart();
            _faults.AreUnknown = true;
            await _round.RunAsync(random.Next(6, 9));
            _faults.AreUnknown = false;
        }

        await _round.RunAsync((int)(end - _round.Now).TotalSeconds);
        output.WriteLine(
            $"{_round.Now:mm:ss} {string.Join(", ", _faults.Active.Select(each => Name(each.Rule, each.Subject, each.From)))}");
        NoteNotified();

        // The pager also keeps an incident open whose problem comes and goes.
        var paged = OpenAtThePager();
        Assert.All(
            _faults.Active.Where(fault => fault.IsNotified),
            fault => Assert.Contains(paged, incident => Fires(incident, fault)));
        Assert.All(
            paged.Where(incident => !_faults.All.Exists(fault => HasMoved(fault) && Has(incident, fault))),
            incident => Assert.False(_round.Now - incident.End() > TimeSpan.FromSeconds(Quiet)));
        await _round.Service<AlertKeeper>().BeatAsync(default);
    }

    /// <summary>Silences a fault for the rest of its incident, or its rule and subject for a few steps.</summary>
    private async Task SilenceAsync(Random random)
    {
        var fault = _faults.All[^random.Next(1, Math.Min(4, _faults.All.Count) + 1)];
        var incident = fault.To is not null ? null : Store.All.Select(stored => stored.Incident)
            .Single(each => Fires(each, fault));
        var until = _round.Now.AddSeconds(StepSeconds * (incident is null ? random.Next(1, 8) : Steps));
        var silence = new SilenceView($"{_silences.Count}", fault.Rule, fault.Subject, until, "ann", null)
        {
            IncidentId = incident?.Id,
            Severity = incident?.Firing().First(alert => alert.Rule == fault.Rule).Problem.Severity,
        };
        Assert.True(await AlertLedger.Silences.TryPutAsync(_round.Cluster.Cluster, silence.Id, silence, expected: -1, default));
        output.WriteLine($"{_round.Now:mm:ss} {silence}");
        _silences.Add((fault, until, incident is not null));
    }

    /// <summary>
    /// Whether a flapping fault has returned into another incident, so that the pager may still have its earlier key.
    /// </summary>
    private bool HasMoved(Fault fault) => _faults.All.Count(other => (other.Rule, other.Subject) == (fault.Rule, fault.Subject)
        && other.Incident != fault.Incident && other.From < fault.From) > 1;

    private IEnumerable<string> ProblemsAt(int gateway) => _round.Service<HealthMonitor>(gateway).Current.Items
        .Select(problem => $"{Name(problem.Kind, problem.Subject, problem.Since)} {problem.IncidentId}");

    private List<Incident> OpenAtThePager() =>
        [.. _round.Paged.GroupBy(each => each.Key).Select(key => key.Last())
            .Where(last => last.Action == "trigger").Select(last => last.Incident)];

    private void NoteNotified()
    {
        foreach (var fault in _faults.Active)
        {
            fault.IsNotified |= !_silences.Exists(silence => silence.Until > _round.Now && (silence.IsOfIncident
                ? silence.Like.Incident == fault.Incident && (silence.Like.IsCritical || !fault.IsCritical) && !fault.IsEarly
                : silence.Like.Rule == fault.Rule && (silence.Like.Subject ?? fault.Subject) == fault.Subject));

            // It has joined its outage by now.
            fault.IsEarly = false;
        }
    }
}
