using Quorate.Peers.Keys;
using Quorate.Tendermint.Chain;

namespace Quorate.Gateway.Tests.Consortium;

internal sealed class KeySigner(PeerKey key) : ISigner
{
    public PublicKey Key { get; } = new(key.Id.PublicKey);

    public byte[] Sign(ReadOnlySpan<byte> message) => key.Sign(message);
}
