namespace Quorate.Testing;

/// <summary>
/// Records which methods, commands and operations the tests execute.
/// For the fast and slow tests, <c>test.sh</c> names a directory in
/// <c>QUORATE_TEST_REACH</c>. Each process appends one name per line to its own file there, <c>KIND.PROCESS</c>. When all projects
/// have ended, the tests of the category <c>Reach</c> compare these records with the product.
/// </summary>
internal static class Reach
{
    private static readonly HashSet<(string Kind, string Name)> Written = [];

    /// <summary>The directory of the records, or null if this run keeps none.</summary>
    public static string? Folder { get; } =
        Environment.GetEnvironmentVariable("QUORATE_TEST_REACH") is { Length: > 0 } folder ? Path.GetFullPath(folder) : null;

    public static void Record(string kind, string name)
    {
        if (Folder is null)
        {
            return;
        }

        lock (Written)
        {
            var isNew = Written.Add((kind, name));
            if (isNew)
            {
                File.AppendAllLines(Path.Combine(Folder, $"{kind}.{Environment.ProcessId}"), [name]);
            }
        }
    }

    /// <summary>The names of one kind that any process has recorded.</summary>
    public static IReadOnlySet<string> Recorded(string kind) =>
        Directory.EnumerateFiles(Folder!, $"{kind}.*").SelectMany(File.ReadLines).ToHashSet();
}

/// <summary>
/// A guard that reads the records of <see cref="Reach"/>. Its class also needs <c>[Trait("Category", "Reach")]</c>.
/// </summary>
internal sealed class ReachFactAttribute : FactAttribute
{
    public ReachFactAttribute()
    {
        if (Reach.Folder is null)
        {
            Skip = "only ./test.sh --slow has the records of all tests";
        }
    }
}
