namespace Quorate.Contracts;

public static partial class AccessAreas
{
    /// <summary>
    /// The content of an attached system, by <c>system</c> or <c>system/name</c>. <see cref="Data"/> does not include it.
    /// </summary>
    public const string Payloads = "payloads";
}

/// <summary>Who may read the payloads of an attached system: values, records, job arguments and errors. Set by the option <c>payloads</c>.</summary>
public static class PayloadPolicies
{
    /// <summary>Every caller that may read the system.</summary>
    public const string Open = "open";

    /// <summary>Callers that also have a grant on <see cref="AccessAreas.Payloads"/>. Their reads are audited. It is the default.</summary>
    public const string Granted = "granted";

    public const string None = "none";

    /// <summary>The policy of a connection string without the option.</summary>
    internal const string Default = Granted;

    /// <summary>Replaces a text that is a payload.</summary>
    internal const string Placeholder = "(hidden)";

    /// <summary>Only a grant on <c>payloads</c> is matched against <c>system/name</c>. A grant on everything is matched against the system.</summary>
    /// <param name="name">The topic, queue, key or channel; null for the whole system.</param>
    internal static bool Allows(string? policy, IEnumerable<AccessGrant> grants, string system, string? name)
    {
        if (policy is not Granted)
        {
            return policy is null or Open;
        }

        return grants.Any(grant => grant.Allows(
            AccessAreas.Payloads, AccessLevels.Read, grant.Area == AccessAreas.Payloads ? $"{system}/{name}" : system));
    }
}
