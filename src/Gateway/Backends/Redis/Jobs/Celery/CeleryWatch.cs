using System.Collections.Concurrent;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>
/// Adds workers, running tasks and failed tasks to Celery's queues. Loops in the background listen, record what was
/// announced, scan the results, remove the failures whose results are gone, keep the index within its budget, and
/// request a poll after a change.
/// </summary>
internal sealed class CeleryWatch : IDisposable
{
    private const int MaxHints = 1000;

    /// <summary>
    /// Lets the event of a failure arrive after its result, and bounds the requests for a flood of failures.
    /// </summary>
    private static readonly TimeSpan HintPause = TimeSpan.FromMilliseconds(300);

    private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan PrunePause = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>Redis logs each denial.</summary>
    private static readonly TimeSpan DeniedPause = TimeSpan.FromMinutes(1);

    /// <summary>The least time between two polls that changes cause.</summary>
    private static readonly TimeSpan ChangePause = TimeSpan.FromMilliseconds(500);

    /// <summary>The same while changes keep coming.</summary>
    private static readonly TimeSpan BusyChangePause = TimeSpan.FromSeconds(5);

    private readonly CeleryHost _host;
    private readonly JobStore _store;
    private readonly CeleryListener _listener;
    private readonly CeleryFailureIndex _index;
    private readonly CeleryIndexBudget _budget;
    private readonly CeleryRecorder _recorder;
    private readonly CeleryScan _scan;
    private readonly CancellationTokenSource _stop;
    private readonly ConcurrentDictionary<string, SystemGap> _gaps = new();
    private readonly List<FailureHint> _unrecorded = [];
    private readonly Pulse _change = new();
    private Task _nextChange;
    private Task? _loops;
    private volatile string[] _failedQueues = [];

    public CeleryWatch(CeleryHost host, JobStore store)
    {
        _host = host;
        _store = store;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(host.Stop);
        _nextChange = _change.Next;
        Results = new(host.Results, store, Names);
        Workers = new(new(host.Broker, store, Names), store.Time);
        Failed = new(store, Names, Results, Workers);
        _listener = new(host.Broker, store, Names, Workers, _change.Beat);
        _budget = new(host.Broker, store, Names, host.Pace);
        _index = new(host.Broker, store, Names, Results, _budget);
        _recorder = new(Names, Results, _index, Workers, Routes);
        _scan = new(Results, _recorder, _listener, store, host.Pace);
    }

    public CeleryNames Names => _host.Names;

    public CeleryRoutes Routes { get; } = new();

    public CeleryResults Results { get; }

    public CeleryWorkers Workers { get; }

    public CeleryFailedTasks Failed { get; }

    /// <summary>How long a revocation waits for the workers.</summary>
    public TimeSpan Patience => _host.Broker.Deadlines.Of(Budget.Patience);

    /// <summary>False until a poll of the attached system.</summary>
    public bool IsStarted => _loops is not null;

    /// <summary>The queues that have workers or failures, whether or not they have a binding.</summary>
    public IEnumerable<string> Queues => _failedQueues.Union(Workers.Current.Queues);

    private bool IsSuspended => _budget.IsSuspended || _budget.Memory.IsScarce;

    private bool HasResults => _scan.HasResults || _recorder.IsExtended is not null;

    /// <summary>Reads the workers and the queues with failures. Call it before the library's recognition.</summary>
    public async Task PollAsync(Reading reading)
    {
        _failedQueues = await reading.OrGapAsync(_index.QueuesAsync()) ?? _failedQueues;
        await Workers.ReadAsync();
        reading.Gaps.UnionWith(_gaps.Values.Append(Workers.Gap).Append(_budget.Gap).OfType<SystemGap>());
    }

    /// <summary>Call it after the recognition, so that the first scan knows the bindings.</summary>
    public void Start(bool hasAllBindings)
    {
        Routes.IsComplete = hasAllBindings;
        _loops ??= Task.WhenAll(
            RepeatAsync(nameof(BudgetAsync), BudgetAsync),
            RepeatAsync(nameof(ListenAsync), ListenAsync),
            RepeatAsync(nameof(RecordAsync), RecordAsync),
            RepeatAsync(nameof(ScanAsync), ScanAsync),
            RepeatAsync(nameof(PruneAsync), PruneAsync),
            RepeatAsync(nameof(AnnounceAsync), AnnounceAsync));
    }

