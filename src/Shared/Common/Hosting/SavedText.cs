using System.Text;

namespace Quorate.Common.Hosting;

/// <summary>Reads the text that users save: UTF-8, or the encoding that a byte order mark names.</summary>
/// <remarks>Each method throws <see cref="FormatException"/> for invalid UTF-8.</remarks>
internal static class SavedText
{
    /// <summary>Without its own mark, the reader would switch to a lenient UTF-8 when a file has one.</summary>
    private static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    public static string Read(string path) => Decoded(() => File.ReadAllText(path, Strict));

    public static string Read(Stream input)
    {
        using var reader = new StreamReader(input, Strict);
        return Decoded(reader.ReadToEnd);
    }

    /// <summary>Returns each line as soon as it has arrived, without its line break.</summary>
    public static IEnumerable<string> Lines(Stream input)
    {
        using var reader = new StreamReader(input, Strict);
        while (Decoded(reader.ReadLine) is { } line)
        {
            yield return line;
        }
    }

    private static T Decoded<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (DecoderFallbackException error)
        {
            throw new FormatException("The text is not valid UTF-8. Save it as UTF-8.", error);
        }
    }
}
