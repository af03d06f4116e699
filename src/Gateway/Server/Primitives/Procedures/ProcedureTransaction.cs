using System.Buffers;
using Quorate.Core.StateMachine.Counters;
using Quorate.Core.StateMachine.Kv;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Transactions;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>A key or a counter: what procedures read, and therefore what they can conflict on.</summary>
internal readonly record struct ObjectName(bool IsCounter, string Name)
{
    public StoredValue ReadFrom(ClusterState state) => IsCounter ? new(default, state.Counters.Get(Name)?.Value ?? 0, 0)
        : state.Kv.Get(Name) is { } item ? new(item.Value, 0, item.Revision)
        : new(default, 0, 0);

    /// <summary>A value whose write is still in flight has no revision yet, so the condition compares the value itself.</summary>
    public Condition Unchanged(StoredValue read) => IsCounter ? new CounterCondition(Name, CounterField.Value, Relation.Equal, read.Count)
        : read.Revision is null && !read.Json.IsEmpty ? new KvValueCondition(Name, Equal: true, read.Json)
        : new KvCondition(Name, KvField.Revision, Relation.Equal, read.Revision ?? 0);

    public static ObjectName? Of(Condition condition) => condition switch
    {
        CounterCondition counter => new(true, counter.Name),
        KvValueCondition key => new(false, key.Key),
        KvCondition key => new(false, key.Key),
        _ => null,
    };
}

/// <param name="Json">The value of a key; empty if it does not exist.</param>
/// <param name="Count">The value of a counter.</param>
/// <param name="Revision">Null if the write is not committed yet.</param>
internal readonly record struct StoredValue(ReadOnlyMemory<byte> Json, long Count, long? Revision, long? TtlMs = null);

internal sealed class TransactionTooLargeException(string limit, string reason) : Exception(reason)
{
    public string Limit { get; } = limit;
}

/// <summary>Records the reads and buffers the writes of one run. Reads are repeatable and see the run's own writes.</summary>
/// <param name="rights">These must allow an access, as must the procedure's grants.</param>
/// <param name="maxBytes">The total size of the written names, values and messages.</param>
internal sealed class ProcedureTransaction(Func<ObjectName, StoredValue> read, Procedure procedure, Rights rights, int maxBytes)
{
    private readonly List<Fence> _fences = [];
    private readonly List<(ProcedureWrite Description, Command Command)> _appended = [];
    private long _bytes;

    /// <summary>The calling member in Byzantine mode; null in other modes.</summary>
    public string? Member { get; init; }

    public OrderedDictionary<ObjectName, StoredValue> Reads { get; } = [];

    public OrderedDictionary<ObjectName, StoredValue> Writes { get; } = [];

    public IReadOnlyList<Fence> Fences => _fences;

    public bool HasEffects => Writes.Count > 0 || _appended.Count > 0;

    public ReadOnlyMemory<byte> Get(string key) => Read(new(false, Allowed(AccessAreas.Keys, AccessLevels.Read, "key", key))).Json;

    public void Put(string key, byte[] json, long? ttlMs) => Write(new(false, Creatable(AccessAreas.Keys, "key", key)), new(json, 0, null, ttlMs));

    public void Delete(string key) => Write(new(false, Allowed(AccessAreas.Keys, AccessLevels.Write, "key", key)), default);

    public long Counter(string name) => Read(new(true, Allowed(AccessAreas.Counters, AccessLevels.Read, "counter", name))).Count;

    public void SetCounter(string name, long value) => Write(new(true, Creatable(AccessAreas.Counters, "counter", name)), new(default, value, null));

    /// <param name="message">A message as in the body of an enqueue request.</param>
    public void Enqueue(string queue, byte[] message)
    {
        var body = new ReadOnlySequence<byte>([(byte)'[', .. message, (byte)']']);
        var reader = new Utf8JsonReader(body);
        var command = new QueueEnqueue(Allowed(AccessAreas.Queues, AccessLevels.Write, "queue", queue), EnqueueBody.ReadMessages(ref reader, body, "messages"));
        Append(new("enqueue", queue, message), command);
    }

