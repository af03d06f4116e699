using Quorate.Gateway.Backends.Adapters;
using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>One filter of a scan.</summary>
/// <param name="Glob">Null for all names.</param>
/// <param name="Type">Null for all types.</param>
internal sealed record KeySearch(byte[]? Glob, string? Type);

/// <summary>
/// Passes over the keys of one replication group. A poll starts a pass and waits for its first steps, which cover a small database. The rest runs in the
/// background. All searches advance in the same request: they then visit the same buckets, and only the first one waits for the server's memory.
/// </summary>
/// <param name="found">Receives each match, on any thread.</param>
/// <param name="ended">Called after each pass. Its argument is true if no poll is waiting for the first results.</param>
internal sealed class RedisScan(RedisServers redis, ScanPace pace, IReadOnlyList<KeySearch> searches, Action<KeySearch, byte[]> found, Action<bool> ended)
{
    private const int KeysPerStep = 2000;
    private const int StepsPerPoll = 4;
    private const int KeysPerRescanStep = 1000;

    /// <summary>Among a million keys that expire, Redis needs about 3 microseconds for each.</summary>
    private const int KeysPerCommand = 500;

    /// <summary>The pause before each step of a repeated pass. It limits the load, whatever the number of keys or polls.</summary>
    private static readonly TimeSpan RescanPause = TimeSpan.FromMilliseconds(400);

    private Dictionary<KeySearch, string> _cursors = [];
    private Task _background = Task.CompletedTask;
    private string? _server;
    private long _keys;
    private long _previousKeys;
    private long _beganAt;
    private volatile bool _hasCompleted;

    /// <summary>Whether a pass has covered all keys.</summary>
    public bool HasCompleted => _hasCompleted;

    /// <summary>Starts or resumes a pass, unless one is running or the last one began too recently.</summary>
    public async Task ContinueAsync(string server)
    {
        var rest = RescanPause * ((_previousKeys - KeysPerStep) / KeysPerRescanStep);
        var isResting = _cursors.Count == 0 && redis.Time.GetElapsedTime(_beganAt) < rest;
        if (!_background.IsCompleted || isResting)
        {
            return;
        }

        // A cursor is valid only on the server that returned it.
        if (_cursors.Count == 0 || server != _server)
        {
            (_server, _keys, _cursors) = (server, 0, searches.ToDictionary(search => search, _ => "0"));
            _beganAt = redis.Time.GetTimestamp();
        }

        // A repeated pass over a large database takes only one step here, which reveals a failure.
        var isSmall = _previousKeys <= StepsPerPoll * KeysPerStep;
        for (var step = 0; step < (isSmall ? StepsPerPoll : 1) && _cursors.Count > 0; step++)
        {
            await StepAsync(server, isSmall ? KeysPerStep : KeysPerRescanStep, isBackground: false);
        }

        _background = _cursors.Count == 0 ? Task.CompletedTask : Task.Run(() => FinishAsync(server));
    }

    private static object[] CommandOf(KeySearch search, string cursor) =>
    [
        "SCAN", cursor, .. search.Glob is null ? [] : (object[])["MATCH", search.Glob], .. search.Type is null ? [] : (object[])["TYPE", search.Type],
        "COUNT", KeysPerCommand,
    ];

    private async Task FinishAsync(string server)
    {
        try
        {
            while (_cursors.Count > 0)
            {
                // A pass that outgrows the previous one has many new keys to discover.
                var isDiscovery = _keys >= _previousKeys;
                await pace.WaitAsync(isDiscovery ? TimeSpan.Zero : RescanPause);
                await StepAsync(server, isDiscovery ? KeysPerStep : KeysPerRescanStep, isBackground: true);
            }
        }
        catch (Exception error) when (error is SystemFailure or OperationCanceledException or ObjectDisposedException)
        {
            // The next poll resumes the pass, and reports the failure if it persists.
        }
    }

    /// <returns>The cursors of the searches that have not ended.</returns>
    private async Task<Dictionary<KeySearch, string>> AdvanceAsync(
        Func<object[], Task<RedisResult>> send, Dictionary<KeySearch, string> cursors, int rounds)
    {
        for (var round = 0; round < rounds && cursors.Count > 0; round++)
        {
            var pages = await Task.WhenAll(cursors.Select(each => send(CommandOf(each.Key, each.Value))));
            var next = new Dictionary<KeySearch, string>();
            foreach (var (search, page) in cursors.Keys.Zip(pages))
            {
                Array.ForEach(RedisServers.Items(page[1]), key => found(search, (byte[])key!));
                if ($"{page[0]}" != "0")
                {
                    next[search] = $"{page[0]}";
                }
            }

            cursors = next;
        }

        return cursors;
    }

    private async Task StepAsync(string server, int count, bool isBackground)
    {
        var open = new Dictionary<KeySearch, string>(_cursors);
        var rounds = count / KeysPerCommand;
        _cursors = await redis.ConverseAsync(server, "SCAN", send => AdvanceAsync(send, open, rounds));
        _keys += count;
        if (_cursors.Count == 0)
        {
            var isFirst = !_hasCompleted;
            _previousKeys = _keys;
            _hasCompleted = true;
            ended(isFirst && isBackground);
        }
    }
}

/// <summary>Spaces the background steps of all scans of one system. They use at most half of its <see cref="Budget"/>.</summary>
internal sealed class ScanPace(TimeProvider time, CancellationToken stop)
{
    private static readonly TimeSpan Spacing = TimeSpan.FromMilliseconds(110);

    private readonly Lock _gate = new();
    private readonly long _began = time.GetTimestamp();
    private TimeSpan _nextAt;

    /// <param name="pause">The least time to wait.</param>
    public async Task WaitAsync(TimeSpan pause)
    {
        await Task.Delay(pause, time, stop);
        await Task.Delay(Reserve(), time, stop);
    }

    private TimeSpan Reserve()
    {
        lock (_gate)
        {
            var now = time.GetElapsedTime(_began);
            var at = _nextAt > now ? _nextAt : now;
            _nextAt = at + Spacing;
            return at - now;
        }
    }
}
