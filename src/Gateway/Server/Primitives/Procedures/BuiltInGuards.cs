using System.Numerics;
using Jint;
using Jint.Native;
using Jint.Native.Function;
using Jint.Native.Object;
using Jint.Native.Symbol;
using Jint.Runtime;
using Jint.Runtime.Descriptors;
using Jint.Runtime.Interop;
using BuiltIn = System.Func<Jint.Native.JsValue, Jint.Native.JsValue[], Jint.Native.JsValue>;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>
/// Keeps built-ins within the budget. Every built-in checks the budget before and after it runs. One whose cost can far exceed the size of its
/// arguments has a rule that checks the cost first. A rule converts the arguments that it checks, so the built-in cannot see other values.
/// </summary>
internal sealed partial class BuiltInGuards(Engine engine, ScriptBudget budget, InexactNumbers numbers)
{
    /// <summary>More digits than any number needs. Parsing takes more than linear time.</summary>
    private const int MaxDigits = 4096;

    /// <summary>What parsing or hashing a character costs, in comparisons.</summary>
    private const int ScanCost = 32;

    private readonly JsValue _set = engine.GetValue("Set");

    /// <param name="label">The built-in's path, such as <c>String.prototype.repeat</c>.</param>
    public JsValue Guard(string label, JsValue original)
    {
        var guarded = WithSpelledNumbers(label, RuleOf(label, original, (self, arguments) => engine.Call(original, self, arguments)));
        return new ClrFunction(engine, label[(label.LastIndexOf('.') + 1)..], (self, arguments) =>
        {
            budget.Require(0);
            return CheckValue(guarded(self, CheckScan(arguments)));
        });
    }

    public JsValue CheckValue(JsValue value)
    {
        if (value is JsBigInt && BigInteger.Abs(TypeConverter.ToBigInt(value)).GetBitLength() > ScriptLimits.BigIntBits)
        {
            throw BigIntTooLarge();
        }

        budget.RequireString(value is JsString text ? text.Length : 0);
        return value;
    }

    /// <summary>Checks the right operand of <c>**</c> or a shift.</summary>
    public JsValue CheckExponent(JsValue value)
    {
        var operand = TypeConverter.ToPrimitive(value, Types.Number);
        return operand is JsBigInt && BigInteger.Abs(TypeConverter.ToBigInt(operand)) > ScriptLimits.BigIntBits ? throw BigIntTooLarge() : operand;
    }

    /// <summary>Converts a value that becomes part of a longer string.</summary>
    public JsValue CheckText(JsValue value)
    {
        var text = TextOf(value);
        budget.Reserve(2L * text.Length);
        return text;
    }

    /// <summary>Checks a value whose elements are about to be copied.</summary>
    public JsValue CheckSpread(JsValue value)
    {
        // Each character of a string, boxed or not, becomes an object. A plain object has paid for its properties already.
        var length = value is JsString or (ObjectInstance and not JsObject) ? LengthOf(value) : 0;
        budget.RequireArray(value is JsArray ? length : 4 * length);
        return value;
    }

    private BuiltIn RuleOf(string label, JsValue original, BuiltIn call) => label switch
    {
        "RegExp" => (_, arguments) => engine.Construct(original, CheckPattern(arguments.At(0)), arguments.At(1)),
        "BigInt" or "parseInt" or "Number.parseInt" => (self, arguments) => call(self, [CheckDigits(arguments.At(0)), arguments.At(1)]),
        "JSON.stringify" => (_, arguments) => Stringify(arguments.At(0), arguments.At(1), arguments.At(2)),
        "JSON.parse" => (_, arguments) => ParseJson(call, TypeConverter.ToString(arguments.At(0)), arguments.At(1)),
        "Function.prototype.apply" => (self, arguments) => call(self, [arguments.At(0), CheckArrayLike(arguments.At(1))]),

        // A bound constructor is the only way for built-ins to call each other with arguments and without a guard.
        "Function.prototype.bind" => (self, arguments) => call(GuardCallback(self), arguments),
        "Array.from" => (self, arguments) => call(self, [CheckArrayLike(arguments.At(0)), GuardCallback(arguments.At(1)), arguments.At(2)]),
        "Array.prototype.concat" => (self, arguments) => call(self, CheckConcat(self, arguments)),
        "Array.prototype.join" => (self, arguments) => call(self, [CheckJoin(self, arguments.At(0))]),
        "Array.prototype.flat" => (self, arguments) => Flatten(self, arguments.At(0).IsUndefined() ? 1 : TypeConverter.ToIntegerOrInfinity(arguments[0])),
        "Array.prototype.flatMap" => (self, arguments) => Flatten(engine.Call(engine.Intrinsics.Array.Get("prototype").Get("map"), self, arguments), 1),
        "Array.prototype.sort" or "Array.prototype.toSorted" => (self, arguments) =>
            call(CheckArrayLike(self), [arguments.At(0).IsUndefined() ? new ClrFunction(engine, "compare", CompareAsText) : GuardCallback(arguments[0])]),
        "Array.prototype.indexOf" or "Array.prototype.lastIndexOf" or "Array.prototype.includes" => (self, arguments) =>
        {
            RequireComparisons(LengthOf(CheckArrayLike(self)) * (arguments.At(0) is JsString wanted ? wanted.Length : 0));
            return call(self, arguments);
        },
        "Array.prototype.map" or "Array.prototype.forEach" or "Array.prototype.filter" or "Array.prototype.some" or "Array.prototype.every"
            or "Array.prototype.find" or "Array.prototype.findIndex" or "Array.prototype.findLast" or "Array.prototype.findLastIndex"
            or "Array.prototype.reduce" or "Array.prototype.reduceRight" =>
            (self, arguments) => call(CheckArrayLike(self), [GuardCallback(arguments.At(0)), .. arguments.Skip(1)]),
        _ when label.StartsWith("Array.prototype.", StringComparison.Ordinal) => (self, arguments) => call(CheckArrayLike(self), arguments),

        // These follow an iterator without checking the budget.
        "Object.groupBy" or "Map.groupBy" => (self, arguments) => call(self, [arguments.At(0), GuardCallback(arguments.At(1))]),
        "Set.prototype.union" or "Set.prototype.intersection" or "Set.prototype.difference" or "Set.prototype.symmetricDifference"
            or "Set.prototype.isSubsetOf" or "Set.prototype.isSupersetOf" or "Set.prototype.isDisjointFrom" =>
            (self, arguments) => call(self, [CopyKeys(arguments.At(0))]),
        "Object.is" or "Object.hasOwn" => call,
        _ when label.StartsWith("Object.", StringComparison.Ordinal) && !label.StartsWith("Object.prototype.", StringComparison.Ordinal) =>
            (self, arguments) => call(self, Array.ConvertAll(arguments, CheckSpread)),
        _ => StringRuleOf(label, call) ?? call,
    };

