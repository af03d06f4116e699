using Quorate.Core.StateMachine.Consortium;
using Quorate.Node.Access;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Engine;

// With proof of stake, every process submits the evidence that it holds.
internal sealed partial class BlockEngine
{
    private static readonly TimeSpan EvidencePause = TimeSpan.FromMilliseconds(500);

    private Task _reporting = Task.CompletedTask;

    private long OldestEvidenceHeight => _genesis.Stake is null ? 0 : Link.Cluster.Peek(state => state.Consortium.Stake?.OldestEvidenceHeight ?? 0);

    /// <summary>The evidence is on disk, and the state shows whether it still counts. A restart or a lost record therefore only delays the slashing.</summary>
    private void ReportEvidence()
    {
        if (_genesis.Stake is not null && _reporting.IsCompleted && _resources.Evidence.All.FirstOrDefault(Counts) is { } evidence)
        {
            _reporting = Task.Run(() => ReportAsync(evidence));
        }

        bool Counts(DoubleSigning each) =>
            Link.Cluster.Peek(state => state.Consortium.Stake is { } stake && stake.Evaluate(PeerId.Parse(each.Key).ToKey().ToString(), each.Height) is null);
    }

    private async Task ReportAsync(DoubleSigning evidence)
    {
        Task submitted = Link.Cluster.ExecuteAsync(new StakeSlash(evidence.Proof), WriteOptions.None, _stop.Token);
        await submitted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Delay(EvidencePause, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
