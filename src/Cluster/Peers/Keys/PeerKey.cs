using System.Security.Cryptography;
using NSec.Cryptography;
using Quorate.Node.Storage;

namespace Quorate.Peers.Keys;

/// <summary>An Ed25519 private key. Several threads may sign concurrently.</summary>
public sealed class PeerKey : IDisposable
{
    private const int MaxFileChars = 4096;

    private readonly Key _key;

    private PeerKey(Key key) => (_key, Id) = (key, PeerId.FromPublicKey(key.PublicKey.Export(KeyBlobFormat.RawPublicKey)));

    public PeerId Id { get; }

    private static KeyCreationParameters Exportable => new() { ExportPolicy = KeyExportPolicies.AllowPlaintextExport };

    public static PeerKey Generate() => new(Key.Create(SignatureAlgorithm.Ed25519, Exportable));

    /// <param name="seed">The 32 bytes that RFC 8032 calls the private key.</param>
    public static PeerKey FromSeed(ReadOnlySpan<byte> seed) => new(Key.Import(SignatureAlgorithm.Ed25519, seed, KeyBlobFormat.RawPrivateKey, Exportable));

    /// <summary>Reads a file that <see cref="Save"/> or <c>openssl genpkey -algorithm ed25519</c> wrote.</summary>
    /// <exception cref="InvalidDataException">The file contains no such key.</exception>
    public static PeerKey Load(string path)
    {
        using var file = new StreamReader(Disk.OpenRead(path));
        Span<char> text = new char[MaxFileChars];
        text = text[..file.ReadBlock(text)];
        var der = PemEncoding.TryFind(text, out var pem) ? Convert.FromBase64String(text[pem.Base64Data].ToString()) : [];
        return Key.TryImport(SignatureAlgorithm.Ed25519, der, KeyBlobFormat.PkixPrivateKey, out var key, Exportable)
            ? new(key!)
            : throw new InvalidDataException($"{path} does not contain an unencrypted Ed25519 private key in PKCS #8 PEM format.");
    }

    /// <summary>Writes a PKCS #8 PEM file that only its owner can read. The file is either complete or absent.</summary>
    /// <exception cref="IOException">The file exists.</exception>
    public void Save(string path)
    {
        var partial = $"{path}.{Guid.NewGuid():N}.partial";
        Disk.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        try
        {
            using (var file = Disk.Open(partial, FileMode.CreateNew, FileAccess.Write))
            {
                file.Write(_key.Export(KeyBlobFormat.PkixPrivateKeyText));
                Disk.Sync(file);
            }

            Disk.Move(partial, path, overwrite: false);
        }
        finally
        {
            Disk.Delete(partial);
        }
    }

    public byte[] Sign(ReadOnlySpan<byte> data) => SignatureAlgorithm.Ed25519.Sign(_key, data);

    public void Dispose() => _key.Dispose();
}
