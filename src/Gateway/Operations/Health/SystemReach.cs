using Quorate.Gateway.Backends.Systems;
using Quorate.Gateway.Operations.Health.Rules;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>
/// Finds out whether another gateway can read a system that this one cannot. The failing gateway stores a question in the
/// replicated state, and another gateway answers it after a new reading. Nothing is written while all gateways read all systems.
/// </summary>
internal sealed class SystemReach(
    ClusterClient cluster, SystemSet systems, GatewayId gateway, MonitoringFaults faults, TimeProvider time) : BackgroundService
{
    private static readonly SharedRecords<Question> Questions = new(RecordBudget.Reach);
    private static readonly TimeSpan RepeatAnswered = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RepeatUnanswered = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AnswerLifetime = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Abandoned = TimeSpan.FromMinutes(10);

    /// <summary>On a busy machine, the first polls of a gateway can time out for this long.</summary>
    private static readonly TimeSpan SlowStart = TimeSpan.FromSeconds(90);

    private readonly Dictionary<string, (string Gateway, DateTimeOffset At)> _answers = [];

    /// <summary>When this gateway first saw each revision of a question, by the system's clock.</summary>
    private Dictionary<long, DateTimeOffset> _askedAt = [];

    /// <summary>The systems that this gateway cannot read, and another one has just read.</summary>
    public IReadOnlyCollection<string> ReadByOthers { get; private set; } = [];

    public static bool IsDown(SystemView view) => view.Freshness is SystemFreshness.Down or SystemFreshness.Denied;

    /// <summary>The grace of a system that a new gateway has not read yet. A slow start explains no denial.</summary>
    /// <param name="startedAt">As <see cref="SystemFacts.StartedAt"/>.</param>
    public static TimeSpan? GraceOfStart(SystemView view, DateTimeOffset? startedAt) =>
        startedAt is not null && view is { ReadAt: null, Freshness: SystemFreshness.Down } ? SlowStart : null;

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        faults.RepeatAsync("system reach", TimeSpan.FromSeconds(1), ExchangeAsync, stoppingToken);

    private async Task ExchangeAsync(CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var down = systems.Others.Select(system => system.View).Where(IsDown).Select(view => view.Name).ToHashSet();
        var questions = Questions.ReadCurrent(cluster) ?? [];
        foreach (var system in down)
        {
            if (questions.GetValueOrDefault(NameOf(system, gateway.Value))?.Value.ReadBy is { } reader)
            {
                if (!_answers.ContainsKey(system))
                {
                    // The system may have returned, while this gateway still waits for its next attempt.
                    systems.Find(system)?.Refresh();
                }

                _answers[system] = (reader, now);
            }
        }

        // An answer is void as soon as its gateway fails too.
        foreach (var (system, answer) in _answers.ToList())
        {
            if (!down.Contains(system) || now - answer.At > AnswerLifetime || questions.ContainsKey(NameOf(system, answer.Gateway)))
            {
                _answers.Remove(system);
            }
        }

        ReadByOthers = [.. _answers.Keys];
        foreach (var system in down)
        {
            var name = NameOf(system, gateway.Value);
            var own = questions.GetValueOrDefault(name);
            if (own is null || now - own.Value.At >= (own.Value.ReadBy is null ? RepeatUnanswered : RepeatAnswered))
            {
                await Questions.TryPutAsync(cluster, name, new(system, gateway.Value, now, null), own?.Revision ?? 0, cancel);
            }
        }

        _askedAt = _askedAt.IntersectBy(questions.Values.Select(each => each.Revision), each => each.Key).ToDictionary();
        foreach (var (name, (question, revision)) in questions)
        {
            var isOwn = question.Gateway == gateway.Value;
            if (isOwn ? !down.Contains(question.System) : now - question.At > Abandoned)
            {
                await Questions.TryPutAsync(cluster, name, null, revision, cancel);
            }
            else if (!isOwn && question.ReadBy is null && HasReadSince(question.System, revision))
            {
                await Questions.TryPutAsync(cluster, name, question with { ReadBy = gateway.Value }, revision, cancel);
            }
        }
    }

    private static string NameOf(string system, string gateway) => $"{system}/{gateway}";

    /// <summary>An earlier reading may precede an outage of the system, so a new question starts a poll.</summary>
    private bool HasReadSince(string system, long revision)
    {
        if (systems.Find(system) is not { } watch || IsDown(watch.View))
        {
            return false;
        }

        if (_askedAt.TryAdd(revision, watch.Time.GetUtcNow()))
        {
            watch.Refresh();
        }

        return watch.View.ReadAt >= _askedAt[revision];
    }

    /// <param name="ReadBy">A gateway that has read the system since; null if none has.</param>
    private sealed record Question(string System, string Gateway, DateTimeOffset At, string? ReadBy);
}
