using System.Text;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>Standard input, output and error, independent of the locale.</summary>
internal static class StandardStreams
{
    public static readonly Encoding Utf8 = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);

    public static void UseUtf8() => Utf8Console.Begin(WindowsPipe.OpenOutput() ?? Console.OpenStandardOutput());

    /// <summary>All input without its final line break, which printing adds again.</summary>
    /// <remarks>On Unix, text with several lines keeps its last CR, so that a CRLF file is printed as it was.</remarks>
    public static async Task<string> ReadAllAsync(CancellationToken stop)
    {
        var lines = await Task.Run(() => Input().ToArray()).WaitAsync(stop);
        var text = string.Concat(lines);
        if (lines.Length == 1 || OperatingSystem.IsWindows())
        {
            return WithoutBreak(text);
        }

        return text.EndsWith('\n') ? text[..^1] : text;
    }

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
