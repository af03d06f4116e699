using System.Text;
using Quorate.Core.StateMachine.Documents;
using Quorate.Core.StateMachine.Events;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Ledger;

[Flags]
public enum MeteredAreas : byte
{
    Keys = 1,
    Queues = 2,
    Documents = 4,
    Events = 8,
}

/// <summary>Charges the bytes that are written under a prefix to an account.</summary>
/// <param name="To">The account that receives the charges.</param>
/// <param name="Bytes">The bytes that were charged so far.</param>
/// <param name="Charged">The amount that was charged so far.</param>
public sealed record LedgerMeter(string Prefix, string Account, string To, long PricePerByte, MeteredAreas Areas, long Bytes, long Charged);

/// <summary>Metering. Only the commands that <see cref="ChargeFor"/> lists are charged, so no other command can fail for lack of credit.</summary>
public sealed partial class LedgerTable
{
    private readonly CowTree<string, LedgerMeter> _meters = new(StringComparer.Ordinal, meter => StateSize.Of(meter.Prefix));

    // The number of meters for each prefix length. A lookup tries only these lengths.
    private SortedList<int, int>? _prefixLengths;

    public int MeterCount => _meters.Count;

    public LedgerMeter? GetMeter(string prefix) => _meters.TryGet(prefix, out var meter) ? meter : null;

    /// <summary>Meters by prefix, from <paramref name="from"/> (excluded) on. The table must not change meanwhile.</summary>
    public IEnumerable<LedgerMeter> Meters(string prefix, string? from = null) => Range(_meters, prefix, from);

    internal CommandResult Apply(LedgerMeterPut put)
    {
        if (put.PricePerByte <= 0 || put.Account == put.To)
        {
            return new CommandResult.Malformed("the meter is not valid");
        }

        var (account, to, before) = (Get(put.Account), Get(put.To), GetMeter(put.Prefix));
        if (account is null || to is null)
        {
            return new LedgerResult.AccountNotFound(Id: null, account is null ? put.Account : put.To);
        }

        var meter = new LedgerMeter(put.Prefix, account.Name, to.Name, put.PricePerByte, put.Areas, before?.Bytes ?? 0, before?.Charged ?? 0);
        Store(meter);
        return new LedgerResult.MeterWritten(meter);
    }

    internal LedgerResult Apply(LedgerMeterDelete delete)
    {
        var existed = _meters.Remove(delete.Prefix);
        if (existed && --_prefixLengths![delete.Prefix.Length] == 0)
        {
            _prefixLengths.Remove(delete.Prefix.Length);
        }

        return new LedgerResult.Deleted(existed);
    }

    /// <summary>Applies a command, and charges it if it is a metered write that succeeds.</summary>
    /// <param name="isInTransaction">The command has passed <see cref="Refusal"/>, and is applied with <see cref="Command.Carry"/>.</param>
    internal CommandResult ApplyMetered(Command command, bool isInTransaction, ClusterState state, in ApplyContext context)
    {
        if (ChargeFor(command, state, context) is not { } charge)
        {
            return isInTransaction ? command.Carry(state, context) : state.Carry(command, context);
        }

        var (meter, from, to) = (charge.Meter, Get(charge.Meter.Account), Get(charge.Meter.To));
        if (charge.Movement is not { } movement || movement.Refusal(id: "", from, to) is not null)
        {
            return charge.Failure;
        }

        var result = isInTransaction ? command.Carry(state, context) : state.Carry(command, context);
        if (result is CommandResult.KvWritten or QueueResult.Enqueued or DocumentResult.Written or CommandResult.EventPublished)
        {
            Move(movement, from!, to!, transfer: null, context);
            Store(meter with { Bytes = SpendHistory.Total(meter.Bytes, charge.Bytes), Charged = SpendHistory.Total(meter.Charged, movement.Posted) });
        }

        return result;
    }

    /// <summary>The account that a meter would charge for a command; null if the command is free.</summary>
    internal string? PayerOf(Command command, ClusterState state, in ApplyContext context) => ChargeFor(command, state, context)?.Meter.Account;

    /// <summary>Adds the charge for a command with <paramref name="moreBytes"/> to <paramref name="charges"/>, or returns why it could not be paid.</summary>
    internal CommandResult? ForecastCharge(Command command, int moreBytes, Dictionary<string, long> charges, ClusterState state, in ApplyContext context)
    {
        if (ChargeFor(command, state, context) is not var (meter, bytes))
        {
            return null;
        }

        var charge = new Charge(meter, bytes + moreBytes);
        if (charge.Movement is not { } movement || (movement.Posted + charges.GetValueOrDefault(meter.Account) is var total && total < 0)
            || (movement with { Posted = total }).Refusal(id: "", Get(meter.Account), Get(meter.To)) is not null)
        {
            return charge.Failure;
        }

        charges[meter.Account] = total;
        return null;
    }

    private static long BytesOf(string name, ReadOnlyMemory<byte> value) => Encoding.UTF8.GetByteCount(name) + (long)value.Length;

    /// <returns>Null if the command is free.</returns>
    private Charge? ChargeFor(Command command, ClusterState state, in ApplyContext context) => _meters.Count == 0 ? null : command switch
    {
        KvPut put when Find(put.Key, MeteredAreas.Keys) is { } meter => new Charge(meter, BytesOf(put.Key, put.Value)),
        KvPutInSession bound => ChargeFor(bound.Put, state, context),
        DocumentPut put when Find(put.Collection, MeteredAreas.Documents) is { } meter => new Charge(meter, BytesOf(put.Key, put.Value)),
        EventPublish publish when Find(publish.Topic, MeteredAreas.Events) is { } meter => new Charge(meter, BytesOf(publish.Topic, publish.Payload)),
        QueueEnqueue enqueue when Find(enqueue.Name, MeteredAreas.Queues) is { } meter && state.Queues.Get(enqueue.Name) is { } queue =>
            new Charge(meter, queue.Added(enqueue.Messages, context).Bytes),
        _ => null,
    };

    /// <summary>Finds the meter with the longest prefix of a name, among those that cover the area.</summary>
    private LedgerMeter? Find(string name, MeteredAreas area)
    {
        for (var i = _prefixLengths!.Count - 1; i >= 0; i--)
        {
            var length = _prefixLengths.GetKeyAtIndex(i);
            if (length <= name.Length && GetMeter(name[..length]) is { } meter && (meter.Areas & area) != 0)
            {
                return meter;
            }
        }

        return null;
    }

    private void Store(LedgerMeter meter)
    {
        var count = _meters.Count;
        _meters.Set(meter.Prefix, meter);
        if (_meters.Count > count)
        {
            _prefixLengths ??= [];
            _prefixLengths[meter.Prefix.Length] = _prefixLengths.GetValueOrDefault(meter.Prefix.Length) + 1;
        }
    }

    private sealed record Charge(LedgerMeter Meter, long Bytes)
    {
        /// <summary>Null if the price does not fit in 64 bits.</summary>
        public Movement? Movement =>
            Bytes <= long.MaxValue / Meter.PricePerByte ? new Movement(Meter.Account, Meter.To, Bytes * Meter.PricePerByte, Reserved: 0) : null;

        public LedgerResult Failure => new LedgerResult.ChargeFailed(Meter.Prefix, Meter.Account, Bytes);
    }
}
