namespace Quorate.Core.StateMachine.Consortium.ClusterLinks;

/// <summary>A header that over two thirds of the weight of <paramref name="Members"/> committed. All hashes are hexadecimal.</summary>
public sealed record PeerHeader(string Cluster, long Height, string Hash, string Members, string NextMembers);

/// <param name="Members">The hash of the initial members.</param>
/// <param name="UnbondingMs">Null if the cluster has no stake.</param>
public sealed record PeerGenesis(string Cluster, string Name, string Members, int Format, long? UnbondingMs);

/// <param name="Statement">A result that the last header commits; null if the proof has only headers.</param>
/// <param name="UnixMs">The peer's time at that result.</param>
public sealed record PeerProof(IReadOnlyList<PeerHeader> Headers, ClusterLinkResult.Statement? Statement, long UnixMs);

/// <summary>A sequential light client of the peer. Trust passes to the next members through a header that the trusted members committed.</summary>
/// <param name="Members">The hash of the trusted members.</param>
/// <param name="VerifiedAtMs">The time of the newest verified statement, or of the vote that granted trust.</param>
public sealed record PeerTrust(string Members, long VerifiedAtMs)
{
    private const int MaxKept = 64;

    /// <summary>The highest verified headers, in ascending order.</summary>
    public IReadOnlyList<(long Height, string Hash)> Headers { get; init; } = [];

    /// <summary>Earlier members, with the time at which they were replaced. During the trust period, their headers still prove a conflict.</summary>
    public IReadOnlyList<(long AtMs, string Members)> Retired { get; init; } = [];

    /// <summary>What froze the link; null if it is not frozen.</summary>
    public HeaderConflict? Conflict { get; init; }

    /// <summary>The height of the conflict that a motion dismissed. Statements and conflicts up to it are ignored.</summary>
    public long Dismissed { get; init; }

    /// <summary>The peer's highest verified header; 0 if there is none.</summary>
    public long Height => Headers.Count == 0 ? 0 : Headers[^1].Height;

    internal long Size => StateSize.Item * (1L + Headers.Count + Retired.Count);

    /// <summary>Whether a header that was passed to <see cref="Follow"/> can prove a statement.</summary>
    internal bool Accepts(PeerHeader header) => header.Height > Dismissed && (header.Members == Members || Headers.Contains((header.Height, header.Hash)));

    /// <summary>Follows the changes of members, or none of them if it meets a conflict. Headers of unknown members are ignored.</summary>
    internal PeerTrust Follow(IEnumerable<PeerHeader> headers, long nowMs, long trustMs)
    {
        var (trust, seen) = (this with { Retired = [.. Retired.Where(each => each.AtMs + trustMs > nowMs)] }, Headers.ToList());
        foreach (var header in headers)
        {
            var isTrusted = header.Members == trust.Members;
            if (!isTrusted && !trust.Retired.Any(each => each.Members == header.Members))
            {
                continue;
            }

            if (header.Height > Dismissed && seen.Find(each => each.Height == header.Height && each.Hash != header.Hash).Hash is { } other)
            {
                return this with { Conflict = new(header.Height, other, header.Hash) };
            }

            // The same members can return later, so an old announcement must not be followed again.
            seen.Add((header.Height, header.Hash));
            if (isTrusted && header.Height > trust.Height)
            {
                trust = trust with { Headers = [.. trust.Headers.TakeLast(MaxKept - 1), (header.Height, header.Hash)] };
                trust = header.NextMembers == header.Members ? trust
                    : trust with { Members = header.NextMembers, Retired = [.. trust.Retired.TakeLast(MaxKept - 1), (nowMs, header.Members)] };
            }
        }

        return trust;
    }
}
