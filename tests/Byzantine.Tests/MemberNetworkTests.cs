using Quorate.Byzantine.Network;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine.Tests;

public sealed class MemberNetworkTests
{
    [LinuxFact(Needs.Tls13)]
    public async Task A_report_that_a_full_stream_rejected_is_sent_later()
    {
        using var senderKey = PeerKey.Generate();
        using var receiverKey = PeerKey.Generate();
        await using var senderHost = new PeerHost(senderKey, new());
        await using var receiverHost = new PeerHost(receiverKey, new());
        using var stop = new CancellationTokenSource();
        var sender = Start(senderHost, receiverKey.Id, stop.Token);
        var receiver = Start(receiverHost, senderKey.Id, stop.Token);
        senderHost.AddAddress(receiverHost.Addresses[0]);
        await Eventually.HoldsAsync(() => PhaseAt(receiver) == MemberPhase.Starting && PhaseAt(sender) == MemberPhase.Starting);

        var stream = sender.Links.Single().Stream;
        stream.MaxQueuedBytes = 0;
        sender.Announce(new PhaseReport(MemberPhase.Running));
        stream.MaxQueuedBytes = long.MaxValue;

        await Eventually.HoldsAsync(() => PhaseAt(receiver) == MemberPhase.Running);
        await stop.CancelAsync();
    }

    private static MemberPhase? PhaseAt(MemberNetwork network) => network.Links.SingleOrDefault()?.Report?.Phase;

    private static MemberNetwork Start(PeerHost host, PeerId peer, CancellationToken stop)
    {
        var network = new MemberNetwork(host, post: _ => { }, received: (_, _) => { }, stop);
        host.Admit([peer]);
        network.Start();
        return network;
    }
}
