namespace Quorate.Core.StateMachine.Limits;

/// <summary>Permits that count against the windows until one has passed since their time.</summary>
/// <param name="Block">The block that a gateway holds; 0: they were used.</param>
/// <param name="At">When they were used, at the latest.</param>
public readonly record struct LimitShare(long Block, LeaseTime At, int Permits);

/// <summary>What counts of a limit for one key.</summary>
/// <param name="Key">Empty when all callers share the permits.</param>
/// <param name="Until">When to see whether anything counts any more.</param>
internal sealed record LimitUse(string Limit, string Key, IReadOnlyList<LimitShare> Shares, LeaseTime Until)
{
    private const int ShareBytes = 24;

    public long Size => StateSize.Of(Limit + Key) + (Shares.Count * ShareBytes);
}

/// <summary>
/// Rate limits, and what counts against them. Gateways take permits in blocks and serve callers from those:
/// <code>
///   block taken ──▶ counts as if used at its end ──gateway says what was used──▶ counts from its last use; the rest is free
///                        └──gateway is never heard of again──▶ all of it counts until a window after its end
/// </code>
/// Whatever is used at a moment counts for at least a window from then: see ADR 17.
/// </summary>
/// <remarks>Invariant: what counts for a key is never more than the limit had permits when the last block was taken.</remarks>
public sealed class LimitTable : StateTable
{
    /// <summary>Keys of all limits together of which something counts.</summary>
    public const int MaxKeys = 100_000;

    internal const string AreaName = "limits";

    /// <summary>What counts no more is forgotten within this time: one look for many keys.</summary>
    private const long ForgetMs = 1000;

    private readonly CowTree<string, RateLimit> _limits = new(StringComparer.Ordinal, limit => StateSize.Of(limit.Name));
    private readonly CowTree<(string Limit, string Key), LimitUse> _uses = new(ByName, use => use.Size);
    private readonly ExpiryIndex<(string Limit, string Key)> _due = new(ByName);

    private static readonly Comparer<(string Limit, string Key)> ByName = Comparer<(string Limit, string Key)>.Create((a, b) =>
        string.CompareOrdinal(a.Limit, b.Limit) is var order and not 0 ? order : string.CompareOrdinal(a.Key, b.Key));

    internal override long Size => _limits.Bytes + _uses.Bytes;

    internal override LeaseTime? NextDue => _due.NextDue;

    public RateLimit? Get(string name) => _limits.TryGet(name, out var limit) ? limit : null;

    /// <summary>Limits by name with a prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<RateLimit> Range(string prefix, string? from = null)
    {
        var start = from is not null && string.CompareOrdinal(from, prefix) > 0 ? from : prefix;
        return _limits.From(start)
            .TakeWhile(pair => pair.Key.StartsWith(prefix, StringComparison.Ordinal))
            .Where(pair => pair.Key != from)
            .Select(pair => pair.Value);
    }

    /// <summary>What counts of a limit at a time, for each key.</summary>
    public IEnumerable<(string Key, IReadOnlyList<LimitShare> Shares)> Uses(RateLimit limit, LeaseTime now) => _uses.From((limit.Name, ""))
        .TakeWhile(pair => pair.Key.Limit == limit.Name)
        .Select(pair => (pair.Key.Key, (IReadOnlyList<LimitShare>)Counting(limit, pair.Value, now)))
        .Where(use => use.Item2.Count > 0);

    /// <summary>About how long it takes until so many permits are free, if nobody uses more; null when there is no such limit.</summary>
    public long? FreeInMs(string name, string key, int permits, LeaseTime now)
    {
        if (Get(name) is not { } limit)
        {
            return null;
        }

        var free = (long)limit.Permits;
        var shares = _uses.TryGet((name, key), out var use) ? Counting(limit, use, now) : [];
        shares.ForEach(share => free -= share.Permits);
        shares.Sort((a, b) => limit.UsedBy(b).CompareTo(limit.UsedBy(a)));
        var wait = 0L;
        while (free < permits && shares.Count > 0)
        {
            wait = Math.Max(0, limit.UsedBy(shares[^1]).AddMs(limit.WindowMs).AddMs(1).Ms - now.Ms);
            free += shares[^1].Permits;
            shares.RemoveAt(shares.Count - 1);
        }

        return wait;
    }

    internal bool IsUsed(string name, string key) => _uses.TryGet((name, key), out _);

    internal LimitResult Apply(LimitPut put, in ApplyContext context)
    {
        var before = Get(put.Name);
        _limits.Set(put.Name, new RateLimit(
            put.Name, Math.Clamp(put.Permits, 1, RateLimit.MaxPermits), Math.Clamp(put.WindowMs, RateLimit.MinWindowMs, RateLimit.MaxWindowMs)));
        if (Get(put.Name) != before)
        {
            context.Events.Add(new LimitChanged(put.Name));
        }

        return new LimitResult.Written(Existed: before is not null);
    }

    internal LimitResult Apply(LimitDelete delete, in ApplyContext context)
    {
        foreach (var (id, _) in _uses.From((delete.Name, "")).TakeWhile(pair => pair.Key.Limit == delete.Name).ToList())
        {
            Forget(id);
        }

        if (!_limits.Remove(delete.Name))
        {
            return new LimitResult.NotFound();
        }

        context.Events.Add(new LimitChanged(delete.Name));
        return new LimitResult.Written(Existed: true);
    }

