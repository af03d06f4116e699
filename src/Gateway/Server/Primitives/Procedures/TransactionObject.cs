using System.Text;
using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Descriptors;
using Jint.Runtime.Interop;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Kv;
using Quorate.Server.Primitives.Ledger;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The <c>tx</c> argument of procedures. It connects a script with the <see cref="ProcedureTransaction"/> of its run.</summary>
internal sealed class TransactionObject
{
    private const long MaxSafeInteger = (1L << 53) - 1;

    private static readonly string[] PutOptions = ["ttlMs"];
    private static readonly string[] MessageOptions = ["priority", "delayMs", "dedupId", "headers"];

    private readonly Engine _engine;
    private readonly BuiltInGuards _guards;
    private readonly InexactNumbers _numbers;
    private readonly JsValue _freeze;
    private readonly Jint.Native.Json.JsonParser _parser;

    public TransactionObject(Engine engine, BuiltInGuards guards, InexactNumbers numbers)
    {
        (_engine, _guards, _numbers, _freeze) = (engine, guards, numbers, engine.Intrinsics.Object.Get("freeze"));
        (_parser, Instance) = (new(engine), new JsObject(engine));
        Query("get", (tx, given) => tx.Get(Text(given.At(0), "key")) is { IsEmpty: false } json ? Parse(json.Span) : JsValue.Null);
        Command("put", (tx, given) => tx.Put(Text(given.At(0), "key"), Serialize(given.At(1), "value"), TtlOf(given.At(2))));
        Command("delete", (tx, given) => tx.Delete(Text(given.At(0), "key")));
        Query("counter", (tx, given) => Exact(tx.Counter(Text(given.At(0), "counter"))));
        Query("add", (tx, given) => Add(tx, Text(given.At(0), "counter"), Integer(given.At(1), "delta")));
        Command("setCounter", (tx, given) => tx.SetCounter(Text(given.At(0), "counter"), Integer(given.At(1), "value")));
        Command("enqueue", (tx, given) => tx.Enqueue(Text(given.At(0), "queue"), MessageOf(given.At(1), given.At(2))));
        Transfer("transfer", ["id", "from", "to", "amount", "pending", "ttlMs", "memo"], TransferOf);
        Transfer("postTransfer", ["id", "from", "amount"], member => new LedgerPost(
            Text(member("id"), "id"), Text(member("from"), "from"), LedgerRequests.OptionalAmount("amount", OptionalInteger(member("amount"), "amount"))));
        Transfer("voidTransfer", ["id", "from"], member => new LedgerVoid(Text(member("id"), "id"), Text(member("from"), "from")));
        Command("fence", (tx, given) => tx.Fence(Text(given.At(0), "lock"), Integer(given.At(1), "fencingToken")));
        Query("member", (tx, _) => tx.Member is { } member ? member : JsValue.Null);
        Freeze(Instance);
    }

    public ObjectInstance Instance { get; }

    public ProcedureTransaction? Current { get; set; }

    public JsValue Freeze(ObjectInstance value) => _engine.Call(_freeze, value);

    public JsValue Parse(ReadOnlySpan<byte> json)
    {
        // A large value must not be parsed within the quick limits.
        _guards.CheckJson(json.Length);
        return _numbers.Track(json, _parser.Parse(json));
    }

    /// <exception cref="InvalidArgumentException">The value cannot be stored as JSON.</exception>
    public byte[] Serialize(JsValue value, string field) => value is JsNumber
        ? Encoding.UTF8.GetBytes(_guards.TextOf(_guards.CheckStored(value, JsString.Empty)))
        : _guards.Stringify(value, JsValue.Undefined, JsValue.Undefined, isStored: true) is JsString json
            ? JsonBody.Checked(Encoding.UTF8.GetBytes(json.ToString()), field)
            : throw new InvalidArgumentException(field, $"'{field}' must be a JSON value, and not undefined.");

    private static string Text(JsValue value, string field) =>
        value.IsString() ? value.AsString() : throw new InvalidArgumentException(field, $"'{field}' must be a string.");

    private static long Integer(JsValue value, string field) => value.IsNumber() && value.AsNumber() is var number && double.IsInteger(number)
        && Math.Abs(number) <= MaxSafeInteger
            ? (long)number
            : throw new InvalidArgumentException(field, $"'{field}' must be a safe integer.");

