using Quorate.Core.StateMachine.Audit;

namespace Quorate.Gateway.Api;

/// <summary>What is known of whoever sent a request. It stands among the request's items, which each request of a long poll gets too.</summary>
/// <param name="Audit">Null for what only reads.</param>
internal record Admission(Owner? Owner, AuditContext? Audit)
{
    public static readonly object Key = new();

    /// <returns>Null where nobody signs in.</returns>
    public static Admission? Of(HttpContext context) => context.Items.TryGetValue(Key, out var admission) ? (Admission?)admission : null;
}
