using Reader = Quorate.Gateway.Backends.Systems.Assessed<Quorate.Contracts.SystemLag, Quorate.Gateway.Backends.Systems.Assessment.Readers.ReaderAssessment>;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>
/// Reports the assessments of consumer groups and replicas as findings, and says how long routine work lasts.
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
        && reader.Row is not { Type: "replica", IsDown: true };

    public static Finding Stuck(Reader reader, SystemFacts facts)
    {
        var (row, assessed) = reader;
        var evidence = new LagEvidence
        {
            State = assessed.IsStuck ? row.State : null,
            Behind = row.Behind,
            Unit = row.Unit,
            IsAtLeast = row.IsCountCapped,
            HasLostRecords = row.Lost > 0,
            Lost = row.Lost,
            LacksCommit = row.Caveats?.Contains(SystemCaveats.NoCommit) == true,
        };
        var cause = row.Lost > 0 ? SystemCauses.RecordsLost : null;
        return new(ProblemTarget.Of(row), new() { Lag = evidence }, row.Behind + (row.Lost ?? 0))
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
        var evidence = new LagEvidence { BehindSeconds = Math.Floor(assessed.Age.Value), IsAtLeast = assessed.Age.IsAtLeast };
        return new(ProblemTarget.Of(row), new() { Lag = evidence }, Math.Round(assessed.Age.Value))
        {
            IsLowerBound = assessed.Age.IsAtLeast,
            IsValueAtLeast = assessed.Age.IsAtLeast,
            Activity = assessed.Activity,
            Grace = assessed.MayDrain ? Finding.MaxGrace : GraceOfAge(reader, facts),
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
