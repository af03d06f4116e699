using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;

namespace Quorate.Contracts;

/// <summary>
/// Leaves all text beyond ASCII unescaped. The framework's most relaxed encoder still escapes emoji and other
/// characters outside the Basic Multilingual Plane, which triples their size. Not for JSON inside HTML.
/// </summary>
/// <param name="firstUnescaped">No character from this one on is escaped.</param>
internal sealed class MinimalEscaping(int firstUnescaped) : JavaScriptEncoder
{
    public static readonly MinimalEscaping Instance = new(0x80);

    /// <summary>Also escapes the control characters beyond ASCII, which a terminal would execute.</summary>
    public static readonly MinimalEscaping ForTerminal = new(0xA0);

    private static JavaScriptEncoder Relaxed => UnsafeRelaxedJsonEscaping;

    public override int MaxOutputCharactersPerInputCharacter => Relaxed.MaxOutputCharactersPerInputCharacter;

    public override bool WillEncode(int unicodeScalar) =>
        unicodeScalar < firstUnescaped && Relaxed.WillEncode(unicodeScalar);

    public override unsafe bool TryEncodeUnicodeScalar(
        int unicodeScalar, char* buffer, int bufferLength, out int numberOfCharactersWritten) =>
        Relaxed.TryEncodeUnicodeScalar(unicodeScalar, buffer, bufferLength, out numberOfCharactersWritten);

    public override unsafe int FindFirstCharacterToEncode(char* text, int textLength)
    {
        var position = Relaxed.FindFirstCharacterToEncode(text, textLength);
        if (position < 0)
        {
            return -1;
        }

        var span = new ReadOnlySpan<char>(text, textLength);
        while (position < textLength)
        {
            var status = Rune.DecodeFromUtf16(span[position..], out var rune, out var length);
            if (status != OperationStatus.Done || WillEncode(rune.Value))
            {
                return position;
            }

            position += length;
        }

        return -1;
    }

    public override int FindFirstCharacterToEncodeUtf8(ReadOnlySpan<byte> utf8Text)
    {
        // The base class tests one character at a time, whereas the framework's encoder is vectorized.
        if (Relaxed.FindFirstCharacterToEncodeUtf8(utf8Text) < 0)
        {
            return -1;
        }

        return base.FindFirstCharacterToEncodeUtf8(utf8Text);
    }
}
