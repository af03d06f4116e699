using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Quorate.Core.StateMachine.Nodes;

namespace Quorate.Node.Storage;

/// <summary>
/// What a data directory knows of itself: the file <c>identity</c>, in JSON, replaced whole. It says what else must be there, so that a lost log is
/// not taken for a new node, and it tells one directory from another that has the same name.
/// </summary>
/// <param name="Name">The node; empty until a restored directory is started.</param>
/// <param name="Incarnation">Drawn when the directory was made; empty for one that is older than identities.</param>
public sealed record DirectoryIdentity(string Name, string Incarnation)
{
    /// <summary>Starts that are remembered, so that a copy of the directory that ran on meanwhile is noticed.</summary>
    private const int KeptRuns = 256;

    /// <summary>Bytes: it is written also when the disk is full, or a copy of the directory could not be told from it.</summary>
    private const int Room = 16 << 10;

    public const string FileName = "identity";

    private static JsonTypeInfo<DirectoryIdentity> Json => DirectoryIdentityJson.Default.DirectoryIdentity;

    /// <summary>The cluster; null when the directory is older than such ids and the log has not told yet, or belongs to none.</summary>
    public string? Cluster { get; init; }

    /// <summary>The founding that it has agreed to, or that its cluster began with.</summary>
    public IReadOnlyList<Founder>? Founders { get; init; }

    /// <summary>It has taken part: from then on a log must be there.</summary>
    public bool IsMember { get; init; }

    /// <summary>The first under its name: its id at Raft is the name alone.</summary>
    public bool IsFounder { get; init; }

    /// <summary>The cluster goes on from this directory alone at the next start.</summary>
    public bool IsRefounding { get; init; }

    /// <summary>Why the cluster has no more use for this directory; null while it has.</summary>
    public string? Outdated { get; init; }

    /// <summary>How often it was started.</summary>
    public long Starts { get; init; }

    /// <summary>A mark for each of the last starts, the newest first.</summary>
    /// <remarks>The generated deserializer assigns null to a member that the file lacks.</remarks>
    public IReadOnlyList<uint> Marks { get; init => field = value ?? field; } = [];

    /// <summary>Where the members were when this node last knew, as <c>host:port</c> by name.</summary>
    public IReadOnlyDictionary<string, string> Peers { get; init => field = value ?? field; } =
        new SortedDictionary<string, string>(StringComparer.Ordinal);

    [JsonIgnore]
    public NodeId Member => NodeId.Of(Name, IsFounder ? "" : Incarnation);

    [JsonIgnore]
    public ClusterId ClusterId => new(Cluster ?? "");

    [JsonIgnore]
    public Founding? Founding => Founders is null ? null : new Founding(Founders);

    /// <summary>Null when the directory has none.</summary>
    /// <exception cref="StorageException">It is damaged or cannot be read.</exception>
    public static DirectoryIdentity? Read(string directory)
    {
        var path = PathIn(directory);
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), Json) : null;
        }
        catch (Exception e) when (e is JsonException or IOException or UnauthorizedAccessException)
        {
            throw new StorageException($"{path} cannot be read: {e.Message} Restore the directory, or empty it so that the node rejoins.", e);
        }
    }

    /// <summary>Reads what a directory is, or makes it up for a new one, and notes the start.</summary>
    /// <param name="hasLog">Whether the log holds anything.</param>
    /// <param name="hasSnapshot">Whether there is a snapshot.</param>
    /// <exception cref="DataDirectoryException">It belongs to another node.</exception>
    /// <exception cref="StorageException">Something that it must contain is missing.</exception>
    public static DirectoryIdentity Start(string directory, string name, bool hasLog, bool hasSnapshot)
    {
        var identity = Read(directory)
            ?? (hasLog ? new DirectoryIdentity(name, "") { IsMember = true, IsFounder = true } : new DirectoryIdentity(name, Draw()));
        if (identity.Name.Length > 0 && identity.Name != name)
        {
            throw new DataDirectoryException($"{Path.GetFullPath(directory)} belongs to node '{identity.Name}', not to '{name}'. Check the data directory.");
        }

        if (!hasLog && identity.WhatIsMissing(hasSnapshot) is { } missing)
        {
            throw new StorageException($"{Path.GetFullPath(directory)}: {missing}");
        }

        if (identity.Outdated is { } outdated)
        {
            throw new DataDirectoryException($"{Path.GetFullPath(directory)}: {outdated}");
        }

        var started = identity with
        {
            Name = name,
            Starts = identity.Starts + 1,
            Marks = [BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))), .. identity.Marks.Take(KeptRuns - 1)],
        };
        try
        {
            started.Save(directory);
            return started;
        }
        catch (StorageException e) when (identity.IsMember && e.InnerException is { } cause && DiskErrors.IsDiskFull(cause))
        {
            // Its vote counts for more than the mark of one start.
            return identity;
        }
    }

    /// <summary>Something that no other directory or cluster has, in hexadecimal.</summary>
    public static string Draw(int length = 16) => RandomNumberGenerator.GetHexString(length, lowercase: true);

    /// <summary>The same directory as the beginning of a new cluster.</summary>
    public DirectoryIdentity Refounded() => this with
    {
        Cluster = Draw(ClusterId.Length),
        Founders = null,
        IsMember = true,
        IsFounder = IsFounder || Name.Length == 0,
        IsRefounding = true,
        Outdated = null,
    };

    /// <exception cref="StorageException">The disk refuses.</exception>
    public void Save(string directory) => SnapshotStore.Guarded(PathIn(directory), () =>
    {
        DurableFile.CreateDirectory(directory);
        DurableFile.Replace(PathIn(directory), JsonSerializer.SerializeToUtf8Bytes(this, Json), Room);
    });

    /// <summary>What a directory without a log lacks; null when it may be without.</summary>
    public string? WhatIsMissing(bool hasSnapshot) => IsMember || hasSnapshot
        ? "the log is missing, including the node's votes and acknowledged entries. Restore the directory, or empty it so that the node rejoins."
        : null;

    private static string PathIn(string directory) => Path.Combine(Path.GetFullPath(directory), FileName);
}

[JsonSourceGenerationOptions(WriteIndented = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(DirectoryIdentity))]
internal sealed partial class DirectoryIdentityJson : JsonSerializerContext;
