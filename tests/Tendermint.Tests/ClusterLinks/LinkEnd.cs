using System.Text;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Tendermint.Tests.ClusterLinks;

/// <summary>The applications at one end of a link. They use only queue commands, and check what they receive against what the other end sent.</summary>
internal sealed class LinkEnd(TestChain chain, string name)
{
    private readonly List<string> _sent = [];
    private readonly HashSet<string> _delivered = [];
    private readonly HashSet<string> _returned = [];
    private int _lastDelivered = -1;

    public TestChain Chain => chain;

    public string Name => name;

    public LinkEnd Peer { get; set; } = null!;

    public ClusterLink Link => chain.Link(name);

    public string Source => $"{name}-out";

    public string Target => $"{name}-in";

    public int Delivered => _delivered.Count;

    public int Returned => _returned.Count;

    public bool IsIdle => Link.Pending.Count == 0 && chain.State.Queues.Get(Source)!.Ready == 0;

    /// <summary>Credit that left an account here, and that neither the peer has paid out nor this end has refunded.</summary>
    public long CreditInTransit => Link.Pending
        .Where((_, i) => Link.Settled + i + 1 is var number && (number > Peer.Link.Received || Peer.Link.Refusals.Any(each => each.Sequence == number)))
        .Sum(packet => packet.Credit?.Amount ?? 0);

    public static NewMessage Message(string text) => new(Encoding.UTF8.GetBytes($"\"{text}\""), 0, 0, null, []);

    public static string TextOf(QueueMessage message) => Encoding.UTF8.GetString(message.Body.Span).Trim('"');

    /// <param name="padding">A long message makes a statement too long for its leaf.</param>
    public void Send(int padding)
    {
        _sent.Add($"{chain.Name}/{name}/{_sent.Count}{new string('.', padding)}");
        Assert.IsType<QueueResult.Enqueued>(chain.Apply(new QueueEnqueue(Source, [Message(_sent[^1])]), "b"));
    }

    public void Consume()
    {
        var messages = ((QueueResult.Delivered)chain.Apply(new QueueDequeue(Target, "consumer", 1000, null, 0), "c")).Messages;
        if (messages.Count > 0)
        {
            chain.Apply(new QueueAck(Target, [.. messages.Select(message => message.Receipt)]), "c");
        }

        foreach (var text in messages.Select(TextOf))
        {
            var position = Peer._sent.IndexOf(text);
            LinkFailure.Unless(position >= 0, LinkInvariant.OnlyAuthentic, text.TrimEnd('.'));
            LinkFailure.Unless(position > Peer._lastDelivered, LinkInvariant.DeliveredOnceInOrder, text.TrimEnd('.'));
            Peer._lastDelivered = position;
            Peer._delivered.Add(text);
        }
    }

    /// <summary>Every message that was sent is in exactly one place. Call it after the peer has consumed its queue.</summary>
    public void CheckMessages()
    {
        var source = chain.State.Queues.Get(Source)!;
        _returned.UnionWith(source.Browse(MessageState.Dead).Select(TextOf));
        var waiting = source.Browse(MessageState.Ready).Concat(source.Browse(MessageState.InFlight)).Select(TextOf);
        LinkFailure.Unless(!_returned.Overlaps(_delivered), LinkInvariant.NeverBoth, $"{chain.Name}/{name}");
        LinkFailure.Unless(!_sent.Except(_returned).Except(_delivered).Except(waiting).Any(), LinkInvariant.NeverLost, $"{chain.Name}/{name}");
    }
}
