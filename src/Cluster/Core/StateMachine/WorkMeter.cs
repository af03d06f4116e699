using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine;

/// <summary>
/// Adds up the bytes that a command may compare, copy or return beyond its own length, before any of it is applied.
/// </summary>
/// <remarks>
/// A short command can name a long value many times. Every replica applies it while all other writes wait, and a
/// gateway must hold its result. Each command therefore counts its work in <see cref="Command.CountWork"/>, and is
/// refused beyond <see cref="MaxBytes"/>. Work that earlier writes have paid for, such as a purge, does not count.
/// </remarks>
internal sealed class WorkMeter(ClusterState state)
{
    public const long MaxBytes = 32 << 20;

    /// <summary>
    /// One value counts for no more than this, so that a value of any size can be read and published.
    /// </summary>
    private const long MaxValueBytes = MaxBytes / 2;

    /// <summary>Comparing JSON by value parses and sorts both sides.</summary>
    private const long ComparisonFactor = 4;

    /// <summary>Delivering a message or storing an event changes several indexes.</summary>
    private const long BytesPerMove = 1024;

    /// <summary>Shorter writes are not tracked. A command cannot return more than 1,000 of them.</summary>
    private const int MinTrackedBytes = 1024;

    // Looked up, never enumerated.
    private Dictionary<(string? Collection, string Key), int>? _written;
    private Dictionary<string, DeliveryForecast>? _deliveries;

    public ClusterState State => state;

    public long Bytes { get; private set; }

    /// <summary>Whether further counting is of no use.</summary>
    public bool IsExceeded => Bytes > MaxBytes;

    /// <summary>
    /// Whether the first failed operation ends the command, so that it returns one stored value at most.
    /// </summary>
    public bool IsAtomic { get; private init; }

    public static long Of(Command command, ClusterState state)
    {
        var meter = new WorkMeter(state);
        command.CountWork(meter);
        return meter.Bytes;
    }

    /// <summary>The result of a command with this much work; null if it is within the limit.</summary>
    public static CommandResult.WorkExceeded? Refuse(long bytes)
    {
        if (bytes <= MaxBytes)
        {
            return null;
        }

        return new(MaxBytes);
    }

    /// <summary>Counts objects that the command looks up.</summary>
    public void Visits(long items) => Bytes += StateSize.Item * items;

    /// <summary>Counts messages that the command delivers, or events that it stores.</summary>
    public void Moves(long items) => Bytes += BytesPerMove * items;

    public void Scans(long bytes) => Bytes += bytes;

    public void Compares(long bytes) => Bytes += ComparisonFactor * bytes;

    /// <summary>Counts a value that the command returns, or passes to subscribers.</summary>
    public void Returns(long bytes) => Bytes += Math.Min(bytes, MaxValueBytes);

    /// <summary>Counts the value of a key or a document, which an earlier operation may have replaced.</summary>
    /// <param name="collection">Null for a key.</param>
    public void Returns(string? collection, string key, int storedBytes)
    {
        var writtenBytes = _written?.GetValueOrDefault((collection, key)) ?? 0;
        Returns(Math.Max(storedBytes, writtenBytes));
    }

    /// <summary>Notes a value that later operations can return.</summary>
    /// <param name="collection">Null for a key.</param>
    public void Writes(string? collection, string key, int bytes)
    {
        if (bytes > MinTrackedBytes)
        {
            _written ??= [];
            _written[(collection, key)] = Math.Max(bytes, _written.GetValueOrDefault((collection, key)));
        }
    }

    /// <summary>Counts the more expensive of two branches of a transaction.</summary>
    public void RunsEither(IReadOnlyList<Command> first, IReadOnlyList<Command> second) =>
        Bytes += Math.Max(OfBranch(first), OfBranch(second));

    /// <returns>Null if the queue does not exist, or if no operation can receive from it.</returns>
    public DeliveryForecast? DeliveriesOf(string name)
    {
        if (IsAtomic || state.Queues.Get(name) is not { } queue)
        {
            return null;
        }

        _deliveries ??= [];
        if (!_deliveries.TryGetValue(name, out var forecast))
        {
            forecast = new DeliveryForecast(queue, this);
            _deliveries[name] = forecast;
        }

        return forecast;
    }

    private long OfBranch(IReadOnlyList<Command> branch)
    {
        if (branch.Count == 0)
        {
            return 0;
        }

        var meter = new WorkMeter(state) { IsAtomic = true };
        for (var i = 0; i < branch.Count; i++)
        {
            branch[i].CountWork(meter);
        }

        return meter.Bytes;
    }
}
