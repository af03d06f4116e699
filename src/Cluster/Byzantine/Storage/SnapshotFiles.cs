using System.Security.Cryptography;
using Quorate.Core.Sequencing;
using Quorate.Core.StateMachine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Node.Storage;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine.Storage;

/// <param name="Height">The last block whose effect it contains.</param>
internal sealed record SnapshotFile(string Path, long Height, long Length, Hash Hash);

/// <param name="Certificate">The receipt for a <see cref="ConsortiumResult.StateAgreed"/> with the file's length and hash.</param>
internal sealed record CertifiedSnapshot(SnapshotFile File, Receipt Certificate);

internal sealed record LoadedSnapshot(CertifiedSnapshot Source, ChainState Chain, Sequencer Log, ClusterState State);

/// <summary>
/// The snapshot that a quorum signed, and temporary files that may replace it. A snapshot's bytes are identical on all members: the chain state,
/// the sequencer and the records of the state, each preceded by its length.
/// </summary>
internal sealed class SnapshotFiles(string directory, Genesis genesis, IVerifier verifier)
{
    private const string Extension = ".snapshot";
    private const int BufferBytes = 64 << 10;

    private volatile CertifiedSnapshot? _current;

    public CertifiedSnapshot? Current => _current;

    private string CertificatePath => Path.Combine(directory, "certificate");

    public string NewTemporaryPath() => Path.Combine(directory, $"{Guid.NewGuid():N}.tmp");

    /// <summary>Loads the certified snapshot, and deletes all other files.</summary>
    /// <exception cref="MemberStartException">The snapshot is corrupt.</exception>
    public LoadedSnapshot? Open()
    {
        DurableFile.CreateDirectory(directory);
        LoadedSnapshot? loaded = null;
        try
        {
            if (File.Exists(CertificatePath))
            {
                var certificate = Receipt.Decode(File.ReadAllBytes(CertificatePath));
                var agreed = Verify(certificate);
                loaded = Load(PathOf(new Hash(agreed.Hash.Span)), agreed, certificate);
            }
        }
        catch (Exception error) when (error is FormatException or InvalidReceiptException or FileNotFoundException)
        {
            throw new MemberStartException(
                $"The snapshot in {Path.GetFullPath(directory)} is corrupt ({error.Message.TrimEnd('.')}). Delete the folders "
                + $"{MemberDirectory.SnapshotsFolder} and {MemberDirectory.BlocksFolder}, so that the member fetches the state from its peers.",
                error);
        }

        _current = loaded?.Source;
        Array.ForEach([.. Directory.GetFiles(directory).Except([CertificatePath, _current?.File.Path ?? ""])], Disk.Delete);
        return loaded;
    }

    /// <returns>The length and hash that members with over two thirds of the weight reported.</returns>
    /// <exception cref="InvalidReceiptException">The receipt does not prove such an agreement.</exception>
    public ConsortiumResult.StateAgreed Verify(Receipt certificate) =>
        certificate.Verify(genesis, verifier).Leaf is CommandLeaf { Outcome.Result: ConsortiumResult.StateAgreed agreed }
            ? agreed
            : throw new InvalidReceiptException("The receipt does not certify a snapshot.");

    /// <summary>Parses a file only after its hash has matched.</summary>
    /// <exception cref="FormatException">The file is not the agreed snapshot.</exception>
    public static LoadedSnapshot Load(string path, ConsortiumResult.StateAgreed agreed, Receipt certificate)
    {
        using var file = Disk.OpenRead(path, BufferBytes);
        if (file.Length != agreed.Length || !SHA256.HashData(file).AsSpan().SequenceEqual(agreed.Hash.Span))
        {
            throw new FormatException("its hash is not the one that the members signed");
        }

        file.Position = 0;
        using var reader = new BinaryReader(file);
        var chain = ChainState.Decode(Next());
        var source = new CertifiedSnapshot(new SnapshotFile(path, chain.Height - 1, agreed.Length, new Hash(agreed.Hash.Span)), certificate);
        return new(source, chain, Sequencer.Decode(Next()), StateSnapshot.Read(Records()));

        ReadOnlyMemory<byte> Next() => reader.ReadBytes(reader.ReadInt32());

        IEnumerable<ReadOnlyMemory<byte>> Records()
        {
            while (file.Position < agreed.Length)
            {
                yield return Next();
            }
        }
    }

    /// <summary>Writes a durable temporary file. Any thread may call this.</summary>
    public SnapshotFile Write(ChainState chain, byte[] sequencer, FrozenState state, CancellationToken cancel)
    {
        var path = NewTemporaryPath();
        try
        {
            using var file = Disk.Open(path, FileMode.CreateNew, FileAccess.ReadWrite, BufferBytes);
            using var writer = new BinaryWriter(file);
            foreach (var record in state.Records().Prepend(sequencer).Prepend(chain.Encode()))
            {
                cancel.ThrowIfCancellationRequested();
                writer.Write(record.Length);
                writer.Write(record.Span);
            }

            Disk.Sync(file);
            file.Position = 0;
            return new SnapshotFile(path, chain.Height - 1, file.Length, new Hash(SHA256.HashData(file)));
        }
        catch
        {
            Disk.Delete(path);
            throw;
        }
    }

    /// <summary>Makes a temporary file the certified snapshot. Replacing the certificate is the atomic step.</summary>
    public void Adopt(CertifiedSnapshot snapshot)
    {
        var (previous, path) = (_current?.File.Path, PathOf(snapshot.File.Hash));
        if (File.Exists(snapshot.File.Path))
        {
            DurableFile.Rename(snapshot.File.Path, path);
        }

        DurableFile.Replace(CertificatePath, snapshot.Certificate.Encode());
        _current = snapshot with { File = snapshot.File with { Path = path } };
        if (previous is not null && previous != path)
        {
            Disk.Delete(previous);
        }
    }

    private string PathOf(Hash hash) => Path.Combine(directory, hash + Extension);
}
