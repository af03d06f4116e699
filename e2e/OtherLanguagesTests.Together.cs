using System.Diagnostics;
using System.Text.Json;
using Quorate.Client;

namespace Quorate.EndToEnd;

/// <summary>A deadlock and a saga, each with a participant in every language.</summary>
public sealed partial class OtherLanguagesTests
{
    private const string PythonWorker = """
        import sys
        from quorate import Quorate
        quorate = Quorate()
        def handle(task, cancellation):
            done = f"python {'undo' if task['compensates'] else 'do'}"
            quorate.enqueue("effects", [{"body": done, "dedupId": task["idempotencyKey"]}])
            if sys.argv[1] == "hang":
                cancellation.wait()
            return done
        quorate.work("python", handle, lease=3)
        """;

    private const string TypeScriptWorker = """
        import { Quorate } from "quorate";
        const quorate = new Quorate({ onError: () => {} });
        await quorate.work("typescript", async task => {
          const done = `typescript ${task.compensates ? "undo" : "do"}`;
          await quorate.enqueue("effects", [{ body: done, dedupId: task.idempotencyKey }]);
          for await (const { items, changes } of quorate.watch("proceed")) if (items.length + changes.length > 0) break;
          return done;
        }, { leaseMs: 3000 });
        """;

    [BrowserFact]
    [Trait("Category", "Slow")]
    public async Task CycleAcrossThreeLanguages_isADeadlock_thatTheConsoleShows()
    {
        await CompileTypeScriptAsync();
        var gateway = shared.Gateway;
        using var http = QuorateConnection.Parse($"{gateway.Address}quorate/").CreateHttpClient();
        var client = new QuorateClient(http, gateway.Token);
        var patient = new LockOptions { Wait = TimeSpan.FromMinutes(5) };
        var held = await client.Locks.AcquireAsync("cycle/a", patient with { Owner = "dotnet" });
        var python = RunAsync("python", """python3 -c "$1" """, """
            from quorate import Quorate
            with Quorate().lock("cycle/b", owner="python") as outer, outer.lock("cycle/a"):
                pass
            """);
        await Eventually.HoldsAsync(async () => (await client.GetLockAsync("cycle/a")).Waiters.Count == 1);
        var typeScript = RunAsync("typescript", """node --input-type=module -e "$1" """, """
            import { Quorate } from "quorate";
            await new Quorate().lock("cycle/c", outer => outer.lock("cycle/b", () => {}), { owner: "typescript" });
            """);
        await Eventually.HoldsAsync(async () => (await client.GetLockAsync("cycle/b")).Waiters.Count == 1);

        var victim = await Assert.ThrowsAsync<QuorateException>(() => held.Locks.AcquireAsync("cycle/c", patient));
        await held.DisposeAsync();
        await Task.WhenAll(python, typeScript);

        Assert.Equal(ErrorCodes.Deadlock, victim.Code);
        await using var tab = await browser.OpenAsync(gateway, "/quorate/locks?view=waits&region=eu");
        await Expect(tab.Rows("deadlock-row").Filter(
            new() { HasText = "dotnet → typescript → python → dotnet" })).ToBeVisibleAsync();
    }

    [ServerFact("npm")]
    [Trait("Category", "Slow")]
    public async Task SagaInThreeLanguages_survivesAWorkerAGatewayAndTheLeader_andCompensatesInOrder()
    {
        await CompileTypeScriptAsync();
        var ports = FreePort.Next(3);
        var members = string.Join(',', ports.Select((port, place) => $"n{place + 1}=127.0.0.1:{port}"));
        await using LocalServer n1 = Node(1), n2 = Node(2), n3 = Node(3);
        await Task.WhenAll(n1.StartAgainAsync(), n2.StartAgainAsync(), n3.StartAgainAsync());
        await using var first = await Gateway.StartAsync(Gateway.OwnProcess, "--members", members);
        await using var second = await Gateway.StartAsync("--members", members);
        var gateways = $"{first.Address},{second.Address}";
        using var http = QuorateConnection.Parse(gateways).CreateHttpClient();
        var client = new QuorateClient(http).WithErrorHandler(_ => { });
        await client.PutQueueAsync("effects", new QueueConfiguration());
        await client.PutWorkflowAsync("saga",
            new([Step("dotnet"), Step("python", "dotnet"), Step("typescript", "python"), Step("last", "typescript")]));
        using var stop = new CancellationTokenSource();
        Task[] dotnet =
        [
            client.WorkAsync("dotnet", HandleAsync, stop: stop.Token),
            client.WorkAsync("last", (_, _) => throw new PermanentFailureException("declined"), stop: stop.Token),
        ];
        using var typeScript = new Worker(
            gateways, "typescript", "node", "--input-type=module", "-e", TypeScriptWorker);
        await client.StartRunAsync("saga", new("r"));

        using (new Worker(gateways, "python", "python3", "-c", PythonWorker, "hang"))
        {
            await EffectsAsync(2);
        }

        using var python = new Worker(gateways, "python", "python3", "-c", PythonWorker, "finish");
        await EffectsAsync(3);
        var leader = await second.LeaderAsync();
        await first.KillAsync();
        new[] { n1, n2, n3 }[leader[1] - '1'].Kill();
        await second.PutAsync("proceed", true);
        var run = await client.WatchRunAsync("saga", "r").LastAsync().AsTask().WaitAsync(Deadlines.Script);
        await stop.CancelAsync();
        await Task.WhenAll(dotnet);

        Assert.Equal("last: declined", run.Error);
        Assert.Equal(["compensated", "compensated", "compensated", "failed"], run.Steps.Select(step => step.Status));
        Assert.Equal(
            ["dotnet do", "python do", "typescript do"], run.Steps.Take(3).Select(step => step.Output?.GetString()));
        Assert.Equal(
            ["dotnet do", "python do", "typescript do", "typescript undo", "python undo", "dotnet undo"],
            (await client.DequeueAsync("effects", new(Max: 10))).Messages.Select(message => message.Body.GetString()));

        Task EffectsAsync(int count) =>
            Eventually.HoldsAsync(async () => (await client.GetQueueAsync("effects")).Ready >= count);

        async Task<JsonElement?> HandleAsync(WorkflowTask task, CancellationToken cancel)
        {
            var done = JsonSerializer.SerializeToElement(task.Compensates ? "dotnet undo" : "dotnet do");
            await client.EnqueueAsync("effects", [new(done, DedupId: task.IdempotencyKey)], cancellation: cancel);
            return done;
        }

        LocalServer Node(int number) => new(
            "dotnet",
            ports[number - 1],
            [Paths.NodeAssembly, "--id", $"n{number}", "--listen", $"127.0.0.1:{ports[number - 1]}", "--peers", members, "--data", "data"]);
    }

    /// <summary>A slow machine can let the short leases expire, so a step has many attempts.</summary>
    private static StepDefinition Step(string name, params string[] after) =>
        new(name, after) { Queue = name, Compensation = name, MaxAttempts = 30, BackoffMs = 0 };

    /// <summary>A worker's process. Disposing of it sends SIGKILL.</summary>
    private sealed class Worker(
        string gateways, string language, string program, params string[] arguments) : IDisposable
    {
        private readonly Process _process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Path.Combine(Clients, language),
            Environment = { ["QUORATE_URL"] = gateways },
        })!;

        public void Dispose()
        {
            _process.Kill();
            _process.WaitForExit();
            _process.Dispose();
        }
    }
}
