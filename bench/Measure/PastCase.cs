using System.Globalization;
using Quorate.Bench.Peers;
using Quorate.Client;
using Quorate.Contracts;

namespace Quorate.Bench.Measure;

/// <summary>One gateway watches one system with old faults, with no console open, and then sees new faults.</summary>
/// <param name="Objects">The queues or groups that the gateway must list.</param>
/// <param name="Faults">The names of the objects that <paramref name="Inject"/> breaks.</param>
internal sealed record PastCase(string Label, string Address, int Objects, string[] Faults, Func<Task> Inject)
{
    private const string Name = "past";

    /// <summary>
    /// With <see cref="Steady"/>, it outlasts the 5 minutes for which an unused group raises no alert.
    /// </summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMinutes(4);

    private static readonly TimeSpan Steady = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan AfterFaults = TimeSpan.FromMinutes(4);

    public async Task<Result> MeasureAsync<TRow>(AllInOne peer, RedisServer? redis, CancellationToken cancel)
        where TRow : SystemRow
    {
        // The wait begins first, so that cases which share a system reach its fault together.
        var settled = Task.Delay(Settling, cancel);
        using var inbox = new Inbox();
        using var http = new HttpClient { BaseAddress = peer.Gateway.Address };
        var client = new QuorateClient(http, peer.Gateway.Token);
        await inbox.SubscribeAsync(client, cancel);
        await client.PutSystemAsync(Name, Address, cancellation: cancel);
        await settled;

        var processes = WithChildren(peer.Processes[0]);
        var before = Usage.CpuSecondsOf(processes);
        var steady = Task.Delay(Steady, cancel);
        var load = redis is null ? null : await RedisLoad.MeasureAsync(redis, () => steady);
        await steady;
        var cpu = 100 * (Usage.CpuSecondsOf(processes) - before) / Steady.TotalSeconds;

        var injectedAt = inbox.Seconds;
        await Inject();
        await Task.Delay(AfterFaults, cancel);

        // Reading rows makes polls more frequent, so this check comes last.
        var rows = await client.ListSystemRowsAsync<TRow>(Name, limit: 1, cancellation: cancel);
        return new(
            Label,
            inbox.Count(message => message.At <= injectedAt),
            inbox.Count(message => message.At > injectedAt),
            [.. Faults.Select(fault => inbox.DelayOf(fault, injectedAt))],
            cpu,
            load,
            rows.Total >= Objects,
            [.. inbox.Messages.Select(each => $"{Label}, {each.Kind} at {each.At - injectedAt:0.0} s: {each.Text}")]);
    }

    /// <summary>A child process of the gateway calls Kafka.</summary>
    private static List<PeerProcess> WithChildren(PeerProcess gateway) =>
    [
        gateway,
        .. from thread in Directory.GetDirectories($"/proc/{gateway.Id}/task")
           from child in File.ReadAllText($"{thread}/children").Split(' ', StringSplitOptions.RemoveEmptyEntries)
           select gateway with { Id = int.Parse(child, CultureInfo.InvariantCulture) },
    ];

    /// <param name="Delays">Seconds for each fault; NaN if it was not notified.</param>
    /// <param name="IsComplete">Whether the gateway knew all objects.</param>
    public sealed record Result(
        string Label, string OnAttach, string AfterFaults, double[] Delays, double GatewayCpu, RedisLoad? Redis,
        bool IsComplete, string[] Messages);
}
