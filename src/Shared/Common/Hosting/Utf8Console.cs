using System.Text;

namespace Quorate.Common.Hosting;

/// <summary>Makes a program's standard output and error independent of the locale.</summary>
internal static class Utf8Console
{
    /// <summary>A Windows console is left alone: it would show UTF-8 bytes as characters of its code page.</summary>
    public static void Begin(Stream output)
    {
        if (!OperatingSystem.IsWindows() || Console.IsOutputRedirected)
        {
            Console.SetOut(Writer(output));
        }

        if (!OperatingSystem.IsWindows() || Console.IsErrorRedirected)
        {
            Console.SetError(Writer(Console.OpenStandardError()));
        }
    }

    private static StreamWriter Writer(Stream stream) =>
        new(stream, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), 16 << 10) { AutoFlush = true };
}
