using Quorate.Engines.Connections;
using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>The parts of an attached Redis that the <see cref="CeleryWatch"/> of each primary uses.</summary>
internal sealed class CeleryHost(
    CeleryNames names, ConnectionString address, Budget budget, RedisServers broker, ScanPace pace)
    : ISystemEvents, IDisposable
{
    public event Action? ConnectionChanged;

    public CeleryNames Names => names;

    public RedisServers Broker => broker;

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

    public void Dispose() => Results.Dispose();
}
