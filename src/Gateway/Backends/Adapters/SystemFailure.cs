namespace Quorate.Gateway.Backends.Adapters;

internal sealed class SystemFailure(SystemGap gap) : Exception($"{gap.Request}: {gap.Why}")
{
    public static readonly ProblemKind Kind = new(
        ErrorCodes.SystemUnavailable,
        StatusCodes.Status424FailedDependency,
        "The system is unavailable or denied the request",
        ("failure", typeof(string)));

    public SystemGap Gap => gap;

    /// <summary>Whether a write was sent, and the system did not report its result.</summary>
    public bool MayBeApplied { get; init; }
}
