namespace Quorate.Client;

/// <summary>Takes locks and permits of semaphores, as handles that renew themselves.</summary>
public sealed class LockClient
{
    private readonly QuorateClient _client;
    private readonly TimeProvider _clock;
    private readonly LockOwner? _outer;

    /// <param name="outer">The owner of all its locks; null if each handle has its own.</param>
    internal LockClient(QuorateClient client, TimeProvider? clock = null, LockOwner? outer = null)
    {
        _outer = outer;
        _client = client;
        _clock = clock ?? BootClock.Instance;
    }

    /// <summary>The handles that its locks are nested in, outermost first.</summary>
    private Lease[] Enclosing { get; init; } = [];

    /// <summary>Takes a lock, or permits of a semaphore, and keeps it until the handle is disposed or the lock is lost.</summary>
    /// <exception cref="QuorateException">
    /// Not granted: <c>lock_held</c>, <c>deadlock</c>, <c>permits_mismatch</c> or <c>already_waiting</c>.
    /// </exception>
    /// <exception cref="LockLostException">It was granted, but its time to live had run out before the answer arrived.</exception>
    public async Task<LockHandle> AcquireAsync(string name, LockOptions? options = null, CancellationToken cancellation = default)
    {
        options ??= new LockOptions();
        LockRequestPart[] parts = [new(name, options.Mode, options.Permits, options.Take)];
        var owner = _outer ?? new LockOwner(OwnerOf(options));
        using var claim = owner.Begin(parts, options);
        options = claim.Options;
        options.Validate();
        using var turn = new WaitTurn((owner.Name, name));
        var wait = await UntilOuterLossAsync(cancel => turn.TakeAsync(options.Wait, _clock, cancel), cancellation);
        var request = new AcquireLockRequest(
            owner.Name,
            options.Mode,
            (long)Math.Max(options.Ttl.TotalMilliseconds, options.AtLeast.TotalMilliseconds),
            (long)wait.TotalMilliseconds,
            Permits: options.Permits,
            Take: options.Take);
        var sentAt = _clock.GetTimestamp();
        var granted = await GrantedAsync(cancel => _client.AcquireLockAsync(name, request, cancel), name, cancellation);
        var handle = new LockHandle(_client, _clock, granted, options, sentAt)
        {
            Enclosing = Enclosing,
            MaxHold = options.MaxHold,
        };
        handle.Locks = NestedIn(handle, owner);
        claim.Handle = handle;
        await StartedAsync(handle, cancellation);
        handle.WasHandedOut = true;
        return handle;
    }

    /// <summary>As <see cref="AcquireAsync"/>, but null instead of <c>lock_held</c>.</summary>
    public async Task<LockHandle?> TryAcquireAsync(string name, LockOptions? options = null, CancellationToken cancellation = default)
    {
        try
        {
            return await AcquireAsync(name, options, cancellation);
        }
        catch (QuorateException refused) when (refused.Code == ErrorCodes.LockHeld)
        {
            return null;
        }
    }

    /// <summary>Takes up to 64 locks in one step: all of them or none, and while it waits it holds nothing.</summary>
    /// <param name="locks">Each named once; where the mode is left out, it is the one of <paramref name="options"/>.</param>
    /// <exception cref="QuorateException">As for one lock; it names those that somebody else holds.</exception>
    /// <exception cref="LockLostException">They were granted, but the time to live of one had run out before the answer arrived.</exception>
    public async Task<LockSetHandle> AcquireAllAsync(
        IReadOnlyList<LockRequestPart> locks, LockOptions? options = null, CancellationToken cancellation = default)
    {
        options ??= new LockOptions();
        LockRequestPart[] parts =
            [.. locks.Select(each => each with { Mode = each.Mode ?? (each.Permits is null ? options.Mode : null) })];
        var owner = _outer ?? new LockOwner(OwnerOf(options));
        using var claim = owner.Begin(parts, options);
        options = claim.Options;
        options.Validate();
        var names = string.Join(", ", locks.Select(each => each.Name));
        using var turn = new WaitTurn((owner.Name, names));
        var wait = await UntilOuterLossAsync(cancel => turn.TakeAsync(options.Wait, _clock, cancel), cancellation);
        var request = new AcquireLocksRequest(
            parts, owner.Name, (long)options.Ttl.TotalMilliseconds, (long)wait.TotalMilliseconds);
        var sentAt = _clock.GetTimestamp();
        var granted = await GrantedAsync(cancel => _client.AcquireLocksAsync(request, cancel), names, cancellation);
        var handle = new LockSetHandle(_client, _clock, granted, options, sentAt)
        {
            Enclosing = Enclosing,
            MaxHold = options.MaxHold,
        };
        handle.Locks = NestedIn(handle, owner);
        claim.Handle = handle;
        return await StartedAsync(handle, cancellation);
    }

    /// <summary>Takes several exclusive locks in one step.</summary>
    public Task<LockSetHandle> AcquireAllAsync(IEnumerable<string> names, LockOptions? options = null, CancellationToken cancellation = default) =>
        AcquireAllAsync([.. names.Select(name => new LockRequestPart(name))], options, cancellation);

    /// <summary>Campaigns once, and keeps the term until the handle is disposed. Null: another candidate still leads.</summary>
    internal async Task<LockHandle?> TryWinAsync(Candidacy candidate, LockOptions options, CancellationToken cancellation)
    {
        var sentAt = _clock.GetTimestamp();
        if (await candidate.TryAcquireAsync(cancellation) is not { } term)
        {
            return null;
        }

        var handle = new LockHandle(_client, candidate, term, options, sentAt) { Enclosing = Enclosing };
        handle.Locks = NestedIn(handle, _outer ?? new LockOwner(term.Owner));
        return await StartedAsync(handle, cancellation);
    }

    /// <summary>Omits released handles, so that hand-over-hand locking does not build an endless chain.</summary>
    private LockClient NestedIn(Lease handle, LockOwner owner) =>
        new(_client, _clock, owner) { Enclosing = [.. Enclosing.Where(each => each.IsHeld || each.IsLost), handle] };

    private async Task<T> UntilOuterLossAsync<T>(Func<CancellationToken, Task<T>> wait, CancellationToken cancellation)
    {
        ThrowIfOuterIsLost();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(
            [cancellation, .. Enclosing.Select(each => each.LostToken)]);
        try
        {
            return await wait(Enclosing.Length == 0 ? cancellation : either.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            ThrowIfOuterIsLost();
            throw;
        }
    }

    private void ThrowIfOuterIsLost() => Array.Find(Enclosing, each => each.IsLost)?.ThrowIfLost();

    private async Task<T> GrantedAsync<T>(
        Func<CancellationToken, Task<T>> acquire, string name, CancellationToken cancellation)
    {
        try
        {
            return await UntilOuterLossAsync(acquire, cancellation);
        }
        catch (QuorateException over) when (
            over.Code == ErrorCodes.ResultUnavailable || (over.Code == ErrorCodes.StaleToken && !_client.IsFenced))
        {
            // It was granted to an attempt whose answer was lost, and has ended since or cannot be identified.
            throw new LockLostException(new(name, 0));
        }
    }

    private static string OwnerOf(LockOptions options) =>
        options.Owner ?? $"{Environment.MachineName}/{Environment.ProcessId}/{Guid.NewGuid():N}";

    private static async Task<THandle> StartedAsync<THandle>(THandle handle, CancellationToken cancellation)
        where THandle : Lease
    {
        try
        {
            await handle.StartAsync(cancellation);
            return handle;
        }
        catch
        {
            await handle.DisposeAsync();
            throw;
        }
    }
}
