using static System.FormattableString;

namespace Quorate.Common.Problems;

/// <summary>Selects the form of a verb. A sentence states both forms.</summary>
internal readonly record struct Tense(bool IsPast)
{
    public static readonly Tense Present = new(IsPast: false);
    public static readonly Tense Past = new(IsPast: true);

    public string Is => this["is", "was"];

    public string Are => this["are", "were"];

    public string Has => this["has", "had"];

    public string Have => this["have", "had"];

    public string Can => this["can", "could"];

    public string Cannot => this["cannot", "could not"];

    public string Rejects => this["rejects", "rejected"];

    public string this[string present, string past] => IsPast ? past : present;

    public string Be(long? count) => count == 1 ? Is : Are;

    /// <summary>Such as "3 clients are waiting".</summary>
    public string Waiting(long? count, string thing) => $"{Counts.Many(count, thing)} {Be(count)} waiting";
}

/// <summary>Numbers with their English nouns.</summary>
internal static class Counts
{
    public static string Many(long? count, string thing) => Invariant($"{count ?? 0:N0} {thing}{(count == 1 ? "" : "s")}");

    /// <summary>The words before a value that can be a lower bound.</summary>
    public static string Qualifier(bool isAtLeast) => new Estimate(0, isAtLeast).Qualifier;
}