    internal LimitResult Apply(LimitTake take, in ApplyContext context)
    {
        if (Get(take.Name) is not { } limit)
        {
            return new LimitResult.NotFound();
        }

        if (!_uses.TryGet((take.Name, take.Key), out var use) && _uses.Count >= MaxKeys)
        {
            return new LimitResult.TooManyKeys(MaxKeys);
        }

        var shares = use is null ? [] : Counting(limit, use, context.Over);
        Settle(limit, shares, take, context.Lease);
        var free = (int)Math.Max(0, limit.Permits - shares.Sum(share => (long)share.Permits));
        var taken = take.Least > free ? 0 : Math.Clamp(take.Need, 0, free);
        if (taken > 0 && taken == take.Need)
        {
            taken += Math.Clamp(take.Ahead, 0, limit.MostAhead(free - taken));
        }

        if (taken > 0)
        {
            shares.Add(new LimitShare(context.Index, context.Lease.AddMs(limit.LifeMs), taken));
        }

        Store(limit, take.Key, shares);
        return new LimitResult.Taken(context.Index, taken, free - taken, limit.LifeMs);
    }

    internal override void ExpireDue(in ApplyContext context)
    {
        while (_due.TryTakeDue(context.Over, out var id))
        {
            // The window may have become longer since.
            if (Get(id.Limit) is { } limit && _uses.TryGet(id, out var use))
            {
                Store(limit, id.Key, Counting(limit, use, context.Over));
            }
        }
    }

    internal override StateFormat? Format => LimitFormat.Declare;

    /// <summary>Limits first: what is read of their use needs them.</summary>
    internal override IEnumerable<SnapshotRecord> Freeze() =>
        SnapshotRecord.Of(LimitFormat.LimitTag, _limits.Freeze(), LimitFormat.Write).Concat(SnapshotRecord.Of(LimitFormat.LimitTag, _uses.Freeze(), LimitFormat.Write));

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != LimitFormat.LimitTag)
        {
            return false;
        }

        if (LimitFormat.Read(ref reader, out var limit) is { } use)
        {
            Set(use);
        }
        else
        {
            _limits.Set(limit!.Name, limit);
        }

        return true;
    }

    internal override string Area => AreaName;

    internal override ByteWriter? WriteVersion(StateItem item, ByteWriter writer) =>
        item.Kind == ItemKind.Whole ? writer.Optional(Get(item.Name), LimitFormat.Write) : null;

    internal override long? Measure(StateItem item) =>
        item.Kind == ItemKind.Whole ? (Get(item.Name) is null ? null : StateSize.Of(item.Name))
        : !_uses.TryGet((item.Name, item.Part), out var use) ? null
        : item.Kind == ItemKind.Part ? use.Size
        : item.Number != 0 && use.Shares.Any(share => share.Block == item.Number) ? 0
        : null;

    /// <summary>What was used of the block that a gateway gives back counts from then; the rest is free.</summary>
    private static void Settle(RateLimit limit, List<LimitShare> shares, LimitTake take, LeaseTime now)
    {
        var held = take.Block == 0 ? -1 : shares.FindIndex(share => share.Block == take.Block);
        if (held < 0)
        {
            return;
        }

        var used = Math.Clamp(take.Used, 0, shares[held].Permits);
        shares.RemoveAt(held);
        if (used > 0)
        {
            Use(shares, limit.Slot(now.Ms - Math.Clamp(take.AgeMs, 0, Math.Min(now.Ms, limit.WindowMs))), used);
        }
    }

    private static void Use(List<LimitShare> shares, LeaseTime at, int permits)
    {
        var same = shares.FindIndex(share => share.Block == 0 && share.At == at);
        if (same < 0)
        {
            shares.Add(new LimitShare(0, at, permits));
        }
        else
        {
            shares[same] = shares[same] with { Permits = shares[same].Permits + permits };
        }
    }

    /// <summary>What counts at a time. Of a block whose end has come nobody may use anything: it becomes one with what was used about then.</summary>
    private static List<LimitShare> Counting(RateLimit limit, LimitUse use, LeaseTime now)
    {
        var shares = new List<LimitShare>(use.Shares.Count + 2);
        foreach (var share in use.Shares)
        {
            if (share.At.AddMs(limit.WindowMs) > now)
            {
                if (share.Block != 0 && share.At <= now)
                {
                    Use(shares, limit.Slot(share.At.MsRoundedUp), share.Permits);
                }
                else
                {
                    shares.Add(share);
                }
            }
        }

        return shares;
    }

    private void Store(RateLimit limit, string key, List<LimitShare> shares)
    {
        Forget((limit.Name, key));
        if (shares.Count > 0)
        {
            var end = shares.Max(share => share.At).AddMs(limit.WindowMs).Ms;
            Set(new LimitUse(limit.Name, key, shares, LeaseTime.FromMs(((end / ForgetMs) + 1) * ForgetMs)));
        }
    }

    private void Set(LimitUse use)
    {
        _uses.Set((use.Limit, use.Key), use);
        _due.Add(use.Until, (use.Limit, use.Key));
    }

    private void Forget((string Limit, string Key) id)
    {
        if (_uses.TryGet(id, out var use))
        {
            _due.Remove(use.Until, id);
            _uses.Remove(id);
        }
    }
}
