using System.Diagnostics.CodeAnalysis;
using System.Text;
using Quorate.Core.StateMachine.Documents.Versions;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>What names, keys and owners must be like.</summary>
internal static class Names
{
    /// <summary>Longest name in bytes of UTF-8.</summary>
    public const int MaxBytes = Forks.MaxNameBytes;

    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Whether no URL can carry the name as it is. Such a name cannot be created, but an earlier release may have stored it.</summary>
    public static bool IsReserved(string name) => name is "." or ".." || name.Contains('\0');

    /// <summary>Validates a name that the request only refers to, and so may be <see cref="IsReserved">reserved</see>.</summary>
    /// <exception cref="InvalidArgumentException">It is missing, empty, too long or not text.</exception>
    public static string RequireReference(string field, [NotNull] string? name)
    {
        if (string.IsNullOrEmpty(name))
        {
            throw new InvalidArgumentException(field, $"'{field}' is required and must not be empty.");
        }

        RequireText(field, name, MaxBytes);
        return name;
    }

    /// <summary>Validates a name that the request may create.</summary>
    /// <remarks>
    /// Whoever parses a URL takes <c>.</c> and <c>..</c> for directions, escaped or not: to delete the document <c>..</c> would drop its collection.
    /// Only requests are judged: what logs and other regions have under such a name is applied.
    /// </remarks>
    /// <exception cref="InvalidArgumentException">It is missing, empty, <c>.</c>, <c>..</c>, too long, not text, or has the character NUL.</exception>
    public static string Require(string field, [NotNull] string? name)
    {
        RequireReference(field, name);
        if (name is "." or "..")
        {
            throw new InvalidArgumentException(field, $"'{field}' must not be '{name}', which has a special meaning in URLs.");
        }

        if (name.Contains('\0'))
        {
            throw new InvalidArgumentException(field, $"'{field}' must not contain the NUL character.");
        }

        return name;
    }

    /// <exception cref="InvalidArgumentException">The text is too long or has half of a surrogate pair.</exception>
    public static void RequireText(string field, string text, int maxBytes)
    {
        try
        {
            // One character is three bytes at most.
            if (text.Length * 3 > maxBytes && Strict.GetByteCount(text) is var bytes && bytes > maxBytes)
            {
                throw new InvalidArgumentException(field, $"'{field}' must have at most {maxBytes} bytes of UTF-8, but has {bytes}.");
            }

            if (text.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF'))
            {
                Strict.GetByteCount(text);
            }
        }
        catch (EncoderFallbackException)
        {
            throw new InvalidArgumentException(field, $"'{field}' contains an unpaired surrogate.");
        }
    }

    /// <exception cref="InvalidArgumentException">The bytes are not UTF-8.</exception>
    public static string FromUtf8(string field, ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Strict.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            throw new InvalidArgumentException(field, $"'{field}' is not valid UTF-8.");
        }
    }
}
