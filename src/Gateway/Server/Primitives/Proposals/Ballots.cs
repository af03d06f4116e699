namespace Quorate.Server.Primitives.Proposals;

/// <summary>Who votes and for how long, in proposals and in the approvals of workflows.</summary>
internal static class Ballots
{
    public const long DefaultTtlMs = 7 * 86_400_000;
    public const long MaxTtlMs = 366 * 86_400_000L;

    private const int MaxVoters = 100;

    /// <summary>Checks the voters, and gives the quorum.</summary>
    /// <param name="at">What the names of the fields begin with.</param>
    /// <exception cref="InvalidArgumentException">One of the two is not valid.</exception>
    public static int QuorumOf(string at, IReadOnlyList<string>? voters, int? quorum, int leastVoters)
    {
        if (voters is null || voters.Count < leastVoters || voters.Count > MaxVoters || voters.Select(voter => Names.Require($"{at}voters", voter)).Distinct().Count() < voters.Count)
        {
            throw new InvalidArgumentException($"{at}voters", $"'{at}voters' must list {leastVoters} to {MaxVoters} distinct accounts.");
        }

        return quorum < 1 || quorum > voters.Count
            ? throw new InvalidArgumentException($"{at}quorum", $"'{at}quorum' must be from 1 to the number of voters, but is {quorum}.")
            : quorum ?? Math.Min(voters.Count, (voters.Count / 2) + 1);
    }
}
