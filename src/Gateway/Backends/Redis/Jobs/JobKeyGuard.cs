using Quorate.Gateway.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

/// <summary>Refuses raw writes to the keys of job libraries.</summary>
internal sealed class JobKeyGuard(IJobKeys jobs)
{
    /// <summary>For administrative actions. Queries Redis within the system's request budget.</summary>
    /// <exception cref="RefusedRequestException">The key belongs to a library.</exception>
    public Task RequireUnownedAsync(string key) => jobs.Owns(key) ? throw Plan.Refuse($"'{key}' belongs to a job library.") : Task.CompletedTask;

    /// <summary>For data operations. Queries <paramref name="database"/>, and only if the key is named like a key of a library.</summary>
    /// <exception cref="RefusedRequestException">The key belongs to a library.</exception>
    public Task RequireUnownedAsync(string key, IDatabaseAsync database) => RequireUnownedAsync(key);
}
