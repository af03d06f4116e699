using System.Diagnostics;

namespace Quorate.Core.StateMachine.Regions.Exchange;

/// <summary>
/// The coordinator's part, in the cluster of the region that has the role: one log for each origin, and how far each region has each of them.
/// It takes exactly the next number of an origin, and only from the origin's latest session.
/// </summary>
public sealed class CoordinatorTable : StateTable
{
    private readonly SortedDictionary<string, OriginLog> _origins = new(StringComparer.Ordinal);
    private readonly CowTree<(string Region, string Origin), long> _acknowledged = new(Comparer<(string Region, string Origin)>.Create(Compare));

    // By region; see DoubtedAfter.
    private readonly CowTree<string, long> _doubted = new(StringComparer.Ordinal);

    private readonly CowTree<string, SkippedNumbers> _skipped = new(StringComparer.Ordinal);

    public SessionStarts SessionStarts { get; } = new();

    /// <summary>By name.</summary>
    public IEnumerable<OriginLog> Origins => _origins.Values;

    /// <summary>What the logs count for; see <see cref="ChangeEvent.Cost"/>.</summary>
    internal override long Size
    {
        get
        {
            var size = 0L;
            if (_origins.Count == 0)
            {
                return size;
            }

            foreach (var (_, log) in _origins)
            {
                size += log.Bytes;
            }

            return size;
        }
    }

    public OriginLog? Get(string origin) => _origins.GetValueOrDefault(origin);

    /// <summary>The last change of an origin that a region is known to have.</summary>
    public long Acknowledged(string region, string origin) => _acknowledged.TryGet((region, origin), out var number) ? number : 0;

    /// <summary>
    /// A restored coordinator assigns the numbers after this one to its own changes for the second time. A region with
    /// a later position therefore has lost changes, and lacks the new ones. Null once the region has reported its
    /// position.
    /// </summary>
    public long? DoubtedAfter(string region) => _doubted.TryGet(region, out var number) ? number : null;

    /// <param name="after">See <see cref="DoubtedAfter"/>.</param>
    internal void Doubt(RegionSettings settings, long after)
    {
        foreach (var region in settings.Regions.Where(region => region != settings.Self))
        {
            _doubted.Set(region, Math.Min(DoubtedAfter(region) ?? after, after));
        }
    }

    /// <summary>The last change of an origin that every other region is known to have.</summary>
    internal long AcknowledgedByAll(OriginLog log, RegionSettings settings) => settings.Regions
        .Where(region => region != log.Origin)
        .Select(region => Acknowledged(region, log.Origin))
        .DefaultIfEmpty(log.Received)
        .Min();

    /// <summary>See <see cref="OriginLog.GoOnAfter"/>.</summary>
    internal void GoOnAfter(OriginLog log, long number, RegionSettings settings, in ApplyContext context)
    {
        var after = _skipped.TryGet(log.Origin, out var earlier) ? earlier.After : log.Received;
        log.GoOnAfter(number);
        if (!context.Rules.RenamesRestoredWriters)
        {
            return;
        }

        _skipped.Set(log.Origin, new SkippedNumbers(log.Origin, after, log.Received));
        if (log.Origin == settings.Self)
        {
            // Every region now copies the state, so its earlier position no longer matters.
            SessionStarts.Clear();
        }
    }

    internal ExchangeResult Apply(CoordinatorCommand command, RegionSettings? settings, in ApplyContext context)
    {
        if (settings?.IsCoordinator != true)
        {
            var holder = settings is null ? "This cluster is no region" : $"{settings.Self} is not the coordinator: {settings.Coordinator} is";
            return new ExchangeResult.CoordinatorRefused(RefusalCodes.NotCoordinator, $"{holder}.");
        }

        return command switch
        {
            CoordinatorHello hello => Known(hello.Region, settings) ?? Hello(hello, settings),
            CoordinatorRecord record => Known(record.Region, settings) ?? Record(record, settings, context),
            CoordinatorAck ack => Known(ack.Region, settings) ?? Acknowledge(ack, settings, context),
            _ => throw new UnreachableException(command.GetType().Name),
        };
    }

