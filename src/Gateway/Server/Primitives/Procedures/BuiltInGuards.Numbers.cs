using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Runtime;
using Jint.Runtime.Interop;
using BuiltIn = System.Func<Jint.Native.JsValue, Jint.Native.JsValue[], Jint.Native.JsValue>;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The operators and built-ins that convert numbers to text. See <see cref="InexactNumbers.Spelled"/>.</summary>
internal sealed partial class BuiltInGuards
{
    /// <summary>Jint concatenates long strings without copying them, but only in its own <c>+</c>.</summary>
    private const int LongString = 256;

    private readonly JsValue _arrayFrom = engine.Intrinsics.Array.Get("from");

    /// <summary>The operands that the latest <see cref="Add"/> left to Jint.</summary>
    public (JsValue Left, JsValue Right) Deferred { get; private set; }

    /// <summary><c>+</c> and <c>+=</c>: ApplyStringOrNumericBinaryOperator (ECMA-262, 13.15.3).</summary>
    /// <returns>Undefined if the caller must concatenate <see cref="Deferred"/>.</returns>
    public JsValue Add(JsValue left, JsValue right, bool appends)
    {
        (left, right) = (TypeConverter.ToPrimitive(left), TypeConverter.ToPrimitive(right));
        if (left is JsString || right is JsString)
        {
            var (start, end) = (left as JsString ?? new JsString(TextOf(left)), right as JsString ?? new JsString(TextOf(right)));
            budget.RequireString((double)start.Length + end.Length);
            Deferred = (start, end);
            return appends ? AppendedString.Of(start, end.ToString())
                : start.Length + end.Length < LongString ? new JsString(start.ToString() + end.ToString())
                : JsValue.Undefined;
        }

        // Converting a BigInt to a number throws the TypeError for mixed operands.
        return left is JsBigInt && right is JsBigInt
            ? CheckValue(TypeConverter.ToBigInt(left) + TypeConverter.ToBigInt(right))
            : CheckValue(TypeConverter.ToNumber(left) + TypeConverter.ToNumber(right));
    }

    /// <summary>Converts a property key, so that no script code runs when it is used.</summary>
    public JsValue CheckKey(JsValue key) => CheckValue(numbers.Spelled(TypeConverter.ToPrimitive(key, Types.String)));

    public string TextOf(JsValue value) => TypeConverter.ToString(numbers.Spelled(TypeConverter.ToPrimitive(value, Types.String)));

    private BuiltIn WithSpelledNumbers(string label, BuiltIn call) => label switch
    {
        "Array.prototype.join" => (self, arguments) => call(
            self is JsArray array && ((JsArray)CheckArrayLike(array)).Any(numbers.NeedsSpelling)
                ? Map(array, numbers.Spelled) : self, arguments),
        "Number.prototype.toString" or "Number.prototype.toPrecision" => (self, arguments) =>
            arguments is [] && numbers.NeedsSpelling(self) ? TextOf(self) : call(self, arguments),
        "BigInt" => (self, arguments) => call(self, [numbers.RequireUnrounded(arguments.At(0))]),
        "Object.fromEntries" => (self, arguments) =>
            call(self, arguments is [ObjectInstance and not JsObject, ..] ? [Map(arguments[0], SpellEntry)] : arguments),
        "Object.groupBy" => (self, arguments) => call(self, arguments is [var items, var keyOf, ..] && keyOf.IsCallable()
            ? [items, new ClrFunction(engine, "", (_, item) => CheckKey(engine.Call(keyOf, JsValue.Undefined, item)))]
            : arguments),

        // Where one of these expects a number, it converts the text back.
        _ when label.Split('.') is ["String" or "RegExp" or "encodeURI" or "encodeURIComponent", ..]
            or [.., "hasOwn" or "hasOwnProperty" or "propertyIsEnumerable" or "defineProperty" or "getOwnPropertyDescriptor"] => (self, arguments) =>
                call(self, Array.Exists(arguments, InexactNumbers.IsLongInteger) ? Array.ConvertAll(arguments, numbers.Spelled) : arguments),
        _ => call,
    };

    private JsValue SpellEntry(JsValue entry) =>
        entry is JsArray pair && numbers.NeedsSpelling(pair.Get(0))
            ? new JsArray(engine, [numbers.Spelled(pair.Get(0)), pair.Get(1)]) : entry;

    private JsValue Map(JsValue items, Func<JsValue, JsValue> convert) =>
        engine.Call(_arrayFrom, JsValue.Undefined, [CheckArrayLike(items), new ClrFunction(engine, "", (_, item) => CheckValue(convert(item[0])))]);
}
