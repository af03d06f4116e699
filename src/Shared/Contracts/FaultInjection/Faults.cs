namespace Quorate.Contracts;

public static partial class Routes
{
    public const string FaultInjection = Api + "/lab";

    public static string LinkFault(string from, string to, string action) => $"{FaultInjection}/links/{Segment(from)}/{Segment(to)}/{action}";

    public static string NodeFault(string id, string action) => $"{FaultInjection}/nodes/{Segment(id)}/{action}";
}

/// <param name="State">One of <c>running</c>, <c>stopped</c>, <c>isolated</c>.</param>
public sealed record NodeFault(string Id, string State);

public static class FaultActions
{
    public const string Stop = "stop";
    public const string Start = "start";
    public const string Isolate = "isolate";
    public const string Heal = "heal";

    /// <summary>Only for a member in Byzantine mode.</summary>
    public const string Misbehave = "misbehave";
}

/// <param name="Behavior">One of <see cref="Misbehaviors"/>. Default: <c>equivocate</c>.</param>
/// <example>{ "behavior": "equivocate" }</example>
public sealed record MisbehaveRequest(string? Behavior = null);

/// <summary>A member that misbehaves on purpose.</summary>
/// <param name="Behavior">One of <see cref="Misbehaviors"/>.</param>
public sealed record MemberFault(string Id, string Behavior);

public static class Misbehaviors
{
    /// <summary>Signs conflicting votes.</summary>
    public const string Equivocate = "equivocate";

    /// <summary>Stays connected and sends nothing.</summary>
    public const string Silent = "silent";

    /// <summary>Omits the records of other members from its proposals.</summary>
    public const string Censor = "censor";

    /// <summary>Reports a clock that runs far ahead.</summary>
    public const string LieAboutTime = "lie_about_time";

    /// <summary>Computes results that differ from those of the other members.</summary>
    public const string Diverge = "diverge";
}

/// <summary>What fault injection has done to a node or a member.</summary>
public static class InjectedFaults
{
    public const string Stopped = "stopped";
    public const string Isolated = "isolated";
}
