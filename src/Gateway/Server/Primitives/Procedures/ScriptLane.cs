namespace Quorate.Server.Primitives.Procedures;

/// <summary>
/// A thread that runs scripts one at a time, so that scripts never occupy the thread pool or more than one core. Procedures take turns: a flood of calls
/// to one procedure delays another by at most one run.
/// </summary>
/// <param name="maxWaiting">The number of runs of one procedure that may wait.</param>
internal sealed class ScriptLane(ScriptLimits limits, int maxWaiting) : IDisposable
{
    private const int StackBytes = 16 << 20;

    private readonly object _gate = new();
    private readonly Dictionary<string, Queue<Action>> _waiting = [];
    private readonly Queue<string> _turns = new();
    private Thread? _thread;
    private bool _isDisposed;
    private Sandbox? _sandbox;

    /// <summary>For use on the lane's thread only.</summary>
    public Sandbox Sandbox => _sandbox is { IsWornOut: false } ? _sandbox : _sandbox = new Sandbox(limits);

    /// <exception cref="RefusedRequestException">Too many runs are waiting.</exception>
    public Task<T> RunAsync<T>(string procedure, Func<ScriptLane, T> work, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        Enqueue(procedure, () =>
        {
            try
            {
                _ = cancel.IsCancellationRequested || Volatile.Read(ref _isDisposed) ? done.TrySetCanceled(cancel) : done.TrySetResult(work(this));
            }
            catch (Exception error)
            {
                done.SetException(error);
            }
        });
        return done.Task;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.Pulse(_gate);
        }
    }

    private void Enqueue(string procedure, Action run)
    {
        lock (_gate)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (!_waiting.TryGetValue(procedure, out var runs))
            {
                _waiting[procedure] = runs = new();
                _turns.Enqueue(procedure);
            }

            runs.Enqueue(runs.Count < maxWaiting
                ? run
                : throw new RefusedRequestException(ApiProblems.Overload($"{maxWaiting} calls of this procedure are already waiting to run.")));
            if (_thread is null)
            {
                _thread = new Thread(Work, StackBytes) { IsBackground = true, Name = "procedures" };
                _thread.UnsafeStart();
            }

            Monitor.Pulse(_gate);
        }
    }

    private void Work()
    {
        while (Take() is { } run)
        {
            run();
        }
    }

    private Action? Take()
    {
        lock (_gate)
        {
            while (_turns.Count == 0 && !_isDisposed)
            {
                Monitor.Wait(_gate);
            }

            if (!_turns.TryDequeue(out var procedure))
            {
                return null;
            }

            var runs = _waiting[procedure];
            if (runs.Count > 1)
            {
                _turns.Enqueue(procedure);
            }
            else
            {
                _waiting.Remove(procedure);
            }

            return runs.Dequeue();
        }
    }
}