    public JobLayout AddTo(JobLayout layout)
    {
        var queue = layout.Queue;
        var key = Names.FailedOf(queue);
        var failed = new JobSet(JobStates.Failed, key, JobSetKind.SortedSet, IsReversed: true)
        {
            HasIds = true,
            ScoresPerSecond = 1000,
        };
        var roster = Workers.Current;
        var hasEvents = roster.HasEvents(queue);
        var hasSource = (HasResults && !_scan.HasUnreadable) || hasEvents || _failedQueues.Contains(queue);
        layout = layout with
        {
            Option = Names.Failures,
            MaxFailed = CeleryFailureIndex.MaxPerQueue,
            MayMissFailures = !hasSource || !_scan.IsCurrent || !_gaps.IsEmpty || _budget.Gap is not null,
        };
        if (queue == CeleryRoutes.UnknownQueue)
        {
            string[] lacking = [SystemActions.RetryJobs, SystemActions.AddJob, SystemActions.RemoveQueue];
            string[] omitted = _budget.HasOmitted ? [SystemCaveats.FailuresOmitted] : [];
            string[] caveats = [SystemCaveats.QueueNotRecorded, .. omitted];
            return layout with { Sets = [failed], Caveats = caveats, LackingActions = lacking };
        }

        var running = roster.CountRunning(queue, Routes);
        var active = new JobSet(JobStates.Active, queue, JobSetKind.Hash) { IsAsked = true };
        return layout with
        {
            Sets = [.. layout.Sets, active, failed],
            Workers = roster.CountOf(queue),
            AskedJobs = running,
            Caveats = [.. CaveatsOf(running, hasEvents)],
        };
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
    }

    private IEnumerable<string> CaveatsOf(int? running, bool hasEvents)
    {
        if (running is null)
        {
            yield return SystemCaveats.WorkersSilent;
        }

        if (_budget.HasOmitted)
        {
            yield return SystemCaveats.FailuresOmitted;
        }

        if (IsSuspended)
        {
            yield break;
        }

        if (!_budget.Memory.IsAmple && HasResults && !hasEvents)
        {
            yield return SystemCaveats.ResultsPolled;
        }

        if (!_scan.IsCurrent)
        {
            yield return SystemCaveats.ScanningResults;
        }
        else if (!HasResults)
        {
            yield return SystemCaveats.NoResults;
        }

        if (_scan.HasUnreadable)
        {
            yield return SystemCaveats.ResultsNotJson;
        }

        if (_recorder.IsExtended == false)
        {
            yield return SystemCaveats.ResultsNotExtended;
        }

        if (!hasEvents)
        {
            yield return SystemCaveats.NoTaskEvents;
        }
    }

    /// <summary>
    /// Repeats a step until the watch ends. A failed step is a gap of the system until a step succeeds.
    /// </summary>
    private Task RepeatAsync(string loop, Func<CancellationToken, Task> step)
    {
        var stop = _stop.Token;
        return Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await step(stop);
                    Recover(loop);
                }
                catch (Exception error) when (!stop.IsCancellationRequested)
                {
                    var gap = (error as SystemFailure)?.Gap ?? new(error.GetType().Name, error.Message);
                    _gaps[loop] = gap with { Request = $"Watching Celery: {gap.Request}" };
                    await Task.Delay(gap.IsDenied ? DeniedPause : RetryPause, _store.Time, stop);
                }
            }
        }, stop);
    }

    private void Recover(string loop)
    {
        var hadFailed = _gaps.TryRemove(loop, out _);
        if (hadFailed)
        {
            _change.Beat();
        }
    }

    private async Task BudgetAsync(CancellationToken stop)
    {
        var before = _budget.Gap;
        await _budget.StepAsync();
        if (_budget.Gap != before)
        {
            // A scan must find what was left out.
            _listener.NoteInterruption();
            _change.Beat();
        }
    }

    private Task ListenAsync(CancellationToken stop)
    {
        if (!IsSuspended)
        {
            return _listener.ListenAsync(() => _budget.Memory, () => Recover(nameof(ListenAsync)), stop);
        }

        if (Workers.Current.Workers.Any(worker => worker.SendsEvents))
        {
            _budget.NoteLoss();
        }

        return Task.Delay(RetryPause, _store.Time, stop);
    }

    /// <summary>
    /// A batch that fails is kept, because no scan can find a failure that only an event has reported.
    /// </summary>
    private async Task RecordAsync(CancellationToken stop)
    {
        if (_unrecorded is [])
        {
            await _listener.Hints.WaitToReadAsync(stop);
            await Task.Delay(HintPause, _store.Time, stop);
            for (var left = Math.Min(_listener.Hints.Count, MaxHints); left > 0; left--)
            {
                _unrecorded.Add(await _listener.Hints.ReadAsync(stop));
            }
        }

        await _recorder.RecordAsync(_unrecorded);
        _unrecorded.Clear();

        // Another gateway can have added these failures first.
        _change.Beat();
        await Task.Delay(BatchPause, _store.Time, stop);
    }

    private async Task ScanAsync(CancellationToken stop)
    {
        await _listener.FirstAttempt.WaitAsync(stop);
        if (IsSuspended)
        {
            await Task.Delay(RetryPause, _store.Time, stop);
            return;
        }

        var hasChanged = await _scan.StepAsync();
        if (hasChanged)
        {
            _change.Beat();
        }
    }

    private async Task PruneAsync(CancellationToken stop)
    {
        await Task.Delay(PrunePause, _store.Time, stop);
        var removed = await _index.PruneAsync(_failedQueues);
        if (removed > 0)
        {
            _change.Beat();
        }
    }

    private async Task AnnounceAsync(CancellationToken stop)
    {
        var isBusy = _nextChange.IsCompleted;
        await _nextChange.WaitAsync(stop);
        _nextChange = _change.Next;
        _host.RequestPoll();
        await Task.Delay(isBusy ? BusyChangePause : ChangePause, _store.Time, stop);
    }
}
