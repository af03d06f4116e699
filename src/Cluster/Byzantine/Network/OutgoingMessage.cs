namespace Quorate.Byzantine.Network;

/// <summary>How the receiver of an outline gets the payloads that it lacks. The values are part of the protocol.</summary>
internal enum PayloadDelivery : byte
{
    /// <summary>The sender's own record: the payload follows without a request.</summary>
    Pushed,

    /// <summary>The sender's own proposal: the receiver requests them immediately, so that no other member can make the round time out.</summary>
    Urgent,

    /// <summary>The receiver requests them unless they are already in flight from another peer.</summary>
    Relayed,
}

/// <summary>A message for any number of peers. Each encoding is computed at most once.</summary>
internal sealed class OutgoingMessage(IMessage message, PublicKey sender)
{
    public SignedRecord[] LargeRecords { get; } = Outline.LargeRecordsOf(message);

    public byte[] Whole => field ??= MessageCodec.Encode(message);

    public byte[] Outlined => field ??= new ByteWriter().Item(Outline.Of(message), Outline.Write).ToArray();

    public PayloadDelivery Delivery => message switch
    {
        SignedRecord it when it.Signer == sender => PayloadDelivery.Pushed,
        Proposal it when it.Vote.Signer == sender => PayloadDelivery.Urgent,
        _ => PayloadDelivery.Relayed,
    };
}
