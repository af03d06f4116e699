using System.Diagnostics;
using Quorate.Contracts;
using Quorate.Gateway.Tests.Hosting;

namespace Quorate.Gateway.Tests.Processes;

/// <summary>
/// A machine that sleeps, as a laptop whose lid is closed: three nodes, the gateway and the holder of a lock are processes that stop (SIGSTOP) and go on together. At no
/// time are there two that may take themselves for the holder.
/// </summary>
[Collection(Alone.Name)]
[Trait("Category", "Slow")]
[Trait("Program", "Node")]
public sealed class SuspendedMachineTests : IAsyncLifetime
{
    private const string Lock = "lock";
    private const string Key = "resource";

    private static readonly TimeSpan Asleep = TimeSpan.FromSeconds(10.5);

    private readonly string _directory = Directory.CreateTempSubdirectory("quorate-process-").FullName;
    private readonly List<Process> _nodes = [];
    private GatewayServer? _gateway;

    private GatewayServer Gateway => _gateway!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_gateway is not null)
        {
            await _gateway.DisposeAsync();
        }

        foreach (var node in _nodes)
        {
            node.Kill();
            await node.WaitForExitAsync();
            node.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }

    [LinuxFact(Needs.Signals)]
    public async Task Holder_OfALockThatEndsMeanwhile_KnowsSoBeforeAnybodyElseHasIt()
    {
        await StartAsync();
        using var holder = await HoldAsync(ttlMs: 9000);
        var next = AcquireAsync("next");

        await SleepAsync(holder);

        Assert.Equal("lost", await holder.SaysAsync());
        (await next).Ok();
        Assert.Equal("stale_token", await holder.AskAsync("fenced"));
    }

    [LinuxFact(Needs.Signals)]
    public async Task Holder_OfALockThatLastsLonger_KeepsIt()
    {
        await StartAsync();
        using var holder = await HoldAsync(ttlMs: 600_000);
        var next = AcquireAsync("next");

        await SleepAsync(holder);

        Assert.Equal("written", await holder.SaysAsync());
        Assert.Equal("written", await holder.AskAsync("fenced"));
        Assert.False(next.IsCompleted);
    }

    /// <summary>Stops everything. The first that the holder does when it goes on is a write, if it takes the lock for its own.</summary>
    private async Task SleepAsync(LockHolder holder)
    {
        await Eventually.HoldsAsync(async () => (await Gateway.Api.GetAsync(Routes.Lock(Lock))).Ok()["waiters"].GetArrayLength() == 1);
        _nodes.ForEach(Signals.Stop);
        Gateway.Stop();
        holder.Stop();
        await Task.Delay(Asleep);
        await holder.TellAsync("write");
        holder.Continue();
        Gateway.Continue();
        _nodes.ForEach(Signals.Continue);
    }

    private async Task<LockHolder> HoldAsync(int ttlMs)
    {
        var holder = new LockHolder(Gateway.Address.ToString(), Lock, Key, $"{ttlMs}");
        Assert.Equal("holding", await holder.SaysAsync());
        return holder;
    }

    private Task<Answer> AcquireAsync(string owner) =>
        Gateway.Api.PostAsync($"{Routes.Lock(Lock)}/acquire", $$"""{"owner":"{{owner}}","waitMs":60000,"ttlMs":600000}""");

    private async Task StartAsync()
    {
        var members = string.Join(',', Enumerable.Range(1, 3).Select(i => $"n{i}=127.0.0.1:{FreePort.Next()}"));
        foreach (var member in members.Split(','))
        {
            var (id, address) = (member.Split('=')[0], member.Split('=')[1]);
            _nodes.Add(Process.Start(new ProcessStartInfo(
                "env",
                [
                    .. TestPrograms.CommandOf(TestPrograms.Node),
                    "--id", id, "--listen", address, "--peers", members, "--data", Path.Combine(_directory, id),
                ]))!);
        }

        _gateway = await GatewayServer.StartAsync(_directory, "--members", members);
    }
}
