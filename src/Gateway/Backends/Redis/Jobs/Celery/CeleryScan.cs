namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Passes over all results. The first pass is fast. Later passes find the failures that no subscription has announced,
/// and read 1,000 keys at a time, so their load does not depend on the number of results.
/// </summary>
internal sealed class CeleryScan(
    CeleryResults results, CeleryRecorder recorder, CeleryListener listener, JobStore store, ScanPace pace)
{
    private const int ScansOfFirstStep = 8;
    private const int ScansOfLaterStep = 2;

    /// <summary>Measuring, reading and recording the failures of a step are one request each.</summary>
    private const int RequestsToRecord = 3;

    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan SteadyPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(5);

    private string _cursor = "0";
    private string? _server;
    private long _endedAt;
    private int _interruptionsAtStart;
    private int _interruptionsCovered = -1;
    private bool _hasUnreadable;
    private bool _hasSampled;

    public bool HasCompleted { get; private set; }

    /// <summary>Whether a pass has covered the time in which the subscription missed messages.</summary>
    public bool IsCurrent => HasCompleted && _interruptionsCovered == listener.Interruptions;

    public bool HasResults { get; private set; }

    /// <summary>Whether this pass or the last has met a result that is not JSON.</summary>
    public bool HasUnreadable { get; private set; }

    /// <returns>Whether the step has changed what a row shows.</returns>
    public async Task<bool> StepAsync()
    {
        await pace.WaitAsync(PauseBeforeStep());
        if (_cursor == "0" && IsCurrent && store.Time.GetElapsedTime(_endedAt) < Rest)
        {
            return false;
        }

        // A cursor is valid only on the server that returned it.
        if (_cursor == "0" || _server != store.Primary.Address)
        {
            Begin();
        }

        var page = await results.ScanAsync(_cursor, HasCompleted ? ScansOfLaterStep : ScansOfFirstStep);
        var added = await RecordAsync(page);
        _cursor = page.Cursor;
        if (_cursor != "0")
        {
            return added > 0;
        }

        var wasCurrent = IsCurrent;
        HasUnreadable = _hasUnreadable;
        HasCompleted = true;
        _interruptionsCovered = _interruptionsAtStart;
        _endedAt = store.Time.GetTimestamp();
        return added > 0 || wasCurrent != IsCurrent;
    }

    private TimeSpan PauseBeforeStep()
    {
        if (!HasCompleted)
        {
            return TimeSpan.Zero;
        }

        return IsCurrent ? SteadyPause : CatchUpPause;
    }

    private void Begin()
    {
        _cursor = "0";
        _server = store.Primary.Address;
        _interruptionsAtStart = listener.Interruptions;
        _hasUnreadable = false;
        _hasSampled = false;
    }

    private async Task<long> RecordAsync(ResultPage page)
    {
        HasResults |= page.Heads is not [];
        _hasUnreadable |= page.Heads.Exists(head => head.Status is null);
        HasUnreadable |= _hasUnreadable;
        if (!_hasSampled && page.Heads.Find(head => head.Status == "SUCCESS").Id is { } sample)
        {
            await recorder.SampleAsync(sample);
            _hasSampled = true;
        }

        var suspects = page.Heads.FindAll(head => head.Status is CeleryResult.Failure or "");
        if (suspects is [])
        {
            return 0;
        }

        for (var request = 0; request < RequestsToRecord; request++)
        {
            await pace.WaitAsync(TimeSpan.Zero);
        }

        return await recorder.RecordAsync(suspects.Select(head => new FailureHint(head.Id)));
    }
}
