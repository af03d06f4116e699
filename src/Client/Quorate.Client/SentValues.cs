using System.Buffers;
using System.Collections;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;

namespace Quorate.Client;

/// <summary>
/// Rejects a value that JSON cannot represent, and names its path. The serializer would replace a lone surrogate, and
/// would fail on the other values only while the request is being sent.
/// </summary>
internal static class SentValues
{
    /// <param name="path">Empty for the body of a request.</param>
    /// <param name="options">Null for the types of the contract.</param>
    /// <exception cref="QuorateException"><c>invalid_argument</c>, as the gateway would respond.</exception>
    public static void Require(object? value, string path, JsonSerializerOptions? options = null)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        switch (value)
        {
            case string text when HasLoneSurrogate(text):
                throw Invalid(path, "a string with a lone surrogate");
            case double number when !double.IsFinite(number):
            case float single when !float.IsFinite(single):
                throw Invalid(path, "NaN or infinite");
            case JsonElement element when !HasValue(element):
                throw Invalid(path, "a JsonElement that is undefined or disposed");
            case null or string or byte[] or ValueType:
                break;
            case IDictionary entries:
                foreach (DictionaryEntry entry in entries)
                {
                    Require(entry.Key, path);
                    Require(entry.Value, $"{path}.{entry.Key}", options);
                }

                break;
            case IEnumerable items:
                var index = 0;
                foreach (var item in items)
                {
                    Require(item, $"{path}[{index}]", options);
                    index++;
                }

                break;
            default:
                RequireMembers(value, path, options ?? ClientJson.Contract);
                break;
        }
    }

    public static QuorateException Invalid(string path, string what)
    {
        var field = path.TrimStart('.');
        var detail = $"'{field}' is {what}, which JSON cannot represent.";
        var problem = QuorateException.ProblemOf(400, "Invalid argument", detail, ErrorCodes.InvalidArgument);
        return new QuorateException(problem with { Field = field });
    }

    private static void RequireMembers(object value, string path, JsonSerializerOptions options)
    {
        if (!options.TryGetTypeInfo(value.GetType(), out var type))
        {
            return;
        }

        foreach (var member in type.Properties)
        {
            var part = member.Get?.Invoke(value);
            if (part is not null && member.CustomConverter is null && member.ShouldSerialize?.Invoke(value, part) != false)
            {
                Require(part, $"{path}.{member.Name}", options);
            }
        }
    }

    private static bool HasValue(JsonElement element)
    {
        try
        {
            return element.ValueKind != JsonValueKind.Undefined;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    private static bool HasLoneSurrogate(ReadOnlySpan<char> text)
    {
        while (true)
        {
            var start = text.IndexOfAnyInRange('\ud800', '\udfff');
            if (start < 0)
            {
                return false;
            }

            if (Rune.DecodeFromUtf16(text[start..], out _, out var length) != OperationStatus.Done)
            {
                return true;
            }

            text = text[(start + length)..];
        }
    }
}
