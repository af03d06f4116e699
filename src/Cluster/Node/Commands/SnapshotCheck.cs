using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Node.Storage;

namespace Quorate.Node.Commands;

/// <summary>What reading one snapshot file from its first to its last byte has shown.</summary>
/// <param name="Meta">Null when not even the header can be read.</param>
/// <param name="Damage">What is wrong, with the offset in bytes; null when nothing is.</param>
internal sealed record SnapshotCheck(string Path, long Bytes, SnapshotMeta? Meta, string? Damage)
{
    public bool IsByzantine { get; private init; }

    public IReadOnlyList<BlobManifest> Blobs { get; private init; } = [];

    /// <exception cref="IOException">The file cannot be read.</exception>
    public static SnapshotCheck Of(string path)
    {
        using var file = Disk.OpenRead(path);
        SnapshotReader? reader = null;
        try
        {
            reader = new SnapshotReader(file);
            reader.Verify();
        }
        catch (FormatException e)
        {
            return new SnapshotCheck(path, file.Length, reader?.Meta, $"{path} is corrupt at offset {reader?.BlockOffset ?? 0}: {e.Message}");
        }

        return new SnapshotCheck(path, file.Length, reader.Meta, Damage: null).WithState();
    }

    private SnapshotCheck WithState()
    {
        using var reader = new SnapshotReader(Disk.OpenRead(Path));
        try
        {
            var state = StateSnapshot.Read(reader.Records());
            return this with { IsByzantine = state.Consortium.IsFounded, Blobs = [.. state.Blobs.Range("")] };
        }
        catch (FormatException e)
        {
            return this with { Damage = $"{Path} contains state that this version cannot read, at offset {reader.BlockOffset}: {e.Message}" };
        }
    }
}
