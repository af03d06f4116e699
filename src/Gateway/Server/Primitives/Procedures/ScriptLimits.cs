namespace Quorate.Server.Primitives.Procedures;

/// <summary>The resources of one run of a procedure.</summary>
/// <param name="Bytes">Allocated bytes, including garbage.</param>
/// <param name="MatchTime">The time for one match of a regular expression.</param>
internal sealed record ScriptLimits(int Statements, TimeSpan Time, int Bytes, TimeSpan MatchTime)
{
    public const int SourceBytes = 64 << 10;
    public const int ResultBytes = 256 << 10;

    /// <summary>Nested calls of one function.</summary>
    public const int Recursion = 256;

    /// <summary>Levels of the syntax tree.</summary>
    public const int Nesting = 400;

    public const int PatternLength = 2048;
    public const int BigIntBits = 1024;

    /// <summary>The documented limits.</summary>
    public static readonly ScriptLimits Full = new(1_000_000, TimeSpan.FromSeconds(1), 32 << 20, TimeSpan.FromMilliseconds(100));

    /// <summary>Every call first runs within these limits. If it exceeds one, it starts again with <see cref="Full"/> on another thread.</summary>
    public static readonly ScriptLimits Quick = new(5_000, TimeSpan.FromMilliseconds(20), 1 << 20, TimeSpan.FromMilliseconds(5));

    public int StringLength => Bytes / 16;

    public int ArrayLength => Bytes / ScriptBudget.ElementBytes;

    /// <summary>Character comparisons that one string search may need in the worst case.</summary>
    public long Comparisons => Bytes * 32L;
}
