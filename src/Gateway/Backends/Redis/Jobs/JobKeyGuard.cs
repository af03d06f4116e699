using System.Collections.Concurrent;
using Quorate.Gateway.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Redis;

/// <summary>Refuses raw writes to the keys of job libraries, including those that no poll has seen yet.</summary>
internal sealed class JobKeyGuard(JobQueues jobs)
{
    private const int MaxDismissed = 10_000;
    private const long DismissedMs = 5000;

    /// <summary>When each clue last proved to be the key of another application.</summary>
    private readonly ConcurrentDictionary<string, long> _dismissed = new();

    /// <summary>For administrative actions. Queries Redis within the system's request budget.</summary>
    /// <exception cref="RefusedRequestException">The key belongs to a library.</exception>
    public async Task RequireUnownedAsync(string key) => Refuse(key, await FindOwnerAsync(key));

    /// <returns>The name of the library if the key is one of its locks; otherwise null.</returns>
    /// <exception cref="RefusedRequestException">The key belongs to a library and is not a lock.</exception>
    public async Task<string?> RequireUnownedOrLockAsync(string key)
    {
        var owner = await FindOwnerAsync(key);
        return owner is null || owner.IsLock(key) ? owner?.Title
            : throw Plan.Refuse($"'{key}' belongs to {owner.Title} and is not a lock. Deleting it could lose or overwrite jobs.");
    }

    /// <summary>For data operations. Queries <paramref name="database"/>, and only if the key is named like a key of a library.</summary>
    /// <exception cref="RefusedRequestException">The key belongs to a library.</exception>
    public async Task RequireUnownedAsync(string key, IDatabaseAsync database)
    {
        Refuse(key, jobs.OwnerOf(key));
        foreach (var clue in jobs.CluesFor(key, isThorough: false))
        {
            if ((_dismissed.TryGetValue(clue, out var at) && Environment.TickCount64 - at < DismissedMs) || !await ExistsAsync(database, clue))
            {
                continue;
            }

            await jobs.FollowCluesAsync([clue]);
            Refuse(key, jobs.OwnerOf(key));
            if (_dismissed.Count >= MaxDismissed)
            {
                _dismissed.Clear();
            }

            _dismissed[clue] = Environment.TickCount64;
        }
    }

    private static async Task<bool> ExistsAsync(IDatabaseAsync database, string key)
    {
        try
        {
            return await database.KeyExistsAsync(key);
        }
        catch (RedisServerException denied) when (denied.Message.StartsWith("NOPERM", StringComparison.Ordinal))
        {
            // The user is restricted to the keys of one application.
            return false;
        }
    }

    private static void Refuse(string key, IJobLibrary? owner)
    {
        if (owner is not null)
        {
            throw Plan.Refuse($"'{key}' belongs to {owner.Title}, and a raw write could corrupt its jobs. Use the actions of the job queue, or the library.");
        }
    }

    private async Task<IJobLibrary?> FindOwnerAsync(string key)
    {
        await (jobs.OwnerOf(key) is null ? jobs.FollowCluesAsync(jobs.CluesFor(key, isThorough: true)) : Task.CompletedTask);
        return jobs.OwnerOf(key);
    }
}
