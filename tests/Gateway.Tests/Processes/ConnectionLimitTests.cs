using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Processes;

[Collection(Alone.Name)]
public sealed class ConnectionLimitTests
{
    private const int MaxFiles = 600;

    /// <summary>Connections that wait to be accepted at the same time: the server's backlog has 512.</summary>
    private const int Burst = 400;

    /// <summary>More than a segment of the log has, so that each node must open files.</summary>
    private const int Writes = 80;

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Extended")]
    public async Task Connections_InBurstsOfMoreThanThereMayBeFiles_LeaveTheNodesTheirsAndLetOthersIn()
    {
        await using var gateway = await AllInOneProcess.StartAsync(MaxFiles);
        using var http = Client(gateway);
        await PutAsync(http, "small");
        var idle = new List<TcpClient>();
        try
        {
            while (idle.Count < MaxFiles + Burst)
            {
                gateway.Stop();
                for (var i = 0; i < Burst; i++)
                {
                    idle.Add(new TcpClient());
                    await idle[^1].ConnectAsync(gateway.Address.Host, gateway.Address.Port);
                }

                gateway.Continue();
                using var newcomer = Client(gateway);
                var put = PutAsync(newcomer, "newcomer");
                while (!put.IsCompleted)
                {
                    Assert.InRange(gateway.OpenFiles, 0, MaxFiles - 30);
                }

                await put;
            }

            for (var i = 0; i < Writes; i++)
            {
                await PutAsync(http, new string('x', 1_000_000));
            }
        }
        finally
        {
            idle.ForEach(client => client.Dispose());
        }
    }

    /// <summary>What the runtime cannot open any more ends a process in the middle of whatever it does, so that it must not begin.</summary>
    [LinuxTheory(Needs.Shell)]
    [InlineData("Quorate.Gateway.dll", 100)]
    [InlineData("Quorate.Gateway.dll", 300)]
    [InlineData("quorate-node.dll", 100)]
    public async Task Program_ThatMayOpenTooFewFiles_SaysSoInOneLineAndDoesNotStart(string program, int maxFiles)
    {
        using var process = Process.Start(new ProcessStartInfo(
            "sh", ["-c", $"ulimit -n {maxFiles} && exec dotnet \"$0\"", Path.Combine(AppContext.BaseDirectory, program)]) { RedirectStandardError = true })!;

        var said = await process.StandardError.ReadToEndAsync();
        await process.WaitForExitAsync();

        Assert.Equal(2, process.ExitCode);
        Assert.Contains("ulimit -n", Assert.Single(said.Split('\n', StringSplitOptions.RemoveEmptyEntries)), StringComparison.Ordinal);
    }

    private static HttpClient Client(AllInOneProcess gateway) =>
        new(new QuorumWait(new SocketsHttpHandler { MaxConnectionsPerServer = 1 })) { BaseAddress = gateway.Address };

    private static async Task PutAsync(HttpClient http, string value)
    {
        using var answer = await http.PutAsync(new Uri(Routes.Key("k"), UriKind.Relative), ApiClient.Json($$"""{"value":"{{value}}"}"""));
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }
}