    /// <summary>Constructors have no guard of their own.</summary>
    private JsValue GuardCallback(JsValue function) => function is not ScriptFunction && function.IsCallable() ? Guard("callback", function) : function;

    /// <summary>A list can repeat one long string at no cost in memory, and a built-in would parse or hash it each time.</summary>
    private JsValue[] CheckScan(JsValue[] values)
    {
        var characters = 0.0;
        foreach (var value in values)
        {
            characters += value is JsString text ? text.Length : 0;
        }

        RequireComparisons(characters * ScanCost);
        return values;
    }

    private JsValue CopyKeys(JsValue set) =>
        set is ObjectInstance other && other.Get("keys").IsCallable() ? engine.Construct(_set, engine.Call(other.Get("keys"), other, [])) : set;

    private Exception BigIntTooLarge() => budget.Stop("memory", $"a BigInt has more than {ScriptLimits.BigIntBits} bits");

    private JsValue CheckDigits(JsValue value) => TypeConverter.ToPrimitive(value, Types.String) switch
    {
        JsString { Length: > MaxDigits } => throw budget.Stop("memory", $"a number has more than {MaxDigits} digits"),
        var primitive => primitive,
    };

    private JsValue CheckArrayLike(JsValue value)
    {
        budget.RequireArray(LengthOf(value));
        return value;
    }

    /// <summary>Rejects a computed length, which could change after the check.</summary>
    private double LengthOf(JsValue value)
    {
        if (value is JsString or JsArray)
        {
            return value is JsArray array ? array.Length : ((JsString)value).Length;
        }

        for (var owner = value as ObjectInstance; owner is not null; owner = owner.Prototype)
        {
            if (owner.GetOwnProperty("length") is var length && length != PropertyDescriptor.Undefined)
            {
                return length.IsAccessorDescriptor() || length.Value is ObjectInstance
                    ? throw new JavaScriptException(engine.Intrinsics.TypeError, "The length of an array-like object must be a number")
                    : Math.Max(TypeConverter.ToIntegerOrInfinity(length.Value), 0);
            }
        }

        return 0;
    }

    private JsValue[] CheckConcat(JsValue self, JsValue[] arguments)
    {
        budget.RequireArray(arguments.Append(self).Sum(part =>
            part is JsArray || (part is ObjectInstance other && other.HasProperty(GlobalSymbolRegistry.IsConcatSpreadable)) ? LengthOf(part) : 1));
        return arguments;
    }

    private JsValue CheckJoin(JsValue self, JsValue separator)
    {
        var text = separator.IsUndefined() ? "," : TypeConverter.ToString(separator);
        var count = LengthOf(CheckArrayLike(self));
        var length = Math.Max(count - 1, 0) * text.Length;
        for (var i = 0; i < count && self is ObjectInstance elements; i++)
        {
            length += elements.Get(i) is JsString element ? element.Length : 0;
        }

        budget.RequireString(length);
        return text;
    }

    private JsValue CompareAsText(JsValue self, JsValue[] pair)
    {
        budget.Require(0);
        return string.CompareOrdinal(TextOf(pair[0]), TextOf(pair[1]));
    }

    /// <summary>Replaces the built-in, which follows cycles and shared arrays without calling anything that could check the budget.</summary>
    private JsArray Flatten(JsValue self, double levels)
    {
        var flat = new List<JsValue>();
        Add(self as ObjectInstance ?? throw new JavaScriptException(engine.Intrinsics.TypeError, "Only arrays can be flattened"), levels);
        return new JsArray(engine, [.. flat]);

        void Add(ObjectInstance source, double depth)
        {
            var length = LengthOf(CheckArrayLike(source));
            for (var i = 0; i < length; i++)
            {
                budget.RequireArray(flat.Count);
                var element = source.HasProperty(i) ? source.Get(i) : null;
                if (element is JsArray inner && depth > 0)
                {
                    Add(inner, depth - 1);
                }
                else if (element is not null)
                {
                    flat.Add(element);
                }
            }
        }
    }
}
