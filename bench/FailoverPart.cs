using Quorate.Bench.Measure;
using Quorate.Bench.Peers;
using Quorate.Bench.Report;

namespace Quorate.Bench;

/// <summary>The time until writes succeed again after each kind of fault, beside etcd.</summary>
internal static class FailoverPart
{
    public const string Title = "Failover";

    /// <summary>Three nodes, and Quorate's gateway.</summary>
    private const int Hosts = 4;

    public static async Task<Section> MeasureAsync(
        Lineup lineup, Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        IFailoverPeer[] peers = [lineup.Etcd, .. lineup.Clusters];
        var results = new List<IReadOnlyList<Failover>>();
        LeaderFailure[] signals = [LeaderFailure.Killed, LeaderFailure.Frozen, LeaderFailure.FrozenUnderLoad];
        foreach (var failure in signals)
        {
            results.Add(await Failover.MeasureAsync(peers, options.Failovers, failure, cancel));
        }

        List<string> notes =
        [
            $"Each row has {options.Failovers} faults in each cluster. Each fault follows the recovery from the last.",
            $"A load is {Failover.LoadTime.TotalSeconds:0} s of writes by {WriteLoad.Clients} clients.",
        ];
        if (Environment.IsPrivilegedProcess)
        {
            results.AddRange(await DropPacketsAsync(workspace, options, cancel));
        }
        else
        {
            notes.Add("**Not measured:** the rows with dropped packets need root, for network namespaces.");
        }

        var details = Failover.Details(results.SelectMany(result => result));
        return new Section(Title, [.. results.Select(Compare)], notes, details);
    }

    private static async Task<IReadOnlyList<Failover>[]> DropPacketsAsync(
        Workspace workspace, BenchOptions options, CancellationToken cancel)
    {
        await using var etcdNetwork = await TestNetwork.CreateAsync(Hosts);
        await using var ownNetwork = await TestNetwork.CreateAsync(Hosts);
        await using var etcd = new EtcdCluster(workspace, "cut-", etcdNetwork);
        await using var own = new QuorateCluster(workspace, "cut-")
        {
            Network = ownNetwork,
            GatewaySettings = GatewayProcess.SignIn,
        };
        await etcd.StartAsync(cancel);
        await own.StartAsync(cancel);
        return
        [
            await Failover.MeasureAsync([etcd, own], options.Failovers, LeaderFailure.CutOffUnderLoad, cancel),
            await Failover.MeasureAsync([etcd, own], options.Failovers, LeaderFailure.Healed, cancel),
        ];
    }

    /// <param name="result">etcd, and then the current version of Quorate.</param>
    private static Comparison Compare(IReadOnlyList<Failover> result)
    {
        var own = result[1];
        var target = own.Failure == LeaderFailure.Killed ? Targets.Failover : Targets.SilentFailover;
        var title = $"Failover, {Describe(own.Failure)} to next acknowledged write";
        return new Comparison(title, own.Peer.Name, "ms", result[0].Times, own.Times, true, target);
    }

    private static string Describe(LeaderFailure failure) => failure switch
    {
        LeaderFailure.Killed => "SIGKILL",
        LeaderFailure.Frozen => "SIGSTOP",
        LeaderFailure.FrozenUnderLoad => "SIGSTOP under load",
        LeaderFailure.CutOffUnderLoad => "leader cut off under load",
        _ => $"heal after {Failover.PartitionTime.TotalSeconds:0} s",
    };
}
