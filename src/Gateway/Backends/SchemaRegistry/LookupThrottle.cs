namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Limits failed lookups, because any record can begin with bytes that resemble a schema id. It also obeys <c>Retry-After</c>.</summary>
internal sealed class LookupThrottle(TimeProvider time)
{
    /// <summary>For each subject, within <see cref="SchemaCache.RetryAfter"/>.</summary>
    public const int MaxFailures = 5;

    private static readonly TimeSpan MaxPause = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly List<(string? Budget, long At)> _failures = [];
    private long _pausedAt;
    private TimeSpan _pause;

    /// <returns>Why the lookup must not be sent now; null if it can be.</returns>
    public string? Objection(SchemaId id)
    {
        lock (_gate)
        {
            var left = _pause - time.GetElapsedTime(_pausedAt);
            if (left > TimeSpan.Zero)
            {
                return $"Schema {id.Value} was not requested, because the Schema Registry asked for a pause. It ends in {left.TotalSeconds:0} s.";
            }

            _failures.RemoveAll(failure => time.GetElapsedTime(failure.At) >= SchemaCache.RetryAfter);
            var isSpent = _failures.Count(failure => failure.Budget == BudgetOf(id)) >= MaxFailures;
            return isSpent ? $"Schema {id.Value} was not requested yet, because too many lookups have just failed." : null;
        }
    }

    public void Record(SchemaId id, SchemaLookup result)
    {
        lock (_gate)
        {
            if (result.Schema is null)
            {
                _failures.Add((BudgetOf(id), time.GetTimestamp()));
            }

            if (result.Pause > TimeSpan.Zero)
            {
                _pausedAt = time.GetTimestamp();
                _pause = result.Pause < MaxPause ? result.Pause : MaxPause;
            }
        }
    }

    /// <summary>The plain keys of all topics share one budget, which is apart from the budgets of real schemas.</summary>
    private static string? BudgetOf(SchemaId id) => id.MayBePlain ? "" : id.Subject;
}
