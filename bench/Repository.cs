using System.Diagnostics;

namespace Quorate.Bench;

internal static class Repository
{
    /// <summary>The folder that this program was built from.</summary>
    public static string Root { get; } = Find();

    public static string CommitOf(string checkout)
    {
        using var git = Process.Start(new ProcessStartInfo("git", ["-C", checkout, "rev-parse", "--short", "HEAD"]) { RedirectStandardOutput = true });
        return git!.StandardOutput.ReadToEnd().Trim() is { Length: > 0 } commit ? commit : "earlier";
    }

    private static string Find()
    {
        for (var folder = new DirectoryInfo(AppContext.BaseDirectory); folder is not null; folder = folder.Parent)
        {
            if (File.Exists(Path.Combine(folder.FullName, "Admin.sln")))
            {
                return folder.FullName;
            }
        }

        throw new InvalidOperationException($"no Admin.sln above {AppContext.BaseDirectory}");
    }
}
