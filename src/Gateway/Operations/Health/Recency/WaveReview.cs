using Quorate.Server.Platform.Metrics;

namespace Quorate.Gateway.Operations.Health.Recency;

/// <summary>Follows the waves of every problem that counts failures, and adds their times to its verdict.</summary>
internal sealed class WaveReview
{
    /// <summary>However slow a trickle is, its incident does not wait longer than this for another failure.</summary>
    private const int MaxStopSeconds = 2 * 3600;

    private Dictionary<ProblemKey, Followed> _earlier = [];
    private Dictionary<ProblemKey, Followed> _current = [];

    /// <summary>Forgets the problems that the previous evaluation did not have.</summary>
    public void BeginEvaluation()
    {
        _earlier = _current;
        _current = [];
    }

    /// <param name="stored">The wave in the problem's alert. Its owner decides, so it replaces this gateway's.</param>
    /// <param name="readAt">When the failures were read.</param>
    public Verdict Apply(Verdict verdict, Finding found, FailureWave? stored, DateTimeOffset readAt, DateTimeOffset now)
    {
        if (found.Failures!.Until(now) is not { } times)
        {
            return verdict;
        }

        if (RetryWave.IsIn(verdict.Problem))
        {
            return OfRetries(verdict, times, stored);
        }

        var wave = Advance(verdict.Key, times, stored, now);

        // The owner of the alert can have a later reading than this gateway.
        var isBehind = wave.LastAt > readAt.ToUnixTimeSeconds();
        var lastAt = isBehind ? wave.LastAt : times.Seconds[^1].At;
        var isRetained = lastAt >= wave.Since;
        var stopsAfter = isRetained ? Math.Min(wave.Quiet(), MaxStopSeconds) : FailureWave.MinQuiet;
        var hasStopped = readAt.ToUnixTimeSeconds() - lastAt >= stopsAfter;
        var failures = new RecentFailures(DateTimeOffset.FromUnixTimeSeconds(lastAt), hasStopped);
        if (isRetained && !wave.IsStartUnknown)
        {
            failures = failures with
            {
                NewSince = DateTimeOffset.FromUnixTimeSeconds(wave.Since),
                NewCount = wave.Count,
                IsAtLeast = wave.IsAtLeast,
            };
        }

        var problem = verdict.Problem with { Failures = failures };
        return verdict with
        {
            Problem = problem with { Message = ProblemSentences.Of(problem, Tense.Present, now) },
            Note = verdict.Note with { Wave = wave },
        };
    }

    /// <summary>The reading has found this wave. That of the queue's failed jobs continues after it.</summary>
    /// <param name="times">The first failure and the last.</param>
    private Verdict OfRetries(Verdict verdict, FailureTimes times, FailureWave? stored)
    {
        if (_earlier.TryGetValue(verdict.Key, out var followed))
        {
            _current[verdict.Key] = followed;
        }

        var failures = new RecentFailures(times.LastAt, HasStopped: false)
        {
            NewSince = DateTimeOffset.FromUnixTimeSeconds(times.Seconds[0].At),
            NewCount = (long?)verdict.Problem.Value,
            IsAtLeast = times.IsCut,
        };
        return verdict with
        {
            Problem = verdict.Problem with { Failures = failures },
            Note = verdict.Note with { Wave = stored ?? followed?.Wave },
        };
    }

    private FailureWave Advance(ProblemKey key, FailureTimes times, FailureWave? stored, DateTimeOffset now)
    {
        var followed = _earlier.GetValueOrDefault(key);
        var isAdopted = stored is null || stored == followed?.Adopted;
        if (followed is null || !isAdopted || !ReferenceEquals(times, followed.Times))
        {
            var earlier = isAdopted ? followed?.Wave : stored;
            if (earlier is not null && WrongClock.IsAhead(DateTimeOffset.FromUnixTimeSeconds(earlier.LastAt), now))
            {
                // Such a wave would ignore every failure until the clock has reached it.
                earlier = null;
            }

            var wave = earlier?.Advance(times) ?? FailureWave.Of(times, now.ToUnixTimeSeconds());
            followed = new(wave, times, stored);
        }

        _current[key] = followed;
        return followed.Wave;
    }

    private sealed record Followed(FailureWave Wave, FailureTimes Times, FailureWave? Adopted);
}
