using Quorate.Gateway.Operations.Health;
using Quorate.Gateway.Operations.Health.Recency;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Gateway.Tests.Incidents;

namespace Quorate.Gateway.Tests.Scenarios;

/// <summary>How the gateway did in one replay of one scenario.</summary>
internal sealed class Score(Recording recording)
{
    public Recording Recording => recording;

    /// <summary>The notifications that no outage justifies.</summary>
    public List<string> FalseNotifications { get; } = [];

    /// <summary>What the gateway showed against the application's log, with the second of the scenario.</summary>
    public List<string> FalseStates { get; } = [];

    /// <summary>The seconds until the first notification, for each outage that was notified.</summary>
    public Dictionary<Truth.Outage, double> Delays { get; } = [];

    public List<Truth.Outage> Missed { get; } = [];
}

/// <summary>
/// Replays all recordings, each as one attached system, through the gateway's assessment, rules and notifications on a fake
/// clock.
/// </summary>
internal sealed class Replay(bool isViewed, bool restarts) : IAsyncDisposable
{
    /// <summary>Half of the longest scenario.</summary>
    private const int Half = 610;

    private const int Downtime = 10;

    /// <summary>A state follows the end of an outage by up to two polls, and by a commit.</summary>
    private const int Aftermath = 90;

    /// <summary>The default of Kafka's clients. The gateway sees no work before its commit.</summary>
    private const int CommitInterval = 5;

    private readonly RoundHarness _round = new();
    private readonly SimulatedStore _store = new();
    private Dictionary<string, SimulatedPoller> _pollers = [];
    private List<Score> _scores = [];
    private DateTimeOffset _middle;

    /// <summary>Whether the restart finds the alerts and incidents in the form of release 0.9.0.</summary>
    public bool Upgrades { get; init; }

    /// <summary>Each notification, without the ids and times that differ between two replays.</summary>
    public IEnumerable<string> Notifications =>
        _round.Posted.Select(alert => $"{alert.Rule} {alert.Problem.Subject} {alert.State} {alert.Problem.Since - _middle}").Order();

    public async Task<List<Score>> RunAsync()
    {
        _middle = _round.Now.AddSeconds(Half);
        _scores = Recording.All(_middle).ConvertAll(recording => new Score(recording));
        await _round.StartAsync(StartGateway);
        foreach (var recording in _scores.Select(score => score.Recording).Where(each => each.Truth.Needs is not null))
        {
            await OverrideAsync(recording.Name, recording.Truth.Needs!);
        }

        var read = 0;
        while (_round.Now < _middle.AddSeconds(Half))
        {
            if (restarts && _round.Now == _middle)
            {
                _round.Now += TimeSpan.FromSeconds(Downtime);
                await RestartAsync();
            }

            await _round.RunAsync(1);
            var posted = _round.Posted;
            foreach (var score in _scores.Where(score => score.Recording.Covers(_round.Now)))
            {
                NoteNotifications(score, posted.Skip(read).Where(alert => alert.Problem.Target.System == score.Recording.Name));
                NoteStates(score);
            }

            read = posted.Count;
        }

        foreach (var score in _scores)
        {
            score.Missed.AddRange(score.Recording.Truth.Outages.Where(outage => IsMissed(score, outage)));
        }

        return _scores;
    }

    public ValueTask DisposeAsync() => _round.DisposeAsync();

    private static bool IsUnderway(Truth.Outage outage, double time) =>
        time >= outage.From && !(time > outage.Until + Aftermath);

    private async Task RestartAsync()
    {
        if (Upgrades)
        {
            Assert.InRange(await _round.UpgradeAsync(), 5, int.MaxValue);
        }
        else
        {
            _round.Restart();
        }
    }

    private async Task OverrideAsync(string system, Truth.Override needed)
    {
        var route = Routes.AlertOverride(needed.Rule, AlertOverrideMatches.OneObject, $"{system}/{needed.Object}");
        var response = await _round.Cluster.Api.PutAsync(route, $$"""{"forMs":{{needed.ForMs}}}""");
        response.Ok();
    }

    /// <summary>
    /// A restart before the notification starts the delay again. The outage can then end before that delay.
    /// </summary>
    private bool IsMissed(Score score, Truth.Outage outage)
    {
        var notifiedAt = outage.From + score.Delays.GetValueOrDefault(outage, double.PositiveInfinity);
        var deadline = outage.From + outage.WithinSeconds;
        var stoppedAt = score.Recording.TimeOf(_middle);
        if (!restarts || stoppedAt >= deadline)
        {
            return notifiedAt > deadline;
        }

        deadline = Math.Max(deadline, stoppedAt + Downtime + outage.WithinSeconds);
        return notifiedAt > deadline && deadline < (outage.Until ?? score.Recording.Truth.End);
    }

