using System.Text.Json;
using Quorate.Node.Storage;

namespace Quorate.Node.Commands;

/// <summary>What the command line does to a data directory reaches no audit, for there is no quorum then. It is written down in the directory, before it is done.</summary>
internal static class LocalActs
{
    public const string FileName = "acts.jsonl";

    public static void Record(string directory, string act, string? reason)
    {
        var path = Path.Combine(directory, FileName);
        var line = JsonSerializer.SerializeToUtf8Bytes(
            new { at = DateTimeOffset.UtcNow, user = Environment.UserName, sudoUser = Environment.GetEnvironmentVariable("SUDO_USER"), machine = Environment.MachineName, act, reason });
        DurableFile.Replace(path, [.. File.Exists(path) ? File.ReadAllBytes(path) : [], .. line, (byte)'\n']);
    }
}
