using System.Runtime.CompilerServices;
using Quorate.Logs.Logs;
using Quorate.Node.Hosting;

namespace Quorate.Engines.Tests;

/// <summary>An engine in memory.</summary>
internal sealed class FakeEngine : ILogEngine
{
    public FakeLog Log { get; } = new();

    public string Address => "memory://";

    public ICommandLog Commands => Log;

    public ICommandLog Snapshots { get; } = new FakeLog();

    public Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel) => Task.FromResult<IReadOnlyList<string>>([]);

    public Task<LogHealth> CheckAsync(CancellationToken cancel) => Task.FromResult(new LogHealth([], 1));

    public void Dispose()
    {
    }
}

internal sealed class FakeLog : ICommandLog
{
    private readonly List<LogRecord> _records = [];
    private readonly Pulse _changed = new();
    private long _first;
    private int _truncations;

    public Task<long> AppendAsync(byte[] record, CancellationToken cancel) => Task.FromResult(Change(() => _records.Add(new(_records.Count, record))));

    public Task<long?> LastAsync(CancellationToken cancel) => Task.FromResult<long?>(_records.Count > _first ? _records.Count - 1 : null);

    public Task TrimAsync(long before, CancellationToken cancel) => Task.FromResult(Change(() => _first = Math.Max(_first, before)));

    /// <summary>Loses acknowledged records, as in an unclean election.</summary>
    public void Truncate(long after) => Change(() => _truncations += _records.RemoveAll(record => record.Position > after));

    public async IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (var (next, truncations) = ((int)Math.Max(from, _first), _truncations); ;)
        {
            var changed = _changed.Next;
            List<LogRecord> more;
            lock (_records)
            {
                more = next < _first || truncations != _truncations ? throw new IOException("Out of range.") : next > _records.Count ? throw new PositionLostException() : _records[next..];
            }

            next += more.Count;
            yield return more;
            await changed.WaitAsync(cancel);
        }
    }

    private long Change(Action change)
    {
        lock (_records)
        {
            change();
            _changed.Beat();
            return _records.Count - 1;
        }
    }
}
