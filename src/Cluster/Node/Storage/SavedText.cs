using System.Runtime.InteropServices;
using System.Text;

namespace Quorate.Node.Storage;

/// <summary>Decodes text as editors and shells save it: UTF-8 with or without a byte order mark, and UTF-16 or UTF-32 with one.</summary>
public static class SavedText
{
    public const char ByteOrderMark = '\uFEFF';

    private const int MaxLineBytes = 256 << 20;

    /// <summary>A mark comes before any shorter mark that it begins with.</summary>
    private static readonly Encoding[] Marked =
    [
        new UTF8Encoding(true, true), new UTF32Encoding(false, true, true), new UTF32Encoding(true, true, true),
        new UnicodeEncoding(false, true, true), new UnicodeEncoding(true, true, true),
    ];

    /// <summary>The text of a file, without its byte order mark. Line endings are unchanged.</summary>
    /// <exception cref="FormatException">As for <see cref="Lines"/>.</exception>
    public static string Read(string path)
    {
        using var file = Disk.OpenRead(path);
        return string.Concat(Lines(file));
    }

    /// <summary>Returns each line, with its line ending, as soon as it has arrived. Invalid bytes are never replaced.</summary>
    /// <param name="input">Is read byte by byte, so it should be buffered.</param>
    /// <exception cref="FormatException">A line cannot be decoded. The message begins with the line number, and does not quote the text.</exception>
    public static IEnumerable<string> Lines(Stream input)
    {
        var line = new List<byte>();
        var encoding = ReadMark(input, line);
        var ahead = new Queue<byte>(line);
        var lineFeed = encoding.GetBytes("\n");
        for (var number = 1L; ; number++)
        {
            line.Clear();
            while (!EndsWith(line, lineFeed) && (ahead.TryDequeue(out var early) ? early : input.ReadByte()) is >= 0 and var next)
            {
                line.Add(line.Count < MaxLineBytes ? (byte)next : throw new FormatException($"Line {number} is longer than {MaxLineBytes >> 20} MiB."));
            }

            if (line.Count > 0)
            {
                yield return Decode(CollectionsMarshal.AsSpan(line), encoding, number);
            }

            if (!EndsWith(line, lineFeed))
            {
                yield break;
            }
        }
    }

    /// <summary>The secret in a file. Invalid bytes are replaced, not rejected, because a file of random bytes is a valid secret.</summary>
    public static string ReadSecret(string path) => Secret(File.ReadAllText(path));

    /// <summary>A secret without comments, surrounding white space and encoding residue.</summary>
    public static string Secret(string text) => string.Join('\n', SecretLines(text).Select(WithoutResidue));

    /// <summary>
    /// The trimmed lines that are neither blank nor comments. A generated secret may begin with <c>#</c>, so a comment begins with <c>#</c> and white space.
    /// If all lines look like comments, none is one.
    /// </summary>
    internal static string[] SecretLines(string text)
    {
        string[] lines = [.. text.Split('\n', StringSplitOptions.TrimEntries).Where(line => WithoutResidue(line).Length > 0)];
        return Array.FindAll(lines, line => WithoutResidue(line) is not ("#" or ['#', ' ' or '\t', ..])) is [_, ..] secrets ? secrets : lines;
    }

    /// <summary>Removes the byte order marks of concatenated files, and the NULs of ASCII text that was saved or appended as UTF-16 without a mark.</summary>
    internal static string WithoutResidue(string line) => string.Concat(line.Split(ByteOrderMark, '\0')).Trim();

    /// <summary>Reads only while the bytes can still be a mark, so that a short first line on a pipe is not delayed.</summary>
    /// <param name="start">Receives the bytes that were read and are text.</param>
    private static Encoding ReadMark(Stream input, List<byte> start)
    {
        while (Marked.Any(each => each.Preamble.Length > start.Count && each.Preamble.StartsWith(CollectionsMarshal.AsSpan(start)))
            && input.ReadByte() is >= 0 and var next)
        {
            start.Add((byte)next);
        }

        var marked = Array.Find(Marked, each => CollectionsMarshal.AsSpan(start).StartsWith(each.Preamble));
        start.RemoveRange(0, marked?.Preamble.Length ?? 0);
        return marked ?? Marked[0];
    }

    private static bool EndsWith(List<byte> line, byte[] lineFeed) => line.Count % lineFeed.Length == 0 && CollectionsMarshal.AsSpan(line).EndsWith(lineFeed);

    private static string Decode(ReadOnlySpan<byte> line, Encoding encoding, long number)
    {
        if (encoding is UTF8Encoding && line is [not 0, 0, not 0, 0, ..] or [0, not 0, 0, not 0, ..] or [not 0, 0, (byte)'\n'])
        {
            throw new FormatException($"Line {number} looks like UTF-16 without a byte order mark. Save the text as UTF-8.");
        }

        try
        {
            return encoding.GetString(line);
        }
        catch (DecoderFallbackException error)
        {
            throw new FormatException($"Line {number} is not valid {encoding.WebName.ToUpperInvariant()}. Save the text as UTF-8.", error);
        }
    }
}
