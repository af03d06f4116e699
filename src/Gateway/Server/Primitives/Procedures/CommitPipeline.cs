using Quorate.Core.StateMachine.Procedures;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>Orders commits so that a hot key is fast and no call starves. Correctness never depends on it: the log checks every read.</summary>
/// <remarks>
/// <para>
/// Within a gateway, a run reads the writes that are still in flight, and its commit follows theirs in the log. Calls on one key therefore share
/// consensus rounds. If a commit fails, those that built on it will fail too, so new runs wait until the key has drained.
/// </para>
/// <para>
/// Such a chain would starve other gateways, whose mirrors are always behind it. Every gateway sees every conflict in the log, and treats it as a claim
/// on what the call read. Younger calls do not write those names until the claimant commits or its claim expires. The oldest call never yields.
/// </para>
/// <para>In Byzantine mode a member can invent conflicts. Claims are then limited in number, and a call yields to them only for a short time.</para>
/// </remarks>
internal sealed class CommitPipeline : IDisposable
{
    /// <summary>The longest time for which a call that has gone away can block others.</summary>
    public const long MaxHoldMs = 2500;

    /// <summary>A larger value in flight is not built upon, because the condition would repeat it in the log.</summary>
    private const int MaxChainedBytes = 2048;

    private const int MaxUntrustedClaims = 256;
    private const long MaxUntrustedHoldMs = 500;

    private readonly Lock _gate = new();
    private readonly Dictionary<ObjectName, PendingWrites> _pending = [];
    private readonly Dictionary<long, Claim> _claims = [];
    private readonly ClusterClient _cluster;
    private readonly bool _trustsClaims;

    public CommitPipeline(ClusterClient cluster, bool trustsClaims = true)
    {
        (_cluster, _trustsClaims) = (cluster, trustsClaims);
        cluster.Changed += OnChanged;
    }

    /// <summary>Identifies this gateway in a <see cref="Contender"/>.</summary>
    public long Origin { get; } = Random.Shared.NextInt64(1, 1L << 48);

    /// <summary>The value that a name will have once the commits in flight are applied.</summary>
    public StoredValue Read(ObjectName name)
    {
        lock (_gate)
        {
            if (_pending.TryGetValue(name, out var writes))
            {
                return writes.Latest;
            }
        }

        return _cluster.Peek(name.ReadFrom);
    }

    /// <summary>What a run must wait for before it starts again; null if it may commit now.</summary>
    /// <param name="age">The time since the call arrived.</param>
    public Task? FindObstacle(ProcedureTransaction run, Contender caller, TimeSpan age = default)
    {
        lock (_gate)
        {
            foreach (var (name, read) in run.Reads)
            {
                var writes = _pending.GetValueOrDefault(name);
                if (writes?.IsDraining == true || (read.Revision is null && read.Json.Length > MaxChainedBytes))
                {
                    return writes?.Drain() ?? Task.CompletedTask;
                }
            }

            foreach (var name in run.Writes.Keys)
            {
                if (_pending.TryGetValue(name, out var writes) && writes.IsDraining)
                {
                    return writes.Drain();
                }
            }

            if (!_trustsClaims && age.TotalMilliseconds > MaxUntrustedHoldMs)
            {
                return null;
            }

            foreach (var claim in _claims.Values)
            {
                if ((claim.Since, claim.Call).CompareTo((caller.Since, caller.Call)) < 0 && run.Writes.Keys.Any(claim.Names.Contains))
                {
                    return claim.Released.Task;
                }
            }

            return null;
        }
    }

    /// <summary>Completes when the commits whose writes a run may have read are no longer in flight.</summary>
    public Task WhenSettled(ProcedureTransaction run)
    {
        lock (_gate)
        {
            return Task.WhenAll(run.Reads.Keys.Select(name => _pending.GetValueOrDefault(name)?.LatestSettled).OfType<Task>());
        }
    }

    /// <summary>Proposes a commit before it returns, and shows its writes to later runs.</summary>
    public async Task<CommandResult> CommitAsync(ProcedureCommit commit, ProcedureTransaction run, WriteOptions options)
    {
        var settled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_gate)
        {
            foreach (var (name, value) in run.Writes)
            {
                var writes = _pending.GetValueOrDefault(name) ?? (_pending[name] = new PendingWrites());
                (writes.Latest, writes.LatestSettled) = (value, settled.Task);
                writes.Count++;
            }
        }

        CommandResult? result = null;
        try
        {
            // Not cancelled with the request: later runs depend on the outcome.
            return result = await _cluster.ExecuteAsync(commit, options, CancellationToken.None);
        }
        finally
        {
            Settle(run, hasFailed: result is not ProcedureResult.Called);
            settled.SetResult();
        }
    }

    /// <summary>Ends the claim of a call, if it has one.</summary>
    public void Release(long call)
    {
        lock (_gate)
        {
            if (_claims.Remove(call, out var claim))
            {
                claim.Expiry?.Dispose();
                claim.Released.SetResult();
            }
        }
    }

    public void Dispose() => _cluster.Changed -= OnChanged;

    private void Settle(ProcedureTransaction run, bool hasFailed)
    {
        lock (_gate)
        {
            foreach (var name in run.Writes.Keys)
            {
                var writes = _pending[name];
                writes.IsDraining |= hasFailed;
                if (--writes.Count == 0)
                {
                    _pending.Remove(name);
                    writes.Drained?.SetResult();
                }
            }
        }
    }

    private void OnChanged(MirrorChange change)
    {
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (change.Events[i] is ProcedureAttempted { Contender: var contender } attempt && contender.Origin != Origin)
            {
                lock (_gate)
                {
                    Release(contender.Call);
                    if (attempt.Conflicted is { } conditions && (_trustsClaims || _claims.Count < MaxUntrustedClaims))
                    {
                        var holdMs = Math.Clamp(contender.HoldMs, 0, _trustsClaims ? MaxHoldMs : MaxUntrustedHoldMs);
                        _claims[contender.Call] = new Claim(contender.Call, contender.Since, [.. conditions.Select(ObjectName.Of).OfType<ObjectName>()])
                        {
                            Expiry = new Timer(call => Release((long)call!), contender.Call, holdMs, Timeout.Infinite),
                        };
                    }
                }
            }
        }
    }

    /// <summary>The commits in flight that write one name.</summary>
    private sealed class PendingWrites
    {
        public int Count { get; set; }

        public StoredValue Latest { get; set; }

        public Task? LatestSettled { get; set; }

        /// <summary>Whether no further commit may join.</summary>
        public bool IsDraining { get; set; }

        public TaskCompletionSource? Drained { get; private set; }

        public Task Drain()
        {
            IsDraining = true;
            return (Drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    private sealed record Claim(long Call, long Since, HashSet<ObjectName> Names)
    {
        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Timer? Expiry { get; init; }
    }
}
