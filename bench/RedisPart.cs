using System.Net;
using Quorate.Bench.Load;
using Quorate.Bench.Load.Clients;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;
using Quorate.Contracts;

namespace Quorate.Bench;

/// <summary>Gets and sets the keys of an attached Redis through the gateway, beside <see cref="RedisProxy"/> on the same Redis.</summary>
internal static class RedisPart
{
    public const string Title = "Redis through the gateway";

    private const string Name = "cache";
    private const int Connections = 64;
    private const int Keys = 1000;
    private const int WarmUpRounds = 6;
    private const double Target = 0.8;

    public static async Task<Section> MeasureAsync(Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var redis = await RedisServer.StartAsync();
        var (port, system) = (FreePort.Next(), $"--Systems:{Name}=redis://{redis.Address}?allow=get,set");
        using var proxy = new ChildProcess(
            "proxy", workspace.Executable("bench", "Quorate.Bench"), workspace.Folder("proxy"), RedisProxy.Verb, $"http://127.0.0.1:{port}", redis.Address);
        await using var open = new AllInOne(workspace, "redis-open-", system);
        await using var guarded = new AllInOne(workspace, "redis-", [.. GatewayProcess.SignIn, system]);
        await open.StartAsync(cancel);
        await guarded.StartAsync(cancel);
        Contender[] contenders =
        [
            new("minimal proxy", new(IPAddress.Loopback, port), "", null),
            new($"{open.Name}, no sign-in", open.Gateway.EndPoint, Routes.OfSystem(Name), null),
            new($"{guarded.Name}, token and audit", guarded.Gateway.EndPoint, Routes.OfSystem(Name), guarded.Gateway.Token),
        ];
        await redis.SayAsync("SET ready 1");
        foreach (var each in contenders)
        {
            using var http = new HttpClient { DefaultRequestHeaders = { Authorization = each.Token is null ? null : new("Bearer", each.Token) } };
            await Wait.UntilAsync($"{each.Name} reads Redis", TimeSpan.FromMinutes(1), async attempt =>
                (await http.GetAsync(new Uri($"http://{each.Server}{each.Route}/values/ready"), attempt)).IsSuccessStatusCode, cancel);
        }

        var rows = new List<Comparison>();
        foreach (var workload in (Workload[])[Workload.Writes with { Name = "Set 256 bytes" }, Workload.Reads with { Name = "Get 256 bytes" }])
        {
            var rates = contenders.ToDictionary(each => each, _ => new List<double>());
            foreach (var each in Turns.Of(contenders, WarmUpRounds + options.Rounds))
            {
                var ring = new KeyRing(Keys);
                await (workload.IsWrite ? redis.SayAsync("FLUSHALL") : Task.CompletedTask);
                var result = LoadClient.Use(
                    [.. Enumerable.Range(0, Connections).Select(_ => new QuorateKeyClient(each.Server, each.Token, $"{each.Route}/values", workload, ring))],
                    clients => EventLoop.Run(clients, TimeSpan.FromSeconds(options.Seconds), cancel));
                rates[each].Add(!workload.IsWrite || await redis.SayAsync("DBSIZE") == $"{Math.Min(ring.Writes, Keys)}" ? result.PerSecond
                    : throw new BenchException($"{each.Name} acknowledged writes that Redis does not have."));
            }

            var figures = Array.ConvertAll(contenders, each => Figures.Median(rates[each].Skip(WarmUpRounds)));
            rows.AddRange(contenders.Skip(1).Select((each, i) =>
                new Comparison(workload.Name, each.Name, workload.Unit, figures[0], figures[i + 1], LowerIsBetter: false, Target) { Peer = "minimal proxy" }));
        }

        return new Section(
            Title,
            rows,
            [
                $"{Connections} HTTP/1.1 connections use {Numbers.Show(Keys)} keys of one Redis without persistence. The peer is a minimal ASP.NET Core proxy "
                + $"over StackExchange.Redis, without authentication. The first {WarmUpRounds} rounds are a warm-up.",
            ],
            null);
    }

    private sealed record Contender(string Name, IPEndPoint Server, string Route, string? Token);
}
