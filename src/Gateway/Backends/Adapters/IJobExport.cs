namespace Quorate.Gateway.Backends.Adapters;

/// <summary>Reads the jobs that a preview has selected.</summary>
internal interface IJobExport
{
    /// <param name="name">The name of the queue's row.</param>
    /// <param name="filter">The preview's filter. The state is taken from the preview's id.</param>
    /// <param name="mayRead">Whether the caller may read the payloads of another queue, which a flow can reach.</param>
    /// <returns>The jobs. Reading them can take minutes, so do it after the request's turn at the system.</returns>
    Task<IAsyncEnumerable<JobView>> OpenAsync(
        string name, string preview, JobFilter filter, Func<string, bool> mayRead, CancellationToken cancel);
}
