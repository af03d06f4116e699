using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>The parts of an attached Redis that the <see cref="CeleryWatch"/> of each primary uses.</summary>
internal sealed class CeleryHost(CeleryNames names, ConnectionString address, Budget budget, ScanPace pace)
    : ISystemEvents, IDisposable
{
    public event Action? ConnectionChanged;

    public CeleryNames Names => names;

    /// <summary>While Redis pauses writes, a script blocks its connection. The polls therefore use another one.</summary>
    public RedisServers Broker { get; } = new(address, budget);

    public RedisServers Results { get; } = new(address, budget, names.ResultDatabase);

    public ScanPace Pace => pace;

    public CancellationToken Stop => budget.Stopping;

    /// <summary>Creates the watch of one primary, and gives it to the library with the watched prefix.</summary>
    public CeleryWatch Watch(IEnumerable<IJobLibrary> libraries, JobStore store)
    {
        var library = libraries.OfType<CeleryLibrary>().First(each => each.Prefix == names.Prefix);
        library.Watch = new(this, store);
        return library.Watch;
    }

    public void RequestPoll() => ConnectionChanged?.Invoke();

    public void Dispose()
    {
        Broker.Dispose();
        Results.Dispose();
    }
}
