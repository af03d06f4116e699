using System.Text;
using Quorate.Common.Hosting;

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
        var text = await Task.Run(() => SavedText.Read(Console.OpenStandardInput())).WaitAsync(stop);
        if (!text.EndsWith('\n'))
        {
            return text;
        }

        text = text[..^1];
        var dropsReturn = OperatingSystem.IsWindows() || !text.Contains('\n');
        return dropsReturn && text.EndsWith('\r') ? text[..^1] : text;
    }

    /// <summary>The input's lines as they arrive, without line breaks.</summary>
    public static IEnumerable<string> Lines() => SavedText.Lines(Console.OpenStandardInput());
}
