using Quorate.Node.Storage;

namespace Quorate.Server.Security.Audit;

/// <summary>
/// Stores how far the gateway has read the clusters' logs since the last checkpoint of the audit log, over entries that have no record. Otherwise a
/// snapshot of these entries would look like lost records after a crash. A checkpoint for each entry would evict records.
/// </summary>
/// <remarks>
/// The file is not synced. It names the checkpoints that it continues, so it is ignored if a power failure has removed one of them. Not thread-safe.
/// </remarks>
internal sealed class AuditPosition(string directory, AuditLog[] logs)
{
    private readonly string _path = Path.Combine(directory, "position.json");
    private IReadOnlyDictionary<string, long> _saved = new Dictionary<string, long>();

    private string[] Checkpoints => Array.ConvertAll(logs, log => log.Last.Hash);

    /// <returns>The index for each cluster; none if the file is absent, corrupt or outdated.</returns>
    public IReadOnlyDictionary<string, long> Load()
    {
        try
        {
            if (AuditLines.Parse<Stored>(File.ReadAllBytes(_path)) is { Checkpoints: { } checkpoints, Positions: { } positions }
                && checkpoints.SequenceEqual(Checkpoints))
            {
                return positions;
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The positions in the checkpoints apply.
        }

        return new Dictionary<string, long>();
    }

    /// <param name="positions">For each cluster, the index up to which all records are in the audit log.</param>
    public void Save(IReadOnlyDictionary<string, long> positions)
    {
        if (!positions.Any(IsNew))
        {
            return;
        }

        _saved = positions;
        try
        {
            // In place, because truncating or renaming a file makes some file systems flush it.
            var json = JsonSerializer.SerializeToUtf8Bytes(new Stored(Checkpoints, positions), ContractJson.Options);
            using var file = Disk.OpenHandle(_path, FileMode.OpenOrCreate, FileAccess.Write);
            RandomAccess.Write(file, json, 0);
            RandomAccess.SetLength(file, json.Length);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The next checkpoint stores the positions, or reports the failure.
        }
    }

    private bool IsNew(KeyValuePair<string, long> position) =>
        logs.Select(log => log.Last.Positions).Append(_saved).All(known => known.GetValueOrDefault(position.Key) < position.Value);

    private sealed record Stored(string[]? Checkpoints, IReadOnlyDictionary<string, long>? Positions);
}
