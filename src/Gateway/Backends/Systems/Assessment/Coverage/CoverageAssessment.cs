using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Backends.Systems.Assessment.Coverage;

/// <summary>A row that the gateway monitors.</summary>
/// <param name="Noun">What a message calls it.</param>
/// <param name="Id">The id of the row without the system's name.</param>
internal sealed record MonitoredRow(string Noun, string Name, string Id)
{
    /// <summary>False for a lock or a leader, which can be gone by the time that it could be read again.</summary>
    public bool IsLasting { get; init; }
}

/// <summary>What the gateway could read of a system, and can no longer read.</summary>
/// <param name="Parts">What is missing without the requests that now fail, as noun phrases.</param>
/// <param name="Count">The number of rows and requests.</param>
internal sealed record CoverageLoss(
    IReadOnlyList<MonitoredRow> Rows, IReadOnlyList<string> Parts, int Count, RequestFailure Cause);

/// <summary>How much of a system the last poll has read.</summary>
/// <param name="Failures">The failed and denied requests.</param>
/// <param name="HasUnreadRows">Whether the poll lacked a row that an earlier one has read, for whatever reason.</param>
/// <param name="Loss">Null if nothing is lost, or if an outage that has its own alert explains the loss.</param>
internal sealed record CoverageAssessment(IReadOnlyList<RequestFailure> Failures, bool HasUnreadRows, CoverageLoss? Loss)
{
    public static readonly CoverageAssessment Complete = new([], false, null);
}

/// <summary>What the polls have been able to read of one system. The value is immutable.</summary>
/// <param name="Read">The listed rows that some poll has read.</param>
/// <param name="Harmless">The failures of the last poll that lost no row.</param>
/// <param name="Requests">They distinguish a permission that was withdrawn from one that was never granted.</param>
internal sealed record CoverageMemory(
    IReadOnlySet<MonitoredRow> Read,
    IReadOnlySet<RequestFailure> Harmless,
    IReadOnlyDictionary<SystemRequest, RequestOutcome> Requests)
{
    public static readonly CoverageMemory Empty =
        new(new HashSet<MonitoredRow>(), new HashSet<RequestFailure>(), new Dictionary<SystemRequest, RequestOutcome>());
}

/// <summary>The last outcome of a request.</summary>
/// <param name="HasSucceeded">Whether it has ever succeeded.</param>
/// <param name="Failure">Null if it succeeded.</param>
internal sealed record RequestOutcome(DateTimeOffset At, bool HasSucceeded, RequestFailure? Failure)
{
    /// <summary>A denial holds until the next attempt, because polls pause after one. A timeout does not.</summary>
    public bool IsLostAt(DateTimeOffset now) => HasSucceeded && Failure is not null && (Failure.Gap.IsDenied || At == now);
}
