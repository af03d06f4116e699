using System.Text.RegularExpressions;
using Jint;
using Jint.Native;
using Jint.Native.Object;
using Jint.Native.Symbol;
using Jint.Runtime;
using Jint.Runtime.Interop;
using BuiltIn = System.Func<Jint.Native.JsValue, Jint.Native.JsValue[], Jint.Native.JsValue>;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The rules for built-ins that build or search strings.</summary>
internal sealed partial class BuiltInGuards
{
    [GeneratedRegex(@"\$(?:[$&`']|[0-9]{1,2}|<[^>]{0,256}>)")]
    private static partial Regex Placeholder();

    private BuiltIn? StringRuleOf(string label, BuiltIn call) => label switch
    {
        "String.prototype.repeat" => OnText(call, (text, arguments) => [CheckLength(arguments.At(0), factor: text.Length)]),
        "String.prototype.padStart" or "String.prototype.padEnd" => OnText(call, (_, arguments) => [CheckLength(arguments.At(0), factor: 1), arguments.At(1)]),
        "String.prototype.concat" => OnText(call, (_, arguments) => Array.ConvertAll(arguments, CheckText)),
        "String.prototype.match" or "String.prototype.matchAll" or "String.prototype.search" => OnText(call, (_, arguments) => [CheckPattern(arguments.At(0))]),
        "String.prototype.indexOf" or "String.prototype.lastIndexOf" or "String.prototype.includes" or "String.prototype.split" =>
            OnText(call, (text, arguments) => [CheckSearch(text, arguments.At(0)), arguments.At(1)]),
        "String.prototype.replace" or "String.prototype.replaceAll" =>
            OnText(call, (text, arguments) => [CheckSearch(text, arguments.At(0)), CheckReplacement(text, arguments.At(1))]),
        "String.prototype.normalize" or "String.prototype.localeCompare" => OnText(call, (text, arguments) =>
        {
            // Both sort runs of combining marks in quadratic time.
            RequireComparisons(System.Text.Ascii.IsValid(text) ? 0 : (double)text.Length * text.Length);
            return arguments;
        }),
        "RegExp.prototype.Symbol.replace" => OnRegExp(call, (text, second) => CheckReplacement(text, second)),
        "RegExp.prototype.Symbol.split" or "RegExp.prototype.Symbol.matchAll" or "RegExp.prototype.Symbol.match" => OnRegExp(call, (_, second) => second),
        _ => null,
    };

    private static BuiltIn OnText(BuiltIn call, Func<string, JsValue[], JsValue[]> check) => (self, arguments) =>
    {
        if (self.IsNull() || self.IsUndefined())
        {
            return call(self, arguments);
        }

        var text = TypeConverter.ToString(self);
        return call(self is JsString ? self : text, check(text, arguments));
    };

    /// <summary>Requires a real regular expression, because these built-ins would compile the <c>source</c> of any other object.</summary>
    private BuiltIn OnRegExp(BuiltIn call, Func<string, JsValue, JsValue> checkSecond) => (self, arguments) =>
    {
        var text = TypeConverter.ToString(arguments.At(0));
        return self is JsRegExp
            ? call(self, [text, checkSecond(text, arguments.At(1))])
            : throw new JavaScriptException(engine.Intrinsics.TypeError, "The receiver must be a regular expression");
    };

    private JsValue CheckLength(JsValue value, int factor)
    {
        var number = TypeConverter.ToIntegerOrInfinity(value);
        budget.RequireString(factor == 0 ? 0 : number * factor);
        return number;
    }

    private JsValue CheckPattern(JsValue pattern) => pattern is JsRegExp || pattern.IsUndefined() ? pattern
        : TypeConverter.ToString(pattern) is { Length: <= ScriptLimits.PatternLength } text ? text
        : throw budget.Stop("memory", $"a regular expression has more than {ScriptLimits.PatternLength} characters");

    private JsValue CheckSearch(string text, JsValue search)
    {
        if (search.IsUndefined() || (search is JsRegExp expression && expression.Get(GlobalSymbolRegistry.Replace).IsCallable()))
        {
            return search;
        }

        var wanted = TypeConverter.ToString(search);
        RequireComparisons((text.Length - wanted.Length + 1.0) * wanted.Length);
        return wanted;
    }

    private void RequireComparisons(double comparisons)
    {
        if (comparisons > budget.Limits.Comparisons)
        {
            throw budget.Stop("time", "an operation on long strings could take too long");
        }
    }

    /// <summary>Turns a replacement that could make the result too long into a function, which checks the budget for each match.</summary>
    private JsValue CheckReplacement(string text, JsValue replacement)
    {
        if (replacement.IsCallable())
        {
            return new ClrFunction(engine, "", (self, match) => CheckText(engine.Call(replacement, self, match)));
        }

        var template = TypeConverter.ToString(replacement);
        var longest = (text.Length + 1.0) * (template.Length + (template.AsSpan().Count('$') * (double)text.Length));
        return longest <= budget.Limits.StringLength ? template : new ClrFunction(engine, "", (_, match) =>
        {
            budget.Reserve(2L * template.Length);
            return Placeholder().Replace(template, placeholder => CheckText(Substitute(placeholder.Value, text, match)).AsString());
        });
    }

    /// <summary>One placeholder of GetSubstitution (ECMA-262, 22.1.3.19.1).</summary>
    /// <param name="match">The arguments of a replacer function: the match, its captures, its position, the text and optionally the named groups.</param>
    private static string Substitute(string placeholder, string text, JsValue[] match)
    {
        var groups = match[^1] as ObjectInstance;
        var captures = match.Length - (groups is null ? 3 : 4);
        var (matched, position) = (match[0].AsString(), (int)match[captures + 1].AsNumber());
        return placeholder[1] switch
        {
            '$' => "$",
            '&' => matched,
            '`' => text[..position],
            '\'' => text[Math.Min(position + matched.Length, text.Length)..],
            '<' => groups is null ? placeholder : TextOf(groups.Get(placeholder[2..^1])),
            _ when int.Parse(placeholder.AsSpan(1), CultureInfo.InvariantCulture) is > 0 and var number && number <= captures => TextOf(match[number]),
            var digit when digit > '0' && digit - '0' <= captures => TextOf(match[digit - '0']) + placeholder[2..],
            _ => placeholder,
        };

        static string TextOf(JsValue capture) => capture.IsUndefined() ? "" : TypeConverter.ToString(capture);
    }
}
