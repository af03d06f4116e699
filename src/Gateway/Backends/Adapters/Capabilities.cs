namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Polls a system. Every system has this capability, including our own cluster.</summary>
internal interface ISystemMonitor
{
    /// <summary>Reads all facets. Calls never overlap. A partial failure is a gap. What is too much for one poll is read in turns.</summary>
    Task ReadAsync(Reading reading);
}

/// <summary>Reads the data of a system without changing it.</summary>
internal interface ISystemInspector
{
    Task<SystemEntries> InspectAsync(Inspection inspection);
}

/// <summary>Plans administrative actions. The endpoint adds the preview, the approval and the audit record.</summary>
internal interface ISystemActions
{
    /// <param name="action">
    /// An action that the connection string allows. <see cref="ActionRequests"/> has validated the request.
    /// </param>
    Task<Plan> PlanAsync(
        ActionInfo action, string target, SystemActionRequest request, ReplayCheckpoints checkpoints, OffsetHistory history);
}

/// <summary>Detects a failover that the last poll has not seen. A write to the former primary would succeed and then be lost.</summary>
internal interface IPrimaryCheck
{
    /// <param name="consequence">A sentence for the error: what the failover means for the action.</param>
    Task RequireUnchangedAsync(string consequence);
}

/// <summary>Reports changes that should not wait for the next poll.</summary>
internal interface ISystemEvents
{
    event Action ConnectionChanged;
}
