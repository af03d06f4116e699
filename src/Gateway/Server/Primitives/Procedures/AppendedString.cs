using Jint.Native;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The immutable result of <c>+=</c>: a prefix of a buffer that only grows, so a loop of appends takes linear time and memory.</summary>
/// <remarks>Jint's own <c>+=</c> changes the string in place, and with it every property, element or operand that holds the same string.</remarks>
internal sealed class AppendedString : JsString
{
    /// <summary>Copying a shorter string costs less than a buffer.</summary>
    private const int MinLength = 16;

    private readonly Buffer? _buffer;
    private string? _text;

    private AppendedString(string? text, Buffer? buffer, int length)
        : base(text!) => (_text, _buffer, Length) = (text, buffer, length);

    public override int Length { get; }

    private ReadOnlySpan<char> Characters => _buffer is null ? _text : _buffer.Characters.AsSpan(0, Length);

    public override char this[int index] => Characters[index];

    public static JsString Of(JsString start, string end)
    {
        // A buffer pays off only from the second consecutive append. Only its longest string can grow in it.
        var length = start.Length + end.Length;
        if (start is not AppendedString appended || appended._buffer?.Used > start.Length)
        {
            var text = string.Concat(start.ToString(), end);
            return length < MinLength ? new JsString(text) : new AppendedString(text, null, length);
        }

        var buffer = appended._buffer;
        if (buffer is null || buffer.Characters.Length < length)
        {
            buffer = new Buffer(new char[buffer is null ? length : length + (length / 2)]);
            appended.Characters.CopyTo(buffer.Characters);
        }

        end.CopyTo(buffer.Characters.AsSpan(start.Length));
        buffer.Used = length;
        return new AppendedString(null, buffer, length);
    }

    public override string ToString() => _text ??= new string(Characters);

    private sealed record Buffer(char[] Characters)
    {
        public int Used { get; set; }
    }
}
