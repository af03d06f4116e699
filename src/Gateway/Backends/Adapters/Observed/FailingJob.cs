namespace Quorate.Gateway.Backends.Adapters.Observed;

/// <summary>A job that has failed, and that its library will retry. A time is null if it is not recorded.</summary>
/// <param name="Id">The same for all attempts.</param>
/// <param name="Attempts">
/// The failed attempts; null if they are not recorded. It rises by one with each failure. RQ records only the retries
/// that are left, so its value is the negated number of those, plus the retries that the job has requested itself.
/// </param>
internal sealed record FailingJob(string Id, double? Attempts, DateTimeOffset? LastAt)
{
    /// <summary>The first failure.</summary>
    public DateTimeOffset? FirstAt { get; init; } = Attempts == 1 ? LastAt : null;

    /// <summary>The earliest time at which the job can have failed.</summary>
    public DateTimeOffset? NotBefore { get; init; }

    /// <summary>The attempts after which its library gives it up; null if that is not known.</summary>
    public double? MaxAttempts { get; init; }

    /// <summary>The failed attempts that the library has counted as successes, because the job rescued their errors.</summary>
    public double Rescues { get; init; }

    public string State { get; init; } = "";

    public string? Error { get; init; }
}
