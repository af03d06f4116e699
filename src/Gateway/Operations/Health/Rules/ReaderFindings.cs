using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems.Assessment.Readers;
using Reader = Quorate.Gateway.Backends.Systems.Assessed<Quorate.Contracts.SystemLag, Quorate.Gateway.Backends.Systems.Assessment.Readers.ReaderAssessment>;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>Reports the assessments of consumer groups and replicas as findings.</summary>
internal static class ReaderFindings
{
    /// <summary>A pause up to this multiple of the earlier ones can be the next of them.</summary>
    private const double SimilarPause = 1.5;

    /// <summary>A loss is certain, so it waits only for a second reading.</summary>
    private static readonly TimeSpan DelayOfLoss = TimeSpan.FromSeconds(30);

    /// <summary>By then, a reader that does not advance is stuck, and raises only that alert.</summary>
    private static readonly TimeSpan FirstReadings = ObjectSettings.DefaultPatience + TimeSpan.FromMinutes(1);

    /// <summary>A server that is down has the problem of its member.</summary>
    public static bool IsStuck(Reader reader) =>
        (reader.Assessment.IsStuck || reader.Row.Lost > 0) && !reader.Assessment.Reader.IsDown;

    public static Finding Stuck(Reader reader, SystemFacts facts)
    {
        var (row, assessed) = reader;
        var target = ProblemTarget.Of(row);
        var stuck = assessed.IsStuck ? assessed.Stillest : null;
        var alert = facts.Open.FirstOrDefault(each => each.Problem.Subject == target.Subject);
        var evidence = new LagEvidence
        {
            State = stuck is null ? null : StateOf(row, alert),
            Behind = row.Behind,
            Unit = row.Unit,
            IsAtLeast = row.IsCountCapped,
            HasLostRecords = row.Lost > 0,
            Lost = row.Lost,
            LacksCommit = row.Caveats?.Contains(SystemCaveats.NoCommit) == true,
            HasNeverCommitted = assessed.Reader.HasNeverCommitted,
            OpenTransactionAt = assessed.Reader.Members == 0 ? null : stuck?.Last.OpenTransactionAt,
            Partition = stuck?.Last.OpenTransactionAt is null ? null : stuck.Last.Partition,
            RegularPauseSeconds = RegularPauseOf(stuck, facts.Now),
        };
        return new(target, new() { Lag = evidence }, row.Behind + (row.Lost ?? 0), stuck?.CountsFrom)
        {
            Cause = CauseOf(evidence),
            IsValueAtLeast = row.IsCountCapped,
            Activity = assessed.Activity,
            BeganAt = StopOf(stuck, row.LastReadAt),
            MaxDelay = row.Lost > 0 ? DelayOfLoss : null,
            Grace = row.Lost > 0 && MayBeDormant(reader, facts) ? ObjectSettings.DefaultPatience : default,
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
            IsAllowed = assessed.Evidence.IsPausing,
            Activity = assessed.Activity,
            Grace = assessed.MayDrain ? Finding.MaxGrace : GraceOfAge(reader, facts),
            GraceFrom = facts.ChangedAt.GetValueOrDefault(row.System),
        };
    }

    /// <summary>Whether a problem predates this gateway's polls, and its reader has not advanced since.</summary>
    public static bool MayPersist(HealthProblem problem, ReaderAssessment? reader) =>
        reader is { IsStuck: false, Stillest: { } part } && part.CountsFrom == part.FirstAt && problem.Since < part.FirstAt;

    /// <summary>A member that returns has no commit yet. That does not turn a stop into a stall.</summary>
    private static string StateOf(SystemLag row, AlertView? alert) =>
        alert?.Problem.Evidence.Lag?.State == SystemStates.Stopped ? SystemStates.Stopped : row.State;

    private static string? CauseOf(LagEvidence evidence) => evidence switch
    {
        { HasLostRecords: true } => SystemCauses.RecordsLost,
        { OpenTransactionAt: not null } => SystemCauses.OpenTransaction,
        { HasNeverCommitted: true } => SystemCauses.NeverCommitted,
        _ => null,
    };

    private static double? RegularPauseOf(PartitionProgress? stuck, DateTimeOffset now) =>
        stuck?.Pauses.Regular is { } pause && now - stuck.CountsFrom <= SimilarPause * pause
            ? Math.Round(pause.TotalSeconds)
            : null;

    /// <summary>A poll sees the last move late. A stream has its time, and the wait begins with the next record.</summary>
    private static DateTimeOffset? StopOf(PartitionProgress? stuck, DateTimeOffset? lastReadAt)
    {
        if (stuck is not { IsUnchanged: false })
        {
            return null;
        }

        var stop = new[] { lastReadAt, stuck.Arrivals.At }.Max();
        return stuck.CountsFrom - stop <= Arrivals.Tolerance ? stop : null;
    }

    /// <summary>The records that date the unused groups of a large system are probed over several polls.</summary>
    private static bool MayBeDormant(Reader reader, SystemFacts facts) =>
        reader is { Row.Behind: > 0, Assessment.Activity: { ObservedAt: null, RecordedAt: null, WaitingSince: null } }
        && facts.SystemOf(ProblemTarget.Of(reader.Row))?.View.DormantAfterMs > 0;

    /// <summary>
    /// Timestamps can be backdated, so a new gateway first observes the lag itself. An alert that was pending before
    /// the gateway started waits only until it is clear whether the backlog drains.
    /// </summary>
    private static TimeSpan GraceOfAge(Reader reader, SystemFacts facts)
    {
        if (reader.Assessment.Oldest is not { Arrivals.PredatesPolls: true } oldest || facts.Now - oldest.FirstAt >= FirstReadings)
        {
            return default;
        }

        var subject = ProblemTarget.Of(reader.Row).Subject;
        var wasPending = facts.Open.Any(alert => alert.Problem.Subject == subject && alert.Problem.Since < oldest.FirstAt);
        return wasPending && oldest.MovedAt - oldest.FirstAt >= Arrivals.Tolerance ? default : FirstReadings;
    }
}