    private static ExchangeResult.CoordinatorRefused? Known(string region, RegionSettings settings) => settings.Knows(region)
        ? null
        : new ExchangeResult.CoordinatorRefused(
            RefusalCodes.UnknownRegion, $"'{region}' is no region of this system. Known are {string.Join(", ", settings.Regions)}.");

    private ExchangeResult Hello(CoordinatorHello hello, RegionSettings settings)
    {
        var log = LogOf(hello.Region);
        if (hello.Session < log.Session)
        {
            return Stale(log);
        }

        // What lies between is lost here. The region hears so first, and offers what it has again before the log goes on without it.
        var isRepeated = hello.Session == log.Session;
        if (isRepeated)
        {
            log.Skip(hello.Settled);
        }

        log.Begin(hello.Session);
        log.Settle(hello.Settled);
        Prune(log, settings);
        if (!_skipped.TryGet(log.Origin, out var skipped))
        {
            return new ExchangeResult.CoordinatorStanding(log.Received, [.. log.Refusals(hello.Settled)]);
        }

        // Skipped numbers that the region has settled are lost changes too.
        var hasLost = !isRepeated && hello.Settled > skipped.After;
        return new ExchangeResult.CoordinatorStanding(
            hasLost ? skipped.After : log.Received,
            [.. log.Refusals(hello.Settled), .. skipped.Refusals(hello.Settled)]);
    }

    private ExchangeResult Record(CoordinatorRecord record, RegionSettings settings, in ApplyContext context)
    {
        var log = LogOf(record.Region);
        if (record.Session != log.Session)
        {
            return Stale(log);
        }

        // What is not even in this region's own state must not be forgotten: its origin has it in the outbox meanwhile.
        if (log.IsFull(settings.KeepEvents, settings.KeepEventBytes) && log.Pruned >= Taken(log, settings))
        {
            return new ExchangeResult.CoordinatorRefused(
                RefusalCodes.Overloaded, $"{settings.Self} has not taken in what {log.Origin} sent before: the log has room when it has.");
        }

        _skipped.Remove(log.Origin);
        log.Settle(record.Settled);
        foreach (var change in record.Changes)
        {
            if (change.Origin != record.Region)
            {
                log.CountRefused();
                return new ExchangeResult.CoordinatorRefused(
                    RefusalCodes.ForeignChange, $"{record.Region} hands over a change of {change.Origin}; each region hands over its own.");
            }

            if (change.Number <= log.Received)
            {
                log.CountDuplicate();
                continue;
            }

            if (change.Number != log.Received + 1)
            {
                log.CountRefused();
                return new ExchangeResult.CoordinatorRefused(
                    RefusalCodes.Gap, $"{record.Region} sent number {change.Number}, but {log.Received + 1} comes next.");
            }

            if (ChangeRules.Refuse(change, settings, context) is { } refusal)
            {
                log.Refuse(refusal);
                continue;
            }

            log.Record(change);
            if (log.Origin == settings.Self && context.Rules.RenamesRestoredWriters)
            {
                SessionStarts.Note(log.Session, change);
            }
        }

        Prune(log, settings);
        return new ExchangeResult.CoordinatorStanding(log.Received, [.. log.Refusals(record.Settled)]);
    }

