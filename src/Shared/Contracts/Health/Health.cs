namespace Quorate.Contracts;

/// <param name="Status">One of <see cref="HealthStatuses"/>.</param>
/// <param name="Detail">Why the gateway is not ready, or a warning of an imminent problem; null if it is healthy.</param>
/// <param name="Leader">The id of the leader that this gateway uses; null if none is known.</param>
/// <param name="AppliedIndex">The last log entry that this gateway has applied.</param>
public sealed record HealthReport(string Status, string? Detail, string? Leader, long AppliedIndex);

public static class HealthStatuses
{
    public const string Live = "live";
    public const string Ready = "ready";
    public const string NotReady = "not_ready";
}
