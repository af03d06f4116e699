namespace Quorate.Bench.Peers;

/// <summary>One gateway process with three nodes inside, as <c>dotnet run --project src/Gateway</c> starts it.</summary>
internal sealed class AllInOne(Workspace workspace, string prefix = "", params string[] settings) : GatewayPeer
{
    public override string Name => workspace.Named("all in one");

    public override IReadOnlyList<PeerProcess> Processes => [new PeerProcess("gateway with 3 nodes", Gateway.Id, false)];

    public override Task StartAsync(CancellationToken cancel)
    {
        Started = new GatewayProcess(workspace, prefix + "all-in-one", settings);
        return Started.AwaitReadyAsync(cancel);
    }
}
