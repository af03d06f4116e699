using Quorate.Core.StateMachine.Audit;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Records an event that produces no log entry, such as a denied request. Registered only when callers sign in.</summary>
internal interface IAuditReporter
{
    /// <summary>The result of a request that succeeded.</summary>
    const string Done = "done";

    void Note(AuditContext context, string result, string? reason);
}
