using StackExchange.Redis;

namespace Quorate.Testing;

/// <summary>A real redis-server. It keeps its data only when told to.</summary>
internal sealed class RedisServer(int port, string[] options) : LocalServer(Program, port, ["redis.conf", "--bind", "127.0.0.1", "--port", $"{port}", .. options])
{
    public const string Program = "redis-server";

    public static bool IsInstalled => WhyMissing(Program) is null;

    /// <param name="settings">Lines of its configuration.</param>
    public static async Task<RedisServer> StartAsync(params string[] settings)
    {
        var server = new RedisServer(FreePort.Next(), settings.Any(line => line.StartsWith("sentinel", StringComparison.Ordinal)) ? ["--sentinel"] : []);
        await File.WriteAllLinesAsync(Path.Combine(server.Folder, "redis.conf"), ["save \"\"", "repl-diskless-sync-delay 0", .. settings]);
        await server.StartAgainAsync();
        return server;
    }

    /// <summary>Runs a command over a connection of its own.</summary>
    public async Task<RedisResult> ExecuteAsync(string command, params object[] arguments)
    {
        using var connection = await ConnectionMultiplexer.ConnectAsync(Address + ",connectTimeout=5000");
        return await connection.GetDatabase().ExecuteAsync(command, arguments);
    }

    /// <summary>Runs commands as they are typed, without blanks within a word.</summary>
    /// <returns>The last answer.</returns>
    public async Task<string> SayAsync(params string[] commands)
    {
        var answer = "";
        foreach (var command in commands)
        {
            answer = await RunAsync("redis-cli", ["-e", "-c", "-p", $"{Port}", .. command.Split(' ')]);
        }

        return answer;
    }
}
