namespace Quorate.Core.StateMachine.Consortium;

/// <summary>The owner of each item. It is kept beside the tables, so that other clusters store nothing for it.</summary>
/// <remarks>
/// Tables do not report when an item expires or is evicted. A holding therefore counts as ownership only while <see cref="StateTable.Measure"/> finds its
/// item, and a sweep corrects the charges.
/// </remarks>
internal sealed class OwnerIndex(ClusterState state)
{
    private const int SweptPerTurn = 2048;
    private const long SweepIntervalMs = 250;

    /// <summary>Measuring a large item can take longer, so it counts as one more item for each kibibyte, up to this many.</summary>
    private const int MaxSweepCost = 256;

    private static readonly StateItem Start = new("", "", ItemKind.Whole);

    private readonly CowTree<StateItem, Holding> _holdings = new(Comparer<StateItem>.Default);

    // Derived from the holdings. Looked up, never enumerated.
    private readonly Dictionary<string, long> _usage = new(StringComparer.Ordinal);
    private readonly Dictionary<(string Member, string Area, ItemKind Kind), int> _counts = [];
    private readonly Dictionary<long, Holding> _waits = [];
    private readonly Dictionary<string, StateTable> _tables =
        state.Tables.ToArray().Where(table => table.Area is not null).ToDictionary(table => table.Area!, StringComparer.Ordinal);

    private StateItem _sweepFrom = Start;
    private LeaseTime _sweptAt;

    // The size of the state when the last pass began. While it stays the same, no further pass is needed.
    private long _sweptBytes;

    // Holdings added since the last sweep. The sweep must outpace them.
    private long _added;

    public bool ChargesSender => state.Consortium.IsolatesMembers && state.Rules.ChargesSender;

    public long UsageOf(string member) => _usage.GetValueOrDefault(member);

    public int CountOf(string member, string area, ItemKind kind) => _counts.GetValueOrDefault((member, area, kind));

    /// <summary>The item may no longer exist.</summary>
    public Holding? Get(StateItem item) => _holdings.TryGet(item, out var holding) ? holding : null;

    public Holding? WaitOf(long ticket) => _waits.GetValueOrDefault(ticket);

    public string? OwnerOf(StateItem item) => Get(item) is { } holding && Measure(item) is not null ? holding.Member : null;

    /// <summary>The holders and deliveries under a name, including those that have ended. The index must not change meanwhile.</summary>
    public IEnumerable<Holding> LeasesOf(string area, string name) => _holdings.From(new StateItem(area, name, ItemKind.Holder, "", long.MinValue))
        .Select(pair => pair.Value).TakeWhile(holding => holding.Item.Area == area && holding.Item.Name == name);

    public StateTable? TableOf(StateItem item) => _tables.GetValueOrDefault(item.Area);

    public long? Measure(StateItem item) => TableOf(item)?.Measure(item);

    /// <summary>Charges an item at its current size, or removes its holding if the item no longer exists.</summary>
    /// <param name="member">Null keeps the owner, and creates no holding.</param>
    /// <param name="sender">If the owner is kept, the member that is charged for the growth. Null: the owner.</param>
    public void Update(StateItem item, string? member, string? sender = null) => Update(item, Measure(item), member, waiter: null, sender);

    /// <summary>As the other, with the item's current size.</summary>
    public void Update(StateItem item, long? bytes, string? member, Command? waiter, string? sender = null)
    {
        var before = Get(item);
        if (bytes is null && before is not null)
        {
            _holdings.Remove(item);
            Tally(before, -1);
        }
        else if (bytes is not null && member is not null)
        {
            _added += before is null ? 1 : 0;
            Replace(before, new Holding(item, member, bytes.Value, before?.Waiter ?? waiter));
        }
        else if (bytes is not null && before is not null)
        {
            Replace(before, before.Resized(bytes.Value, ChargesSender ? sender : null) with { Waiter = before.Waiter ?? waiter });
        }
    }

    public void Store(Holding holding) => Replace(Get(holding.Item), holding);

    /// <summary>Measures the next holdings again: a fixed number four times a second, and two for each new one.</summary>
    public void Sweep()
    {
        var isDue = state.Lease >= _sweptAt.AddMs(SweepIntervalMs);
        if (!isDue && _added < SweptPerTurn)
        {
            return;
        }

        if (_sweepFrom == Start)
        {
            if (_added == 0 && state.Bytes == _sweptBytes)
            {
                _sweptAt = state.Lease;
                return;
            }

            _sweptBytes = state.Bytes;
        }

        var (budget, changed) = (SweptPerTurn + (2 * _added), new List<(Holding Holding, long? Bytes)>());
        var next = Start;
        foreach (var (item, holding) in _holdings.From(_sweepFrom))
        {
            if (budget <= 0)
            {
                next = item;
                break;
            }

            var bytes = Measure(item);
            budget -= 1 + Math.Min((bytes ?? 0) >> 10, MaxSweepCost);
            if (bytes != holding.Bytes)
            {
                changed.Add((holding, bytes));
            }
        }

        changed.ForEach(each => Update(each.Holding.Item, each.Bytes, member: null, waiter: null));
        (_sweepFrom, _sweptAt, _added) = (next, state.Lease, 0);
    }

    public IEnumerable<Holding> Freeze() => _holdings.Freeze().All().Select(pair => pair.Value);

    /// <summary>Writes the position of the sweep.</summary>
    public void Write(ByteWriter writer) => writer.Item(_sweepFrom, ConsortiumFormat.Write).Lease(_sweptAt).VarInt(_sweptBytes).VarInt(_added);

    public void Read(ref ByteReader reader) =>
        (_sweepFrom, _sweptAt, _sweptBytes, _added) = (ConsortiumFormat.ReadItem(ref reader), reader.Lease(), reader.VarInt(), reader.VarInt());

    private void Replace(Holding? before, Holding after)
    {
        Tally(before, -1);
        _holdings.Set(after.Item, after);
        Tally(after, 1);
    }

    private void Tally(Holding? holding, int sign)
    {
        if (holding is null)
        {
            return;
        }

        var (member, item) = (holding.Member, holding.Item);
        _usage[member] = UsageOf(member) + (sign * holding.Bytes);
        foreach (var (sender, bytes) in holding.Contributions)
        {
            _usage[member] -= sign * bytes;
            _usage[sender] = UsageOf(sender) + (sign * bytes);
        }

        _counts[(member, item.Area, item.Kind)] = CountOf(member, item.Area, item.Kind) + sign;
        if (item.Kind == ItemKind.Wait)
        {
            _ = sign > 0 ? _waits.TryAdd(item.Number, holding) : _waits.Remove(item.Number);
        }
    }
}
