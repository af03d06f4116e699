using Quorate.Bench.Load;
using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>A gateway on the log of an etcd, beside that same etcd asked directly.</summary>
internal static class EnginePart
{
    public const string Title = "On etcd's log";

    private const string Ours = "on etcd's log";

    public static async Task<Section> MeasureAsync(string repository, BenchOptions options, CancellationToken cancel)
    {
        using var own = new Workspace(repository, options.DataRoot, "engine");
        await using var etcd = new EtcdCluster(own);
        await etcd.StartAsync(cancel);
        await using var gateway = new AllInOne(own, "", "--Cluster:Log", $"etcd://{(await etcd.LeaderApiAsync(cancel)).Address.Authority}");
        await gateway.StartAsync(cancel);
        var writing = new Cycles([Contender.OfKeys(etcd, Workload.Writes), Contender.OfKeys(gateway, Workload.Writes)], options.Rounds, options.Seconds);

        var rows = new List<Comparison>();
        foreach (var clients in (int[])[256, 64, 1])
        {
            var writes = await writing.MeasureAsync(clients, cancel);
            var locks = await new Cycles([PrimitiveParts.EtcdLocks(etcd), PrimitiveParts.QuorateLocks(Ours, gateway.Gateway)], options.Rounds, options.Seconds).MeasureAsync(clients, cancel);
            double? target = clients == 1 ? null : 1;
            rows.Add(new($"Writes, {clients} at a time", Ours, "writes/s", writes[etcd.Name].PerSecond, writes[gateway.Name].PerSecond, false, target));
            rows.Add(new($"Lock acquired and released, {clients} at a time", Ours, "pairs/s", locks[etcd.Name].PerSecond, locks[Ours].PerSecond, LowerIsBetter: false, target));
        }

        return new Section(Title, rows, ["Three members; both talk to their leader. A single client shares a record with nobody, and has the gateway on its way besides: it cannot be faster than etcd."]);
    }
}
