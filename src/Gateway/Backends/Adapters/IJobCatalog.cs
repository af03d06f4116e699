namespace Quorate.Gateway.Adapters;

/// <summary>Reads the jobs of the libraries that use a system. A queue is named by its row.</summary>
internal interface IJobCatalog
{
    /// <summary>The running and recent actions, newest first. Reading them sends no request.</summary>
    IReadOnlyList<JobOperation> Operations { get; }

    Task<JobPage> ListAsync(string queue, JobFilter filter, int limit, string? cursor);

    Task<JobView> GetAsync(string queue, string id, string? state);

    Task<JobFailures> GroupFailuresAsync(string queue, string state);
}

/// <summary>Selects jobs in one state.</summary>
internal sealed record JobFilter(string State, string? Text = null, string? ErrorGroup = null);