    /// <summary>The gateway keeps the tracks of its trends. The cluster keeps the stalls.</summary>
    private IEnumerable<IRuleArea> StartGateway()
    {
        var former = _pollers;
        _pollers = _scores.Select(score => score.Recording).ToDictionary(
            each => each.Name,
            each => new SimulatedPoller(each.Name, each.Read, _store)
            {
                IsViewed = isViewed,
                CanPoll = each.HasPoll,
                Settings = () => RuleSettings.Of(RuleBook.Read(_round.Cluster.Cluster), each.Name),
            });
        foreach (var (name, poller) in former)
        {
            _pollers[name].Tracker.Restore(poller.Tracker.Memory.Server, poller.Tracker.Memory.SaveTracks(), _round.Now);
        }

        var startedAt = _round.Now;
        var members = new Restarts();
        var faults = new FaultStarts();
        return StagedFaults.AreasOf(Systems, now => new JobRules.Facts(Systems(now)));

        SystemFacts Systems(DateTimeOffset now)
        {
            var pictures = _scores.Where(score => score.Recording.Covers(now))
                .Select(score => _pollers[score.Recording.Name].Read(now)).ToList();
            return new(pictures)
            {
                Now = now,
                StartedAt = now - startedAt < HealthRules.Recently ? startedAt : null,
                ChangedAt = members.OfSystems(pictures, now),
                NewFaults = faults.Observe(pictures),
            };
        }
    }

    private void NoteNotifications(Score score, IEnumerable<AlertView> posted)
    {
        var time = score.Recording.TimeOf(_round.Now);
        var truth = score.Recording.Truth;
        foreach (var problem in posted.Where(alert => alert.State == AlertStates.Firing).Select(alert => alert.Problem))
        {
            if (Array.Find(truth.Outages, each => each.IsReportedBy(problem) && IsUnderway(each, time)) is { } outage)
            {
                score.Delays.TryAdd(outage, time - outage.From);
            }
            else
            {
                score.FalseNotifications.Add($"{time - truth.Start:0} s: {problem.Message}");
            }
        }
    }

    /// <summary>An alert stays open during the delay of a worse problem that replaces its own.</summary>
    private bool IsAwaitingWorse(Score score, Truth.Outage outage) =>
        _round.Posted.LastOrDefault(
            alert => alert.Problem.Target.System == score.Recording.Name && outage.IsReportedBy(alert.Problem))
            is { State: AlertStates.Firing } open && _round.Service<HealthMonitor>().Latest.HasWorsened(open.Problem);

    private void NoteStates(Score score)
    {
        var recording = score.Recording;
        var truth = recording.Truth;
        var time = recording.TimeOf(_round.Now);
        var firing = _round.Service<HealthMonitor>().Verdicts
            .Where(verdict => verdict.Fires && verdict.Problem.Target.System == recording.Name).ToList();
        foreach (var outage in truth.Outages.Where(each => score.Delays.ContainsKey(each) && !(time >= each.Until)))
        {
            if (!firing.Exists(verdict => outage.IsReportedBy(verdict.Problem)) && !IsAwaitingWorse(score, outage))
            {
                score.FalseStates.Add($"{time - truth.Start:0} s: '{outage.Object}' is healthy during its outage");
            }
        }

        var picture = _pollers[recording.Name].Picture;
        var readAt = recording.TimeOf(picture.View.ReadAt ?? _round.Now);
        foreach (var row in picture.Readers.Values.Select(reader => reader.Row).Where(row => row.Type == "group"))
        {
            var isOutage = Array.Exists(truth.Outages, each => each.Object == row.Name && IsUnderway(each, time));
            var (added, succeeded) = truth.WorkOf(row.Name, readAt - 90, readAt);

            // A group that has lost one of two members works at half its pace, and some partitions do stand still.
            var lately = truth.WorkOf(row.Name, readAt - 25 - CommitInterval, readAt - CommitInterval);
            var isWorking = lately.Succeeded > 0.75 * lately.Added;
            var isFalse = row switch
            {
                { Lost: > 0 } => true,
                { State: SystemStates.Stopped or SystemStates.Stalled } => isWorking,
                { State: SystemStates.Slow } => isWorking && succeeded > 2 * added,
                _ => false,
            };
            if (isFalse && !isOutage)
            {
                score.FalseStates.Add($"{time - truth.Start:0} s: '{row.Name}' in '{row.Reads}' is {row.State}");
            }
        }
    }
}
