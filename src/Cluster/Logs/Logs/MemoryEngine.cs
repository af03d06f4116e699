using System.Runtime.CompilerServices;
using Quorate.Node.Hosting;

namespace Quorate.Logs.Logs;

/// <summary>Logs in this process's memory, for the tests of applications. Several links may share it.</summary>
public sealed class MemoryEngine : ILogEngine
{
    public string Address => "memory";

    public ICommandLog Commands { get; } = new Log();

    public ICommandLog Snapshots { get; } = new Log();

    public Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel) => Task.FromResult<IReadOnlyList<string>>([]);

    public Task<LogHealth> CheckAsync(CancellationToken cancel) => Task.FromResult(new LogHealth([new(Address, Address, Leads: true, IsInSync: true)], Needed: 1));

    public void Dispose()
    {
    }

    private sealed class Log : ICommandLog
    {
        private readonly Lock _gate = new();
        private readonly List<LogRecord> _records = [];
        private readonly Pulse _grown = new();
        private long _next = 1;

        public Task<long> AppendAsync(byte[] record, CancellationToken cancel)
        {
            using var alone = _gate.EnterScope();
            _records.Add(new(_next, record));
            _grown.Beat();
            return Task.FromResult(_next++);
        }

        public async IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
        {
            for (var hasRead = false; ;)
            {
                var (records, grown) = Since(from);
                if (records.Count > 0)
                {
                    yield return hasRead && records[0].Position != from ? throw new PositionLostException() : records;
                    (from, hasRead) = (records[^1].Position + 1, true);
                }

                await grown.WaitAsync(cancel);
            }
        }

        public Task<long?> LastAsync(CancellationToken cancel)
        {
            using var alone = _gate.EnterScope();
            return Task.FromResult<long?>(_records is [.., var last] ? last.Position : null);
        }

        public Task TrimAsync(long before, CancellationToken cancel)
        {
            using var alone = _gate.EnterScope();
            _records.RemoveAll(record => record.Position < before);
            return Task.CompletedTask;
        }

        private (List<LogRecord> Records, Task Grown) Since(long from)
        {
            using var alone = _gate.EnterScope();
            return (_records[^(int)Math.Clamp(_next - from, 0, _records.Count)..], _grown.Next);
        }
    }
}
