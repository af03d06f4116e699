using Quorate.Gateway.Backends.Adapters.Observed;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>
/// Forty minutes of a producer and a consumer, second by second. The truth is the direction of the same workload as a
/// fluid: without batches, noise or commits.
/// </summary>
internal sealed class GeneratedWorkload
{
    public const int Seconds = 2400;

    private readonly long[,] _ends;
    private readonly long[,] _positions;
    private readonly int[] _directions = new int[Seconds];
    private readonly bool[] _hasEnd = new bool[Seconds];
    private readonly Random _random;
    private readonly double[] _shares;
    private readonly double _rate;
    private readonly double _headroom;
    private readonly bool _isNoisy;
    private readonly bool _leaves;
    private readonly int _phase;
    private readonly int _purgeAt;
    private readonly List<(int From, int To, double Pace)> _faults = [];

    public GeneratedWorkload(int seed)
    {
        _random = new(seed);
        Type = Pick("list", "bullmq", "topic", "topic");
        _rate = Pick(1.0, 2, 5, 20, 200);
        _headroom = Pick(1.33, 2, 2, 4);
        _isNoisy = Pick(true, false);
        _leaves = Pick(true, false);
        _phase = _random.Next(300);
        BatchEvery = Pick(1, _random.Next(20, 301));
        TakeEvery = Type == "topic" ? Pick(1, 5, _random.Next(20, 301)) : Pick(1, 1, 1, _random.Next(20, 301));
        _shares = Type == "topic" ? Pick<double[]>([1], [0.5, 0.3, 0.2], [0.8, 0.2]) : [1];
        _purgeAt = Pick(-1, -1, _random.Next(Seconds));
        for (var from = _random.Next(400, 900); from < Seconds && Pick(true, true, false); from += _random.Next(700, 1400))
        {
            _faults.Add((from, from + _random.Next(150, 600), Pick(0, 0, 0.5)));
        }

        _ends = new long[Seconds, _shares.Length];
        _positions = new long[Seconds, _shares.Length];
        Play();
    }

    public string Type { get; }

    public int BatchEvery { get; }

    /// <summary>The commit interval of a group, or the interval of a consumer that empties its queue on a schedule.</summary>
    public int TakeEvery { get; }

    /// <summary>No gateway can notice a change before the next batch or commit is overdue.</summary>
    public int Cycle => Math.Max(BatchEvery, TakeEvery) is > 5 and var longest ? longest : 0;

    public int DirectionAt(int second) => _directions[Math.Max(second, 0)];

    /// <summary>Whether every partition with a backlog is shrinking.</summary>
    public bool HasEndAt(int second) => _hasEnd[Math.Max(second, 0)];

    public long BacklogAt(int second) => PartsAt(Math.Max(second, 0)).Sum(part => part.End - part.Position);

    public List<object> ObservationsAt(int second)
    {
        var parts = PartsAt(second);
        var backlog = BacklogAt(second);
        var appended = parts.Sum(part => part.End);
        if (Type != "topic")
        {
            return [new QueueObservation(new("q", Type, SystemStates.Ok, backlog, null)) { Appended = Type == "list" ? null : appended }];
        }

        var members = _leaves && PaceAt(second) == 0 ? 0 : 1;
        return
        [
            new QueueObservation(new("q", Type, SystemStates.Ok, appended, null) { Backlog = backlog }) { Appended = appended },
            new ReaderObservation("g", "group", "q", "records", members, parts),
        ];
    }

    public override string ToString() =>
        $"{Type}, {_rate}/s, batches {BatchEvery} s, takes {TakeEvery} s, headroom {_headroom}, noise {_isNoisy}, "
        + $"{_shares.Length} partitions, purge {_purgeAt}, faults {string.Join(' ', _faults)}";

    private List<PartitionObservation> PartsAt(int second) =>
        [.. _shares.Select((_, part) => new PartitionObservation(part, _positions[second, part], _ends[second, part]))];

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    /// <summary>The consumer's capacity, as a multiple of the mean rate of arrivals.</summary>
    private double PaceAt(int second)
    {
        var index = _faults.FindIndex(fault => second >= fault.From && second < fault.To);
        return index < 0 ? _headroom : _faults[index].Pace;
    }

    private void Play()
    {
        var count = _shares.Length;
        var produced = new double[count];
        var consumed = new double[count];
        var fluid = new double[count];
        for (var second = 0; second < Seconds; second++)
        {
            var pace = PaceAt(second);
            var isTaken = pace > 0 && (second + (2 * _phase)) % TakeEvery == 0;
            var batch = (second + _phase) % BatchEvery == 0 ? BatchEvery * _rate : 0;
            if (_isNoisy)
            {
                batch *= BatchEvery == 1 ? 2 * _random.NextDouble() : 0.8 + (0.4 * _random.NextDouble());
            }

            var change = 0.0;
            _hasEnd[second] = true;
            for (var part = 0; part < count; part++)
            {
                // Each partition gets the same capacity, so the busiest one can stay behind while the others drain.
                var capacity = _rate * pace / count;
                var before = fluid[part];
                fluid[part] = Math.Max(before + (_rate * _shares[part]) - capacity, 0);
                change += fluid[part] - before;
                _hasEnd[second] &= fluid[part] == 0 || fluid[part] < before;
                produced[part] += batch * _shares[part];
                if (Type == "topic")
                {
                    consumed[part] = Math.Min(consumed[part] + capacity, produced[part]);
                }
                else if (isTaken)
                {
                    consumed[part] = Math.Min(consumed[part] + (capacity * TakeEvery), produced[part]);
                }

                if (second == _purgeAt)
                {
                    consumed[part] = produced[part];
                    fluid[part] = 0;
                }

                _ends[second, part] = (long)produced[part];
                var isVisible = isTaken || second == _purgeAt || second == 0;
                _positions[second, part] = isVisible ? (long)consumed[part] : _positions[second - 1, part];
            }

            _directions[second] = Math.Sign(Math.Round(change, 6));
        }
    }
}
