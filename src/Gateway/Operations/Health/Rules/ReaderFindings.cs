using static Quorate.Gateway.Operations.Health.Finding;
using Reader = Quorate.Gateway.Backends.Systems.Assessed<Quorate.Contracts.SystemLag, Quorate.Gateway.Backends.Systems.Assessment.Readers.ReaderAssessment>;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>
/// Words the assessments of consumer groups and replicas as findings, and says how long routine work lasts.
/// </summary>
internal static class ReaderFindings
{
    /// <summary>
    /// The longest commit interval, or time for one message, that is assumed until the gateway knows better.
    /// </summary>
    private static readonly TimeSpan SlowConsumer = TimeSpan.FromMinutes(5);

    /// <summary>A server that is down has the problem of its member.</summary>
    public static bool IsStuck(Reader reader) =>
        (reader.Assessment.IsStuck || reader.Row.Lost > 0)
        && reader.Row is not { Type: "replica", Condition: NodeConditions.Down };

    public static Finding Stuck(Reader reader, SystemFacts facts)
    {
        var (row, assessed) = reader;
        var unit = row.Unit[..^1];
        var verb = assessed.IsStuck ? $"has {row.State} and is" : "is";
        var count = new Estimate(row.Behind, row.IsCountCapped).Qualifier + Many(row.Behind, unit);
        var message = $"'{row.Name}' in {row.System} {verb} {count} behind '{row.Reads}'.";
        if (row.Lost is { } lost)
        {
            message += $" It lost up to {Many(lost, unit)}, deleted unread.";
        }

        if (row.Caveats?.Contains(SystemCaveats.NoCommit) == true)
        {
            message += " Partitions without a commit count from their start.";
        }

        var cause = row.Lost > 0 ? SystemCauses.RecordsLost : null;
        return new(ProblemTarget.Of(row), message, row.Behind + (row.Lost ?? 0), Detail: cause ?? row.State)
        {
            Cause = cause,
            IsValueAtLeast = row.IsCountCapped,
            Activity = assessed.Activity,
            BeganAt = assessed.StoppedAt,
            Grace = GraceOfStop(reader, facts),
            GraceFrom = facts.ChangedAt.GetValueOrDefault(row.System),
        };
    }

    public static Finding Behind(Reader reader, SystemFacts facts)
    {
        var (row, assessed) = reader;
        var lag = assessed.Age.Qualifier + Many((long)assessed.Age.Value, "second");
        var message = $"'{row.Name}' in {row.System} is {lag} behind '{row.Reads}'.";
        return new(ProblemTarget.Of(row), message, Math.Round(assessed.Age.Value))
        {
            IsLowerBound = assessed.Age.IsAtLeast,
            IsValueAtLeast = assessed.Age.IsAtLeast,
            Activity = assessed.Activity,
            Grace = assessed.MayDrain ? MaxGrace : GraceOfAge(reader, facts),
            GraceFrom = facts.ChangedAt.GetValueOrDefault(row.System),
        };
    }

    /// <summary>
    /// Timestamps can be backdated, so a new gateway first observes the lag itself. An alert that was pending before
    /// the gateway started waits only until it is clear whether the backlog drains.
    /// </summary>
    private static TimeSpan GraceOfAge(Reader reader, SystemFacts facts)
    {
        var assessed = reader.Assessment;
        if (!assessed.IsAgeUnverified || facts.Now - assessed.FirstSeenAt >= SlowConsumer)
        {
            return default;
        }

        var subject = ProblemTarget.Of(reader.Row).Subject;
        var wasPending = facts.Open.Any(
            alert => alert.Problem.Subject == subject && alert.Problem.Since < assessed.FirstSeenAt);
        return wasPending && assessed.HasPace ? default : SlowConsumer;
    }

    private static TimeSpan GraceOfStop(Reader reader, SystemFacts facts)
    {
        var (row, assessed) = reader;
        var system = facts.SystemOf(ProblemTarget.Of(row))?.View;

        // The records that date the unused groups of a large system are probed over several polls.
        var isUndated = assessed.Activity is { ObservedAt: null, RecordedAt: null, WaitingSince: null };
        return row switch
        {
            { Behind: > 0 } when isUndated && system?.DormantAfterMs > 0 => SlowConsumer,
            { Lost: > 0 } => default,
            { Type: not "group" } => Restarts.Grace,
            _ when system?.IsSimulated == true => default,

            // A consumer that assigns its own partitions is no member, and one that retries an entry leaves it pending.
            _ when assessed.IsUndecided => SlowConsumer,
            { Members: > 0 } when row.Pending == row.Behind && assessed.StillFor < SlowConsumer => SlowConsumer,
            _ => default,
        };
    }
}
