namespace Quorate.Contracts;

/// <summary>The progress of a gateway that replays the log into its copy of the state.</summary>
/// <param name="Applied">The index of the last log entry that the gateway has applied.</param>
/// <param name="Target">The index at which loading ends; null until the gateway has reached a leader.</param>
public sealed record StateLoading(long Applied, long? Target)
{
    /// <summary>This member of a <c>no_quorum</c> error is true if the cluster has a leader and the gateway is still loading the state.</summary>
    public const string ProblemMember = "loading";
}
