using System.Text.Json;
using System.Text.Json.Serialization;
using Quorate.Node.Storage;

namespace Quorate.Node.Commands;

/// <summary>What the command line does to a data directory reaches no audit, for there is no quorum then. It is written down in the directory, before it is done.</summary>
internal static class LocalActs
{
    public const string FileName = "acts.jsonl";

    public static void Record(string directory, string act, string? reason)
    {
        var path = Path.Combine(directory, FileName);
        var entry = new LocalAct(
            DateTimeOffset.UtcNow, Environment.UserName, Environment.GetEnvironmentVariable("SUDO_USER"),
            Environment.MachineName, act, reason);
        var line = JsonSerializer.SerializeToUtf8Bytes(entry, LocalActJson.Default.LocalAct);
        DurableFile.Replace(path, [.. File.Exists(path) ? File.ReadAllBytes(path) : [], .. line, (byte)'\n']);
    }
}

/// <summary>One line of <see cref="LocalActs.FileName"/>.</summary>
internal sealed record LocalAct(
    DateTimeOffset At, string User, string? SudoUser, string Machine, string Act, string? Reason);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(LocalAct))]
internal sealed partial class LocalActJson : JsonSerializerContext;
