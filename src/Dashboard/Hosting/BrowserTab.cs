namespace Quorate.Dashboard.Hosting;

/// <summary>What the circuit's browser tab currently needs. The feeds and the ticker do no work beyond that.</summary>
public sealed class BrowserTab
{
    private readonly Lock _gate = new();
    private readonly HashSet<Task> _pending = [];

    internal Flag Hidden { get; } = new();

    /// <summary>Set while the tab stays on a page that shows no list of keys, locks or other objects.</summary>
    internal Flag OmitsLists { get; } = new();

    /// <summary>Whether the account may read a topic.</summary>
    internal Func<string, bool> MayRead { get; set; } = _ => true;

    /// <summary>Flips whenever the results of <see cref="MayRead"/> have changed.</summary>
    internal Flag Rights { get; } = new();

    /// <summary>
    /// Completes when the circuit has run the work that is queued now. The ticker and the feeds wait for it before they
    /// queue more. Otherwise a slow circuit's queue grows without a bound, and each step of a read waits behind it.
    /// </summary>
    internal Func<Task> DrainAsync { get; set; } = () => Task.CompletedTask;

    /// <summary>Registers a read whose result the page still lacks.</summary>
    internal void Track(Task read)
    {
        lock (_gate)
        {
            _pending.RemoveWhere(each => each.IsCompleted);
            _pending.Add(read);
        }
    }

    /// <summary>Completes when the reads that are in progress now have ended, successfully or not.</summary>
    internal async Task WhenReadsEndAsync()
    {
        Task reads;
        lock (_gate)
        {
            reads = Task.WhenAll(_pending);
        }

        await reads.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A value with one writer, which other threads can read together with a token for its next change.</summary>
    internal sealed class Flag
    {
        private volatile Tuple<bool, CancellationTokenSource> _current = new(false, new());

        /// <summary>Raised on the writer's thread.</summary>
        public event Action? Changed;

        public bool IsSet => _current.Item1;

        public (bool IsSet, CancellationToken Changes) Read()
        {
            var (isSet, changes) = _current;
            return (isSet, changes.Token);
        }

        public void Set(bool value)
        {
            var (wasSet, changes) = _current;
            if (value != wasSet)
            {
                _current = new(value, new());
                _ = changes.CancelAsync();
                Changed?.Invoke();
            }
        }
    }
}
