namespace Quorate.Gateway.Operations.Archive;

/// <summary>A series that <see cref="ArchiveIntake"/> collects. Its caller keeps it between samples.</summary>
internal sealed class IntakeSeries(string region, string text)
{
    /// <summary>Null until the series has a sample in the current batch.</summary>
    public SampleTrail? Trail { get; set; }

    public BatchSeries Take()
    {
        var samples = Trail!.Samples;
        Trail = null;
        return samples with { Region = region, Text = text };
    }
}

/// <summary>
/// A sequence of samples, as a node in the prefix tree of one batch. Most series have the same constant value at the
/// same times. They share their nodes, so a sample allocates nothing, and their sequence is encoded once.
/// </summary>
internal sealed class SampleTrail
{
    private SampleTrail? _previous;
    private Sample _last;
    private SampleTrail? _firstChild;
    private Dictionary<Sample, SampleTrail>? _otherChildren;

    /// <summary>It has no name. Its lists are shared, and must not be modified.</summary>
    public BatchSeries Samples => field ??= Collect();

    /// <summary>Returns this sequence with one more sample. Times are in Unix seconds.</summary>
    public SampleTrail Append(long at, long readAt, double value)
    {
        var sample = new Sample(at, readAt, value);
        _firstChild ??= new() { _previous = this, _last = sample };
        if (_firstChild._last == sample)
        {
            return _firstChild;
        }

        _otherChildren ??= [];
        if (!_otherChildren.TryGetValue(sample, out var child))
        {
            child = new() { _previous = this, _last = sample };
            _otherChildren[sample] = child;
        }

        return child;
    }

    private BatchSeries Collect()
    {
        List<Sample> samples = [];
        for (var node = this; node._previous is not null; node = node._previous)
        {
            samples.Add(node._last);
        }

        samples.Reverse();
        return new("", "", samples.ConvertAll(each => each.At), samples.ConvertAll(each => each.Value))
        {
            ReadTimes = samples.ConvertAll(each => each.ReadAt),
        };
    }

    private readonly record struct Sample(long At, long ReadAt, double Value);
}
