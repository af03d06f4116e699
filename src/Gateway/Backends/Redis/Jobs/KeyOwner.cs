using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>The library that a key belongs to.</summary>
/// <param name="Option">The entry that the option <c>jobs</c> lacks for the library's prefix; null if it is configured.</param>
internal sealed record KeyOwner(IJobLibrary Library, string? Option = null)
{
    private const int MaxPrefix = 100;
    private const int MaxSampled = 200;

    /// <summary>A sentence after a space; otherwise empty.</summary>
    public string Advice =>
        Option is null ? "" : $" Its prefix is not configured: add the option jobs={Option} to the connection string.";

    /// <summary>
    /// Recognizes a list by its next job, and tries each beginning of the key, the longest first, as each library's prefix.
    /// </summary>
    public static async Task<KeyOwner?> SearchAsync(JobSite site, string key)
    {
        var ends = await site.Store.ReadEachAsync([key], list => [["LINDEX", list, -1]], omitsDenied: true);
        var next = (byte[]?)ends[0].Replies[0] ?? [];
        if (next is not []
            && site.Libraries.FirstOrDefault(library => library.OwnsList(key, next, isPrefixGuessed: false)) is { } known)
        {
            return new(known);
        }

        var guesses = JobLibraryKind.All.SelectMany(kind => GuessesOf(kind, site.Store, key)).ToList();
        var (found, _) = await site.FindAsync(
            guesses.SelectMany(guess => guess.Library.CluesFor(key, isThorough: true)).Distinct());
        foreach (var guess in guesses.Where(guess => guess.Library.CluesFor(key, isThorough: true).Any(found.Contains)))
        {
            var queues = await guess.Library.RecognizeAsync(found);
            if (guess.Library.Owns(key) && await IsInUseAsync(site.Store, guess.Library, queues))
            {
                return guess;
            }
        }

        return next is [] ? null : guesses.Find(guess => guess.Library.OwnsList(key, next, isPrefixGuessed: true));
    }

    private static IEnumerable<KeyOwner> GuessesOf(JobLibraryKind kind, JobStore store, string key) =>
        from length in Enumerable.Range(1, Math.Clamp(key.Length - 1, 0, MaxPrefix)).Reverse()
        let prefix = key[..length]
        where prefix.EndsWith(kind.Separator, StringComparison.Ordinal)
        from library in kind.Open(store, [prefix])
        select new KeyOwner(library, $"{kind.Name}:{prefix[..^kind.Separator.Length]}");

    /// <summary>
    /// Other programs also have keys such as <c>queues</c> or <c>id</c>. A library with ids must show a worker or a job.
    /// </summary>
    private static async Task<bool> IsInUseAsync(JobStore store, IJobLibrary library, IReadOnlyCollection<string> queues)
    {
        await library.RefreshAsync(queues);
        var layouts = queues.Take(MaxSampled).Select(library.LayoutOf).ToList();
        if (!library.HasIds || layouts.Exists(layout => layout.Workers > 0))
        {
            return true;
        }

        var sets = layouts.SelectMany(layout => layout.Sets).Union(library.SharedSets);
        var heads = await new JobReader(store, library)
            .PagesAsync([.. sets.Select(set => (set, set.Range(0, 1)))], abbreviates: true);
        var jobs = await library.ReadAsync([.. heads.SelectMany(page => page.Entries)], JobDepth.Times);
        return jobs.Exists(job => job is { CreatedAt: not null, IsUnknown: false });
    }
}
