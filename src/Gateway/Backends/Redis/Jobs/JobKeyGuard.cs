using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis.Jobs;

internal enum NameKind
{
    Key,
    Channel,
}

/// <summary>Refuses raw writes to the keys and channels of job libraries, including those that no poll has seen yet.</summary>
internal sealed class JobKeyGuard(JobQueues jobs, TimeProvider time)
{
    private const int MaxDismissed = 10_000;
    private const long DismissedMs = 5000;

    /// <summary>When each clue last proved to be the key of another application.</summary>
    private readonly ConcurrentDictionary<string, long> _dismissed = new();

    /// <summary>For administrative actions. Queries Redis within the system's request budget.</summary>
    /// <exception cref="RefusedRequestException">The key belongs to a library.</exception>
    public async Task RequireUnownedAsync(string key) => Refuse(key, await jobs.FindOwnerAsync(key));

    /// <summary>For actions that append to a list. Whole jobs may be added to a library's queue, or moved between its queues.</summary>
    /// <param name="source">The list that the values are taken from, if any.</param>
    /// <returns>A function that checks each value, and returns what the caller must append instead.</returns>
    /// <exception cref="RefusedRequestException">A key belongs to a library that accepts no such values.</exception>
    public async Task<Func<byte[], byte[]>> RequireAppendableAsync(string target, string? source = null)
    {
        var owner = await jobs.FindOwnerAsync(target);
        var giver = source is null ? null : await jobs.FindOwnerAsync(source);
        if (giver is not null && (giver.Library.HasIds || giver.Library.Name != owner?.Library.Name))
        {
            Refuse(source!, giver);
        }

        if (owner is { Library.HasIds: true })
        {
            Refuse(target, owner);
        }

        return value =>
        {
            if (owner?.Library.IsJobFor(target, value) == false || giver?.Library.IsJobFor(source!, value) == false)
            {
                throw Plan.Refuse(
                    $"'{target}' belongs to {owner!.Library.Title}, and a value is not a job that its workers can take from that key.{owner.Advice}");
            }

            return owner?.Library.AddressTo(target, value) ?? value;
        };
    }

    /// <returns>The name of the library if the key is one of its locks; otherwise null.</returns>
    /// <exception cref="RefusedRequestException">The key belongs to a library and is not a lock.</exception>
    public async Task<string?> RequireUnownedOrLockAsync(string key)
    {
        var owner = await jobs.FindOwnerAsync(key);
        return owner is null || owner.Library.IsLock(key) ? owner?.Library.Title
            : throw Plan.Refuse($"'{key}' belongs to {owner.Library.Title} and is not a lock. Deleting it could lose or overwrite jobs.{owner.Advice}");
    }

    /// <summary>For data operations. Queries <paramref name="database"/>, and only if the name is like that of a key of a library.</summary>
    /// <exception cref="RefusedRequestException">The key or channel belongs to a library.</exception>
    public async Task RequireUnownedAsync(string name, NameKind kind, IDatabaseAsync database)
    {
        RefuseIfOwned(name, kind);
        foreach (var clue in jobs.CluesFor(name, isThorough: false))
        {
            if ((_dismissed.TryGetValue(clue, out var at) && time.GetTickCount() - at < DismissedMs)
                || !await ExistsAsync(database, clue))
            {
                continue;
            }

            await jobs.FollowCluesAsync([clue]);
            RefuseIfOwned(name, kind);
            if (_dismissed.Count >= MaxDismissed)
            {
                _dismissed.Clear();
            }

            _dismissed[clue] = time.GetTickCount();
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

    private static void Refuse(string key, KeyOwner? owner)
    {
        if (owner is not null)
        {
            throw Plan.Refuse(
                $"'{key}' belongs to {owner.Library.Title}, and a raw write could corrupt its jobs. Use the actions of the job queue, or the library.{owner.Advice}");
        }
    }

    private void RefuseIfOwned(string name, NameKind kind)
    {
        if (kind == NameKind.Key)
        {
            Refuse(name, jobs.OwnerOf(name) is { } library ? new(library) : null);
        }
        else if (jobs.OwnerOfChannel(name) is { } owner)
        {
            throw Plan.Refuse($"The channel '{name}' belongs to {owner.Title}, and a raw message could stop its workers. Use the library.");
        }
    }
}
