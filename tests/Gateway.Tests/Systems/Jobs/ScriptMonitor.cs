using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>A script of a job action, with the commands that it has run.</summary>
/// <param name="Bytes">The size of the script and its arguments, as MONITOR prints them.</param>
internal sealed record MonitoredScript(int Bytes, List<string[]> Commands)
{
    /// <summary>The number of jobs among its arguments.</summary>
    public int Jobs { get; init; }

    public int CountOf(string command) => Commands.Count(words => words[0] == command);
}

/// <summary>Records the gateway's job scripts with MONITOR, so that a test can count their work instead of timing it.</summary>
internal sealed partial class ScriptMonitor : IDisposable
{
    private readonly RedisServer _redis;
    private readonly TcpClient _client;
    private readonly StreamReader _reader;
    private readonly ConcurrentQueue<MonitoredScript> _scripts = [];
    private volatile string _lastEcho = "";

    public ScriptMonitor(RedisServer redis)
    {
        _redis = redis;
        _client = new("127.0.0.1", redis.Port);
        _reader = new(_client.GetStream());
        _client.GetStream().Write("MONITOR\r\n"u8);
        Assert.Equal("+OK", _reader.ReadLine());
        _ = Task.Run(ReadAsync);
    }

    /// <summary>Returns the scripts since the last call.</summary>
    public async Task<List<MonitoredScript>> TakeAsync()
    {
        var mark = $"mark-{Guid.NewGuid():N}";
        await _redis.SayAsync($"ECHO {mark}");
        await Eventually.HoldsAsync(() => _lastEcho.Contains(mark, StringComparison.Ordinal));
        var scripts = new List<MonitoredScript>();
        while (_scripts.TryDequeue(out var script))
        {
            scripts.Add(script);
        }

        return scripts;
    }

    public void Dispose()
    {
        _client.Dispose();
        _reader.Dispose();
    }

    [GeneratedRegex("""
        "((?>[^"\\]+|\\.)*)"
        """)]
    private static partial Regex Word();

    /// <summary>Redis prints a script's commands directly after its EVAL.</summary>
    private async Task ReadAsync()
    {
        MonitoredScript? current = null;
        while (await _reader.ReadLineAsync() is { } line)
        {
            if (line.AsSpan(0, line.IndexOf(']') + 1).EndsWith(" lua]"))
            {
                current?.Commands.Add([.. Word().Matches(line).Select(word => word.Groups[1].Value)]);
                continue;
            }

            current = line.Contains("isPreview", StringComparison.Ordinal)
                ? new(line.Length, []) { Jobs = Word().Count(line) / 10 - 1 }
                : null;
            if (current is not null)
            {
                _scripts.Enqueue(current);
            }
            else if (line.Contains("\"ECHO\" \"mark-", StringComparison.Ordinal))
            {
                _lastEcho = line;
            }
        }
    }
}
