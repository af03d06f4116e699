using Quorate.Gateway.Backends.Systems;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Polls a workload every 2 to 30 seconds. Some polls fail, and the gateway restarts once.</summary>
internal sealed class SimulatedGateway(GeneratedWorkload workload, Random random)
{
    private static readonly DateTimeOffset Start = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private readonly int _stopAt = random.Next(400, GeneratedWorkload.Seconds);
    private SystemTracker _tracker = new();
    private double _dueAt = random.Next(300);
    private int _spacing = random.GetItems([2, 5, 30], 1)[0];
    private bool _hasRestarted;

    /// <summary>The rows of the last poll; empty while the gateway is down, or the poll has failed.</summary>
    public List<SystemRow> Rows { get; private set; } = [];

    public bool IsRunning { get; private set; }

    public int PolledAt { get; private set; }

    public void AdvanceTo(int second)
    {
        if (second >= _stopAt && !_hasRestarted)
        {
            Restart(second);
        }

        if (second < (int)_dueAt)
        {
            return;
        }

        IsRunning = true;
        if (random.Next(40) == 0)
        {
            _tracker.Interrupt();
            Rows = [];
            _dueAt += random.Next(1, 5);
            return;
        }

        var picture = _tracker.Poll(Polls.ReadingOf(Start.AddSeconds(_dueAt), workload.ObservationsAt(second)));
        Rows = [.. picture.Rows.SelectMany(rows => rows)];
        PolledAt = second;

        // A viewer comes or goes about every five minutes.
        if (random.Next(300) < _spacing)
        {
            _spacing = random.GetItems([2, 5, 15, 30], 1)[0];
        }

        _dueAt += _spacing + (0.2 * random.NextDouble());
    }

    /// <summary>The gateway keeps its tracks.</summary>
    private void Restart(int second)
    {
        var tracks = _tracker.Memory.SaveTracks();
        _tracker = new();
        _tracker.Restore(null, tracks, Start.AddSeconds(second));
        _hasRestarted = true;
        _dueAt = second + random.Next(10, 60);
        IsRunning = false;
        Rows = [];
    }
}
