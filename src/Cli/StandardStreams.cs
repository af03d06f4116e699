using System.Text;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>Standard input, output and error, independent of the locale.</summary>
internal static class StandardStreams
{
    public static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    /// <summary>A Windows console is left alone: it would show UTF-8 bytes as characters of its code page.</summary>
    public static void UseUtf8()
    {
        if (!OperatingSystem.IsWindows() || Console.IsOutputRedirected)
        {
            Console.SetOut(Writer(Console.OpenStandardOutput()));
        }

        if (!OperatingSystem.IsWindows() || Console.IsErrorRedirected)
        {
            Console.SetError(Writer(Console.OpenStandardError()));
        }

        static StreamWriter Writer(Stream stream) => new(stream, Utf8, bufferSize: 16 << 10) { AutoFlush = true };
    }

    /// <summary>All input without its final line break, which printing adds again.</summary>
    /// <remarks>Text with several lines keeps its last CR, so that a CRLF file is printed as it was.</remarks>
    public static async Task<string> ReadAllAsync(CancellationToken stop) => await Task.Run(() => Input().ToArray()).WaitAsync(stop) switch
    {
        [var only] => WithoutBreak(only),
        var lines => string.Concat(lines) is var text && text.EndsWith(Environment.NewLine, StringComparison.Ordinal)
            ? text[..^Environment.NewLine.Length]
            : text,
    };

    /// <summary>The input's lines as they arrive, without line breaks. CR alone separates lines only in input that has no LF.</summary>
    public static IEnumerable<string> Lines() =>
        Input().SelectMany((line, index) => index == 0 && !line.EndsWith('\n') ? line.Split('\r') : [WithoutBreak(line)]);

    private static IEnumerable<string> Input() => SavedText.Lines(new BufferedStream(Console.OpenStandardInput()));

    private static string WithoutBreak(string line) => line switch
    {
        [.. var text, '\r', '\n'] => text,
        [.. var text, '\n'] => text,
        _ => line,
    };
}
