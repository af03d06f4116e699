namespace Quorate.Gateway.Operations.Health;

/// <summary>A problem of an attached system that has had no activity behind it for a long time.</summary>
/// <param name="IdleSince">The latest time at which there can have been any activity.</param>
/// <param name="IsQuiet">
/// True if the system's option <c>dormant</c> applies, so that the problem has no verdict. False if the system has no
/// such option: the problem then fires as usual, and would be dormant with <c>dormant=1d</c>.
/// </param>
internal sealed record DormantProblem(string Rule, HealthProblem Problem, DateTimeOffset IdleSince, bool IsQuiet);
