using System.Runtime.CompilerServices;
using Quorate.Logs.Logs;

namespace Quorate.Engines.Tests;

/// <summary>Stands between one gateway and any engine, and does what the contract of a log allows.</summary>
internal sealed class BadLine(ILogEngine engine) : ILogEngine, ICommandLog
{
    private byte[]? _late;
    private int _appends;

    public bool IsCut { get; set; }

    /// <summary>Appends lose their answers, come twice, or come long after they failed.</summary>
    public bool IsFlaky { get; set; }

    public string Address => engine.Address;

    public ICommandLog Commands => this;

    public ICommandLog Snapshots => engine.Snapshots;

    public async Task<long> AppendAsync(byte[] record, CancellationToken cancel)
    {
        var turn = IsFlaky ? ++_appends % 7 : 0;
        _late = turn == 1 ? record : _late;
        var position = IsCut || turn == 1 ? throw new IOException("Cut.") : await engine.Commands.AppendAsync(record, cancel);
        return turn switch
        {
            3 => throw new IOException("The answer was lost."),
            4 => await engine.Commands.AppendAsync(record, cancel),
            6 => await engine.Commands.AppendAsync(_late!, cancel),
            _ => position,
        };
    }

    public async IAsyncEnumerable<IReadOnlyList<LogRecord>> ReadAsync(long from, [EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var records in IsCut ? throw new IOException("Cut.") : engine.Commands.ReadAsync(from, cancel))
        {
            yield return IsCut ? throw new IOException("Cut.") : records;
        }
    }

    public Task<long?> LastAsync(CancellationToken cancel) => engine.Commands.LastAsync(cancel);

    public Task TrimAsync(long before, CancellationToken cancel) => engine.Commands.TrimAsync(before, cancel);

    public Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancel) => engine.PrepareAsync(cancel);

    public Task<LogHealth> CheckAsync(CancellationToken cancel) => engine.CheckAsync(cancel);

    public void Dispose() => engine.Dispose();
}