    private ExchangeResult Acknowledge(CoordinatorAck ack, RegionSettings settings, in ApplyContext context)
    {
        var doubtedAfter = DoubtedAfter(ack.Region);
        _doubted.Remove(ack.Region);
        foreach (var (origin, number) in ack.Positions)
        {
            if (!settings.Knows(origin) || origin == ack.Region)
            {
                continue;
            }

            if (origin == settings.Self && number > doubtedAfter)
            {
                var own = LogOf(origin);
                GoOnAfter(own, Math.Max(number, own.Received), settings, context);
                continue;
            }

            // A position beyond the log is one from before this coordinator lost it: what has such numbers by now the region would never ask for.
            if (LogOf(origin) is var log && number > log.Received)
            {
                GoOnAfter(log, number, settings, context);
            }
            else if (number > Acknowledged(ack.Region, origin))
            {
                _acknowledged.Set((ack.Region, origin), number);
                Prune(log, settings);
            }
        }

        return new ExchangeResult.CoordinatorAcknowledged();
    }

    private void Prune(OriginLog log, RegionSettings settings)
    {
        var acknowledged = AcknowledgedByAll(log, settings);
        log.Prune(acknowledged, Taken(log, settings), settings.KeepEvents, settings.KeepEventBytes);
        if (log.Origin == settings.Self)
        {
            SessionStarts.Prune(acknowledged);
        }
    }

    /// <summary>What this region's own state has of an origin: whoever is overtaken gets that as a copy.</summary>
    private long Taken(OriginLog log, RegionSettings settings) => log.Origin == settings.Self ? log.Received : Acknowledged(settings.Self, log.Origin);

    private OriginLog LogOf(string origin)
    {
        if (Get(origin) is not { } log)
        {
            _origins[origin] = log = new OriginLog(origin);
        }

        return log;
    }

    private static ExchangeResult.CoordinatorRefused Stale(OriginLog log)
    {
        log.CountRefused();
        return new ExchangeResult.CoordinatorRefused(RefusalCodes.StaleSession, $"{log.Origin} is in session {log.Session} by now.");
    }

    private static int Compare((string Region, string Origin) left, (string Region, string Origin) right)
    {
        var region = string.CompareOrdinal(left.Region, right.Region);
        return region != 0 ? region : string.CompareOrdinal(left.Origin, right.Origin);
    }

    internal override StateFormat? Format => ExchangeFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze()
    {
        var logs = Origins.Select(log => log.Freeze()).ToList();
        var doubted = _doubted.Freeze().All().Select(
            pair => new SnapshotRecord(ExchangeFormat.DoubtedRegionTag, writer => writer.String(pair.Key).VarInt(pair.Value)));
        var recovery = doubted
            .Concat(SnapshotRecord.Of(ExchangeFormat.SkippedNumbersTag, _skipped.Freeze(), SkippedNumbers.Write))
            .Concat(SessionStarts.Freeze());
        return logs.SelectMany(records => records).Concat(recovery).Concat(_acknowledged.Freeze().All().Select(pair => new SnapshotRecord(
            ExchangeFormat.OriginAcknowledgedTag, writer => writer.String(pair.Key.Region).String(pair.Key.Origin).VarInt(pair.Value))));
    }

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case ExchangeFormat.OriginLogTag:
                LogOf(reader.String()).Restore(ref reader);
                return true;
            case ExchangeFormat.OriginChangeTag:
                var (total, change) = (reader.VarInt(), ChangeFormat.ReadChange(ref reader));
                LogOf(change.Origin).Restore(new LoggedChange(change, total));
                return true;
            case ExchangeFormat.OriginRefusalTag:
                LogOf(reader.String()).Restore(ExchangeFormat.ReadRefusal(ref reader));
                return true;
            case ExchangeFormat.DoubtedRegionTag:
                _doubted.Set(reader.String(), reader.VarInt());
                return true;
            case ExchangeFormat.SkippedNumbersTag:
                var skipped = SkippedNumbers.Read(ref reader);
                _skipped.Set(skipped.Origin, skipped);
                return true;
            case ExchangeFormat.SessionStartTag:
                SessionStarts.Restore(ref reader);
                return true;
            case ExchangeFormat.OriginAcknowledgedTag:
                _acknowledged.Set((reader.String(), reader.String()), reader.VarInt());
                return true;
            default:
                return false;
        }
    }
}
