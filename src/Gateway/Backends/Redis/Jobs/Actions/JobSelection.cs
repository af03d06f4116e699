using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs.Actions;

/// <summary>
/// The jobs that a preview has counted, as its id carries them: up to 100 stamps, or else their digest. An action changes only
/// jobs whose stamps are selected.
/// </summary>
/// <param name="States">The states of the jobs.</param>
/// <param name="Skipped">The number of matching jobs that are not selected.</param>
/// <param name="Counts">The number of selected jobs in each set of the state.</param>
/// <param name="Proof">The sorted stamps or their digest.</param>
internal sealed record JobSelection(string[] States, long Skipped, long[] Counts, byte[] Proof)
{
    public const int MaxJobs = 2_000_000;

    private const int MaxInline = 100;
    private const int DigestBytes = 16;

    public long Count => Counts.Sum();

    public string Suffix => string.Create(
        CultureInfo.InvariantCulture,
        $"-{string.Join('_', States)}.{Skipped}.{string.Join('_', Counts)}.{Base64Url.EncodeToString(Proof)}.1");

    /// <summary>Null if the id has only their digest.</summary>
    public long[]? Stamps => Count > MaxInline ? null
        : [.. Proof.Chunk(sizeof(long)).Select(bytes => BinaryPrimitives.ReadInt64LittleEndian(bytes))];

    /// <summary>
    /// Identifies one stay of a job in a state. A job that fails again, is added again under its id, or gains a relative has another
    /// stamp. Times are only compared for equality.
    /// </summary>
    public static long StampOf(Job job)
    {
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{job.State} {job.Entry.Fingerprint} {job.Entry.Number} {job.Attempts} {job.CreatedAt?.UtcTicks} "
            + $"{job.StartedAt?.UtcTicks} {job.FinishedAt?.UtcTicks}{job.Flow?.Digest}{job.CurrentState}{job.ParentKey}{job.Ties}");
        return BinaryPrimitives.ReadInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    public static byte[] ProofOf(IEnumerable<long> stamps)
    {
        var sorted = stamps.Order().ToArray();
        var bytes = new byte[sorted.Length * sizeof(long)];
        for (var at = 0; at < sorted.Length; at++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(at * sizeof(long)), sorted[at]);
        }

        return sorted.Length > MaxInline ? SHA256.HashData(bytes)[..DigestBytes] : bytes;
    }

    /// <exception cref="RefusedRequestException">The id does not carry a selection.</exception>
    public static JobSelection Parse(string preview)
    {
        if (preview[(preview.IndexOf('-') + 1)..].Split('.') is [var states, var skipped, var counts, var proof, "1"]
            && Base64Url.IsValid(proof))
        {
            var selection = new JobSelection(
                states.Split('_'), NumberOf(skipped), [.. counts.Split('_').Select(NumberOf)], Base64Url.DecodeFromChars(proof));
            var length = selection.Count > MaxInline ? DigestBytes : selection.Count * sizeof(long);
            if (selection.Proof.Length == length && selection.States.All(JobRequests.States.Contains))
            {
                return selection;
            }
        }

        throw Invalid();
    }

    private static long NumberOf(string text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : throw Invalid();

    private static RefusedRequestException Invalid() =>
        Plan.Refuse("The id is not that of a completely counted preview. Nothing was changed. Request a new preview.");
}

/// <summary>
/// The selected jobs that a pass has not met yet. Identical entries of a list, and the jobs of one flow, have the same stamp.
/// </summary>
internal sealed class JobClaims(IReadOnlyCollection<long> stamps)
{
    private readonly Dictionary<long, int> _left = stamps.CountBy(stamp => stamp).ToDictionary();

    public int Left { get; private set; } = stamps.Count;

    /// <returns>Whether the job is selected, and was not taken before.</returns>
    public bool Take(Job job)
    {
        var stamp = JobSelection.StampOf(job);
        if (_left.GetValueOrDefault(stamp) == 0)
        {
            return false;
        }

        var taken = Math.Min(job.Weight, _left[stamp]);
        _left[stamp] -= taken;
        Left -= taken;
        return true;
    }
}
