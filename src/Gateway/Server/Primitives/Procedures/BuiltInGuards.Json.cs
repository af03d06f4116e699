using System.Text;
using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Interop;
using BuiltIn = System.Func<Jint.Native.JsValue, Jint.Native.JsValue[], Jint.Native.JsValue>;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The rules for JSON, within a script and where values leave it.</summary>
internal sealed partial class BuiltInGuards
{
    private readonly JsValue _tagOf = engine.Intrinsics.Object.Get("prototype").Get("toString");

    /// <summary>Checks that there is memory to parse JSON of this length.</summary>
    public void CheckJson(int length) => budget.Require(8.0 * length);

    /// <summary><c>JSON.stringify</c> with a replacer that checks the budget for every value.</summary>
    /// <param name="isStored">Whether the JSON leaves the procedure. A value whose data JSON would lose is then an error.</param>
    public JsValue Stringify(JsValue value, JsValue replacer, JsValue space, bool isStored = false)
    {
        var names = replacer is JsArray listed ? CheckScan([.. (JsArray)CheckArrayLike(listed)]).Select(TypeConverter.ToString).Distinct().ToArray() : null;
        var length = 0L;
        var guard = new ClrFunction(engine, "replacer", (holder, pair) =>
        {
            var member = replacer.IsCallable() ? engine.Call(replacer, holder, pair) : pair[1];
            length += 1 + (member is JsString text ? text.Length : 0) + (holder is not JsArray && pair[0] is JsString key ? key.Length : 0);
            budget.RequireString(length);
            member = isStored ? CheckStored(member, pair[0]) : member;
            return (member is JsArray ? CheckArrayLike(member) : member) switch
            {
                JsNumber when numbers.NeedsSpelling(member) => numbers.Verbatim(TextOf(member)),
                JsObject members when names is not null => Select(members, names),
                ObjectInstance members when !replacer.IsCallable() => numbers.WithDigits(members),
                _ => member,
            };
        });
        return new Jint.Native.Json.JsonSerializer(engine).Serialize(value, guard, space);
    }

    /// <summary>
    /// Checks a value that leaves the procedure. <c>undefined</c>, functions and symbols pass: they hold no data.
    /// </summary>
    public JsValue CheckStored(JsValue value, JsValue key)
    {
        if (value is JsNumber)
        {
            numbers.RequireUnrounded(value);
            return double.IsFinite(value.AsNumber()) ? value : throw NotJson(TypeConverter.ToString(value), "");
        }

        return value is not (JsBigInt or (ObjectInstance and not (JsObject or JsArray))) ? value
            : engine.Call(_tagOf, value, []).AsString()["[object ".Length..^1] switch
            {
                "Object" or "Arguments" or "String" or "Boolean" or "Function" => value,
                "Error" when HasEnumerableMember(value.AsObject()) => value,
                "Number" => CheckStored(TypeConverter.ToNumber(value), key),
                var type => throw NotJson($"A value of type {type}", type switch
                {
                    "Set" => " Convert it with [...set].",
                    "Map" => " Convert it with Object.fromEntries(map).",
                    "BigInt" or "Error" or "RegExp" => " Convert it with String(value).",
                    _ => "",
                }),
            };

        JavaScriptException NotJson(string what, string advice) => new(
            engine.Intrinsics.TypeError, $"{what} cannot be represented in JSON{(key is JsString { Length: 0 } ? "" : $" (member '{key}')")}.{advice}");
    }

    /// <summary>An error with members of its own, such as a code, is stored as those members.</summary>
    private static bool HasEnumerableMember(ObjectInstance value) =>
        value.GetOwnProperties().Any(member => member.Value.Enumerable);

    /// <summary>A reviver receives the digits of each number, and decides for itself.</summary>
    private JsValue ParseJson(BuiltIn parse, string json, JsValue reviver)
    {
        CheckJson(json.Length);
        var value = parse(JsValue.Undefined, [json, reviver]);
        return reviver.IsCallable() ? value : numbers.Track(Encoding.UTF8.GetBytes(json), value);
    }

    private JsObject Select(JsObject members, string[] names)
    {
        var selected = new JsObject(engine);
        Array.ForEach(names, name => selected.CreateDataProperty(name, members.Get(name)));
        return selected;
    }
}
