namespace Quorate.Dashboard.Live;

/// <summary>
/// The ages of the parts of a page that refresh themselves through the API. A connected feed does not show that they
/// are current. Use it only on the circuit's thread.
/// </summary>
internal sealed class ReadAges(TimeProvider time)
{
    /// <summary>A part is stale when a refresh has been slow or failing for this long.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(10);

    /// <summary>The gateway polls a watched system every few seconds, unless its polls are slow.</summary>
    private static readonly TimeSpan MaxPollAge = TimeSpan.FromSeconds(20);

    private readonly List<Part> _parts = [];

    /// <summary>The age of the oldest stale part; null if none is stale.</summary>
    public TimeSpan? StaleAge => _parts.SelectMany(part => new[] { part.StaleAge, part.OldPollAge }).Max();

    public bool HasOverdueRead => _parts.Exists(part => part.StaleAge is not null);

    /// <summary>
    /// The oldest of the last polls of some systems. A system that does not respond is left out, because it has a
    /// notice with its age, and its rows are marked as unknown.
    /// </summary>
    public static DateTimeOffset? OldestPoll(IEnumerable<SystemView> systems) => systems
        .Where(each => each is { Name: not SystemView.Own, Freshness: SystemFreshness.Live or SystemFreshness.Partial })
        .Min(each => each.ReadAt);

    public Part Add()
    {
        var part = new Part(this, time);
        _parts.Add(part);
        return part;
    }

    internal sealed class Part(ReadAges page, TimeProvider time) : IDisposable
    {
        private DateTimeOffset? _readAt;
        private DateTimeOffset? _dueSince;
        private TimeSpan _lastDuration;

        /// <summary>Null until the first read has succeeded.</summary>
        public TimeSpan? Age => time.GetUtcNow() - _readAt;

        /// <summary>The data of a slow read can be old when it arrives, so its duration counts as delay.</summary>
        public TimeSpan? StaleAge => time.GetUtcNow() - _dueSince + _lastDuration >= MaxDelay ? Age : null;

        /// <summary>When the gateway polled the attached system that the data is from.</summary>
        public DateTimeOffset? PolledAt { get; set; }

        public TimeSpan? OldPollAge => time.GetUtcNow() - PolledAt >= MaxPollAge ? time.GetUtcNow() - PolledAt : null;

        /// <returns>The argument for <see cref="Succeed"/>.</returns>
        public DateTimeOffset BeginRead()
        {
            var now = time.GetUtcNow();
            _dueSince ??= now;
            return now;
        }

        public void Succeed(DateTimeOffset began)
        {
            _readAt = began;
            _dueSince = null;
            _lastDuration = time.GetUtcNow() - began;
        }

        /// <summary>Runs a read and reports its outcome.</summary>
        /// <returns>Why the read failed, for the user; null if it succeeded.</returns>
        public async Task<string?> ReadAsync(Func<Task> read, Text text)
        {
            var began = BeginRead();
            var failure = await Failures.OfAsync(read, text);
            if (failure is null)
            {
                Succeed(began);
            }

            return failure;
        }

        /// <summary>Reports that the part shows no data.</summary>
        public void Clear() => _readAt = null;

        public void Dispose() => page._parts.Remove(this);
    }
}
