using System.Collections.Concurrent;
using Quorate.Peers.Keys;

namespace Quorate.Byzantine;

/// <summary>Signs and verifies consensus messages with the Ed25519 keys that also identify peers.</summary>
internal sealed class Ed25519(PeerKey key) : ISigner, IVerifier
{
    private const int MaxImportedKeys = 4096;

    private readonly ConcurrentDictionary<PublicKey, PeerId> _imported = new();

    public PublicKey Key { get; } = key.Id.ToKey();

    public byte[] Sign(ReadOnlySpan<byte> message) => key.Sign(message);

    public bool Verify(PublicKey signer, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) => PeerOf(signer).Verify(message, signature);

    /// <summary>A peer id caches its imported key and its text.</summary>
    public PeerId PeerOf(PublicKey signer)
    {
        if (!_imported.TryGetValue(signer, out var id))
        {
            if (_imported.Count >= MaxImportedKeys)
            {
                _imported.Clear();
            }

            _imported[signer] = id = signer.ToPeer();
        }

        return id;
    }
}

internal static class Keys
{
    public static PublicKey ToKey(this PeerId peer) => new(peer.PublicKey);

    public static PeerId ToPeer(this PublicKey key) => PeerId.FromPublicKey(key.ToArray());
}
