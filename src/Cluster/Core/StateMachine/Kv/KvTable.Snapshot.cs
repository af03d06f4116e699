using System.Runtime.CompilerServices;
using System.Text;

namespace Quorate.Core.StateMachine.Kv;

/// <summary>Keys and what is kept of their past as records of a snapshot: each key is followed by its own.</summary>
public sealed partial class KvTable
{
    private const byte KeyTag = 8;
    private const byte KeyReasonTag = 50;
    private const byte KeyRevisionTag = 51;
    private const byte KeysForgottenTag = 56;
    private const byte KeySessionTag = 57;
    private const byte KeyRevisionWithLifetimeTag = 58;

    // A snapshot lists past revisions by key. They wait here until all are read, because the revision log needs them by age.
    private List<(string Key, KvPast Past)> _restoredRevisions = [];

    internal static void WriteItem(ByteWriter writer, KvItem item) => writer
        .String(item.Key)
        .Bytes(item.Value.Span)
        .VarInt(item.Revision)
        .VarInt(item.CreateRevision)
        .VarInt(item.Version)
        .Time(item.ModifiedAt)
        .OptionalLease(item.ExpiresAt);

    /// <summary>Copies the value: what it is read from may be a large buffer.</summary>
    internal static KvItem ReadItem(ref ByteReader reader) =>
        new(reader.String(), reader.Bytes().ToArray(), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.Time(), reader.OptionalLease());

    internal override StateFormat? Format => KvFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => Records(_items.Freeze(), _ended.Freeze(), _revisions.Freeze(), ForgottenThrough);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        switch (tag)
        {
            case KeysForgottenTag:
                ForgottenThrough = reader.VarInt();
                return true;
            case KeyTag:
                RestoreKey(ref reader);
                return true;
            case KeySessionTag or KeyReasonTag:
                RestoreAttribute(tag, ref reader);
                return true;
            case KeyRevisionTag or KeyRevisionWithLifetimeTag:
                var (key, past) = (reader.String(_restoredRevisions is [.., var last] ? last.Key : null), ReadRevision(ref reader));
                _restoredRevisions.Add((key, tag == KeyRevisionTag ? past : past with { IsPermanent = reader.Bool() }));
                return true;
            default:
                return false;
        }
    }

    internal override void Restored()
    {
        // The sort is stable: a value and the deletion that replaced it have the same Until.
        foreach (var index in Enumerable.Range(0, _restoredRevisions.Count).OrderBy(index => _restoredRevisions[index].Past.Until))
        {
            var (key, past) = _restoredRevisions[index];
            var at = _items.Find(key);
            var history = HistoryOf(at);
            _revisions.Append(ref history, key, past);
            if (at.Exists)
            {
                _items.Set(at, at.Slot.Read(), history);
            }
            else
            {
                _ended.Set(key, history.ToArray());
            }
        }

        _restoredRevisions = [];
    }

    /// <summary>Each kind of record is created once and writes the current values of the loop, so that a key allocates nothing.</summary>
    private static IEnumerable<SnapshotRecord> Records(
        IEnumerable<KvSlot> items, CowTree<string, long[]>.Frozen ended, KvRevisionLog.Frozen revisions, long forgottenThrough)
    {
        if (forgottenThrough > 0)
        {
            yield return new SnapshotRecord(KeysForgottenTag, writer => writer.VarInt(forgottenThrough));
        }

        var (key, record, history, past) = (default(ReadOnlyMemory<byte>), default(KvRecord), default(KvHistory), default(KvPast));
        var item = new SnapshotRecord(KeyTag, writer => WriteItem(writer.Bytes(key.Span), record));
        var session = new SnapshotRecord(KeySessionTag, writer => writer.Bytes(key.Span).VarInt(record.Session!.Value));
        var reason = new SnapshotRecord(KeyReasonTag, writer => writer.Bytes(key.Span).String(record.Reason!));
        var revision = new SnapshotRecord(KeyRevisionTag, writer => WriteRevision(writer.Bytes(key.Span), past));
        var withLifetime = new SnapshotRecord(KeyRevisionWithLifetimeTag, writer => WriteRevision(writer.Bytes(key.Span), past).Bool(past.IsPermanent!.Value));
        foreach (var slot in items)
        {
            key = slot.Utf8Key;
            record = slot.Read(revisions.First, ref history);
            yield return item;
            if (record.Session is not null)
            {
                yield return session;
            }

            if (record.Reason is not null)
            {
                yield return reason;
            }

            for (var i = 0; i < history.Count; i++)
            {
                past = revisions[history[i]];
                yield return past.IsPermanent is null ? revision : withLifetime;
            }
        }

        foreach (var (name, numbers) in ended.All())
        {
            key = Encoding.UTF8.GetBytes(name);
            history = KvHistory.Of(numbers, revisions.First);
            for (var i = 0; i < history.Count; i++)
            {
                past = revisions[history[i]];
                yield return past.IsPermanent is null ? revision : withLifetime;
            }
        }
    }

    private static void WriteItem(ByteWriter writer, in KvRecord record) => writer
        .Bytes(record.Value.Span)
        .VarInt(record.Revision)
        .VarInt(record.CreateRevision)
        .VarInt(record.Version)
        .Time(record.ModifiedAt)
        .OptionalLease(record.ExpiresAt);

    private static ByteWriter WriteRevision(ByteWriter writer, in KvPast past) => writer
        .VarInt(past.Record.Revision)
        .VarInt(past.Until)
        .Byte((byte)past.Change)
        .Time(past.Record.ModifiedAt)
        .Bytes(past.Record.Value.Span)
        .VarInt(past.Record.Version)
        .OptionalString(past.Record.Reason);

    private static KvPast ReadRevision(ref ByteReader reader)
    {
        var (revision, until, change, at) = (reader.VarInt(), reader.VarInt(), reader.OneOf<KvChange>(), reader.Time());
        var record = new KvRecord(
            reader.Bytes().ToArray(), revision, CreateRevision: 0, reader.VarInt(), at, ExpiresAt: null, Session: null, reader.OptionalString());
        return new KvPast(until, change, record);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void RestoreKey(ref ByteReader reader)
    {
        var key = reader.Bytes().Span;
        var record = new KvRecord(
            KvRecord.ReadValue(ref reader), reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.Time(), reader.OptionalLease(), null, null);
        if (!_items.TryAppend(key, record))
        {
            var at = _items.Find(KvSlot.Decode(key));
            Store(at, at.Exists ? at.Slot.Read() : default, record, history: default);
        }
        else if (record.ExpiresAt is null)
        {
            // As Index, without a string for each key.
            _itemBytes += StateSize.OfName(Encoding.UTF8.GetCharCount(key)) + record.Value.Length;
        }
        else
        {
            Index(KvSlot.Decode(key), record);
        }
    }

    private void RestoreAttribute(byte tag, ref ByteReader reader)
    {
        var at = _items.Find(reader.String());
        if (!at.Exists)
        {
            throw new FormatException(tag == KeySessionTag ? "a session has a key that does not exist" : "a reason belongs to no key");
        }

        var current = at.Slot.Read();
        Store(at, current, tag == KeySessionTag ? current with { Session = reader.VarInt() } : current with { Reason = reader.String() }, history: default);
    }
}
