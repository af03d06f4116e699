using Quorate.Common.Hosting;
using Quorate.Contracts;
using Quorate.Node.Storage;

namespace Quorate.Node.Hosting;

/// <summary>The settings of a whole process. Quorate's server programs apply them, and a library never does.</summary>
public static class ServerProgram
{
    /// <summary>False in an application that embeds Quorate.</summary>
    internal static bool OwnsProcess { get; private set; }

    public static void Begin()
    {
        OwnsProcess = true;
        PrivateFiles.Begin();
        OpenFileLimit.Raise();
        if (OperatingSystem.IsWindows())
        {
            Utf8Console.Begin(Console.OpenStandardOutput());
        }
    }
}
