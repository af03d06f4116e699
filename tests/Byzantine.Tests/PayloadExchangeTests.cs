using System.Security.Cryptography;
using Quorate.Byzantine.Network;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Consensus;

namespace Quorate.Byzantine.Tests;

/// <summary>One receiver and several senders. Frames arrive immediately, and payloads when the test releases them.</summary>
public sealed class PayloadExchangeTests
{
    private static readonly Ed25519 Origin = new(PeerKey.Generate());
    private static readonly Ed25519 Proposer = new(PeerKey.Generate());

    private readonly SignedRecord _record = RecordOf(100_000);
    private readonly List<byte[]> _delivered = [];
    private readonly List<Action> _inFlight = [];
    private readonly PayloadExchange _receiver;
    private long _nowMs;

    public PayloadExchangeTests() => _receiver = new(() => _nowMs);

    [Fact]
    public void Repeats_and_relays_of_a_payload_in_flight_send_no_further_copy()
    {
        var (origin, relay, proposal) = (Connect(Origin.Key), Connect(default), ProposalOf(RecordOf(10), _record, RecordOf(0)));
        origin(_record);
        origin(_record);
        relay(proposal);
        relay(proposal);
        Assert.Empty(_delivered);

        Assert.Single(_inFlight)();
        Assert.Single(_delivered, bytes => bytes.SequenceEqual(MessageCodec.Encode(proposal)));
        Connect(Proposer.Key)(proposal);
        Assert.Single(_inFlight);
    }

    [Fact]
    public void A_peer_that_withholds_a_payload_delays_a_relay_briefly_and_a_proposal_not_at_all()
    {
        Connect(Origin.Key)(_record);
        Connect(default)(_record);
        _nowMs += PayloadExchange.PatienceMs;
        _receiver.Maintain();
        Assert.Equal(2, _inFlight.Count);

        var proposal = ProposalOf(_record, RecordOf(Outline.MinPayloadBytes));
        Connect(Proposer.Key)(proposal);
        _inFlight[2..].ForEach(release => release());
        Assert.Equal(MessageCodec.Encode(proposal), _delivered[^1]);
    }

    [Fact]
    public void A_payload_that_the_sender_could_not_queue_is_requested_with_the_next_repeat()
    {
        var hasRoom = false;
        var origin = Connect(Origin.Key, () => hasRoom);
        origin(_record);
        hasRoom = true;
        origin(_record);

        Assert.Single(_inFlight)();
        Assert.Equal(MessageCodec.Encode(_record), Assert.Single(_delivered));
    }

    [Theory]
    [InlineData(11, 5000, 1)]
    [InlineData(0, 0, 1)]
    [InlineData(0, SignedRecord.MaxPayloadBytes, 5)]
    public void An_outline_beyond_the_limits_is_invalid(int offset, int length, int count)
    {
        var outline = new Outline(new byte[10], [.. Enumerable.Repeat(new PayloadGap(offset, length, default), count)]);

        Assert.Throws<FormatException>(() => ChainCodec.Decode(new Core.Codec.ByteWriter().Item(outline, Outline.Write).WrittenMemory, Outline.Read));
    }

    private static SignedRecord RecordOf(int bytes) => SignedRecord.Sign(default, 1, RandomNumberGenerator.GetBytes(bytes), Origin);

    private static Proposal ProposalOf(params SignedRecord[] records)
    {
        var block = Block.Create(ChainState.Genesis(default, new ValidatorSet([new Validator("p", Proposer.Key, 1)])), records);
        return new(new Vote(VoteKind.Proposal, 1, 0, block.Hash, Proposer.Key).Sign(default, Proposer), block, null);
    }

    private Action<IMessage> Connect(PublicKey key, Func<bool>? hasRoom = null)
    {
        var (sender, incoming) = (new PayloadExchange(() => _nowMs), default(PayloadLink));
        var outgoing = new PayloadLink(frame => Run(() => _receiver.OnFrame(incoming!, frame)), _ => { })
        {
            SendPayload = payload => hasRoom?.Invoke() != false && Run(() => _inFlight.Add(() => _receiver.OnPayload(incoming!, payload))),
        };
        _receiver.Add(incoming = new(frame => Run(() => sender.OnFrame(outgoing, frame)), message => _delivered.Add(message.ToArray())));
        return message => sender.Send(outgoing, new OutgoingMessage(message, key));

        static bool Run(Action send)
        {
            send();
            return true;
        }
    }
}