    private static long? OptionalInteger(JsValue value, string field) => value.IsUndefined() ? null : Integer(value, field);

    /// <summary>The transaction checks the permission.</summary>
    private static LedgerTransfer TransferOf(Func<string, JsValue> member) => LedgerRequests.ToCommand(
        new LedgerTransferRequest(
            Text(member("id"), "id"),
            Text(member("from"), "from"),
            Text(member("to"), "to"),
            Integer(member("amount"), "amount"),
            member("pending") is JsBoolean or JsUndefined
                ? TypeConverter.ToBoolean(member("pending"))
                : throw new InvalidArgumentException("pending", "'pending' must be true or false."),
            OptionalInteger(member("ttlMs"), "ttlMs"),
            member("memo").IsUndefined() ? null : Text(member("memo"), "memo")),
        at: "",
        Rights.All);

    private static JsValue Exact(Int128 value) => Int128.Abs(value) <= MaxSafeInteger
        ? (double)value
        : throw new InvalidArgumentException("counter", $"The counter value {value} is outside the range of safe integers.");

    private static JsValue Add(ProcedureTransaction transaction, string counter, long delta)
    {
        var sum = Exact((Int128)transaction.Counter(counter) + delta);
        if (delta != 0)
        {
            transaction.SetCounter(counter, (long)sum.AsNumber());
        }

        return sum;
    }

    private static long? TtlOf(JsValue options) => Members(options, "options", PutOptions).Find(each => !each.Value.IsNull()) is { Value: { } ttl }
        ? Durations.Require("ttlMs", Integer(ttl, "ttlMs"), PutKeyBody.MinTtlMs, PutKeyBody.MaxTtlMs)
        : null;

    /// <summary>The members of an object that are not undefined. An unknown member is an error, because ignoring it would change the write.</summary>
    private static List<(string Name, JsValue Value)> Members(JsValue value, string field, string[] known)
    {
        if (value is not JsObject members)
        {
            return value.IsUndefined() ? [] : throw new InvalidArgumentException(field, $"'{field}' must be an object.");
        }

        return members.GetOwnPropertyKeys(Types.String).Select(key => key.ToString()).FirstOrDefault(name => !known.Contains(name)) is { } unknown
            ? throw new InvalidArgumentException(field, $"'{field}' has the unknown member '{unknown}'. Known members: {string.Join(", ", known)}.")
            : [.. known.Select(name => (Name: name, Value: members.Get(name))).Where(member => !member.Value.IsUndefined())];
    }

    private byte[] MessageOf(JsValue body, JsValue options) => ObjectOf([("body", body), .. Members(options, "options", MessageOptions)]);

    /// <summary>Serializes each member separately, so that each can be nested as deeply as in a request.</summary>
    private byte[] ObjectOf(List<(string Name, JsValue Value)> members) => Encoding.UTF8.GetBytes(
        $"{{{string.Join(',', members.Select(member => $"\"{member.Name}\":{Encoding.UTF8.GetString(Serialize(member.Value, member.Name))}"))}}}");

    private void Transfer(string name, string[] known, Func<Func<string, JsValue>, TransferCommand> commandOf) => Command(name, (transaction, given) =>
    {
        var members = Members(given.At(0), "transfer", known);
        transaction.Transfer(name, commandOf(wanted => members.Find(each => each.Name == wanted).Value ?? JsValue.Undefined), ObjectOf(members));
    });

    private void Command(string name, Action<ProcedureTransaction, JsValue[]> change) => Query(name, (transaction, given) =>
    {
        change(transaction, given);
        return JsValue.Undefined;
    });

    private void Query(string name, Func<ProcedureTransaction, JsValue[], JsValue> read)
    {
        var function = new ClrFunction(_engine, name, (_, given) =>
        {
            try
            {
                return read(Current!, given);
            }
            catch (InvalidArgumentException invalid)
            {
                throw new JavaScriptException(_engine.Intrinsics.TypeError, $"tx.{name}: {invalid.Message}");
            }
        });
        Instance.DefineOwnProperty(name, new PropertyDescriptor(Freeze((ObjectInstance)_guards.Guard($"tx.{name}", function)), PropertyFlag.OnlyEnumerable));
    }
}