    /// <param name="op">The <c>tx</c> function.</param>
    /// <param name="json">The function's argument.</param>
    public void Transfer(string op, TransferCommand command, byte[] json)
    {
        Allowed(AccessAreas.Ledger, AccessLevels.Write, "from", command.From);
        if (_appended.Exists(each => each.Command is TransferCommand earlier && earlier.Id == command.Id))
        {
            throw new InvalidArgumentException("id", "'id' must differ from the ids of the call's other transfers.");
        }

        Append(new(op, Names.Require("id", command.Id), json), command);
    }

    public void Fence(string name, long token)
    {
        // A fence does not specify whether it names a lock or an election.
        var readsElection = rights.Reads(AccessAreas.Elections, name)
            && ProcedureGrants.Allow(procedure, AccessAreas.Elections, AccessLevels.Read, name);
        var area = readsElection ? AccessAreas.Elections : AccessAreas.Locks;
        _fences.Add(new Fence(Allowed(area, AccessLevels.Read, "lock", name), token));
        Grow(0);
    }

    public Condition[] Conditions() => [.. Reads.Select(each => each.Key.Unchanged(each.Value))];

    /// <summary>The writes as the branch of a transaction, which may change each queue only once.</summary>
    public List<Command> Effects()
    {
        var effects = new List<Command>(Writes.Count + _appended.Count);
        foreach (var ((isCounter, name), value) in Writes)
        {
            effects.Add(isCounter ? new CounterSet(name, value.Count, null, null)
                : value.Json.IsEmpty ? new KvDelete(name, null)
                : new KvPut(name, value.TtlMs, null, value.Json));
        }

        if (_appended.Count > 0)
        {
            var appended = _appended.ConvertAll(each => each.Command);
            effects.AddRange(appended.OfType<QueueEnqueue>().GroupBy(each => each.Name, StringComparer.Ordinal)
                .Select(queue => new QueueEnqueue(queue.Key, [.. queue.SelectMany(each => each.Messages)])));
            effects.AddRange(appended.Where(command => command is not QueueEnqueue));
        }

        return effects;
    }

    public ProcedureOperation[] DescribeReads() =>
    [
        .. Reads.Select(each => Describe(each.Key.IsCounter ? "counter" : "get", each.Key, each.Value)),
        .. _fences.Select(fence => new ProcedureOperation("fence", fence.Lock, JsonSerializer.SerializeToElement(fence.Token))),
    ];

    public ProcedureOperation[] DescribeWrites() =>
    [
        .. Writes.Select(each => Describe(each.Key.IsCounter ? "setCounter" : each.Value.Json.IsEmpty ? "delete" : "put", each.Key, each.Value)),
        .. _appended.Select(each => new ProcedureOperation(each.Description.Op, each.Description.Name, Payloads.ViewOf(each.Description.Json))),
    ];

    private static ProcedureOperation Describe(string op, ObjectName name, StoredValue value) =>
        new(op, name.Name, name.IsCounter ? JsonSerializer.SerializeToElement(value.Count) : Payloads.ViewOf(value.Json));

    private StoredValue Read(ObjectName name)
    {
        if (!Writes.TryGetValue(name, out var value) && !Reads.TryGetValue(name, out value))
        {
            Reads[name] = value = read(name);
            Grow(0);
        }

        return value;
    }

    private void Write(ObjectName name, StoredValue value)
    {
        var growth = Writes.TryGetValue(name, out var earlier) ? value.Json.Length - earlier.Json.Length : name.Name.Length + value.Json.Length;
        Writes[name] = value;
        Grow(growth);
    }

    private void Append(ProcedureWrite description, Command command)
    {
        _appended.Add((description, command));
        Grow(description.Name.Length + description.Json.Length);
    }

    private void Grow(int bytes)
    {
        if (Reads.Count + Writes.Count + _fences.Count + _appended.Count > Transaction.MaxOperations)
        {
            throw new TransactionTooLargeException("operations", $"it has more than {Transaction.MaxOperations} reads and writes");
        }

        if ((_bytes += bytes) > maxBytes)
        {
            throw new TransactionTooLargeException("writes", $"it writes more than {maxBytes} bytes");
        }
    }

    private string Creatable(string area, string field, string name) => Allowed(area, AccessLevels.Write, field, Names.Require(field, name));

    private string Allowed(string area, string level, string field, string name)
    {
        Names.RequireReference(field, name);
        ProcedureGrants.RequireAccess(procedure, area, level, name);
        rights.Require(area, level, name);
        return name;
    }

    private sealed record ProcedureWrite(string Op, string Name, byte[] Json);
}
