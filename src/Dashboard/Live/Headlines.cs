namespace Quorate.Dashboard.Live;

/// <summary>What pages answer in one line, over all regions that are shown; null where there is nothing to say.</summary>
internal static class Headlines
{
    /// <summary>How long a list is.</summary>
    /// <param name="first">Its first page.</param>
    /// <param name="notable">What is said instead when the first item matters more.</param>
    public static async Task<string?> OfListAsync<T>(Task<Page<T>> first, Text text, string key, Func<T, string?>? notable = null) =>
        await first is { Missing: null, Total: { } total, Items: [var item, ..] } ? notable?.Invoke(item) ?? text.Count(key, total) : null;

    public static string? Nodes(IReadOnlyList<LiveStore> regions, Text text)
    {
        var clusters = regions.Select(region => region.Topology).OfType<Topology>().ToList();
        var nodes = clusters.SelectMany(cluster => cluster.Nodes).ToList();
        return clusters.Exists(cluster => !cluster.HasQuorum) ? WithoutQuorum(regions, text)
            : clusters is [{ Consortium: { } consortium }] ? ConsensusWords.Sentence(consortium, text).Sentence
            : nodes.Count(node => node.Condition != NodeConditions.Healthy) is > 0 and var unwell ? text.Count("Topology.Unwell", unwell, nodes.Count)
            : clusters.Exists(cluster => cluster.IsToleranceAtMost) ? text.Count("Topology.Unmeasured", nodes.Count)
            : text.Count(clusters.TrueForAll(cluster => cluster.FaultTolerance > 0) ? "Topology.Tolerant" : "Topology.Fragile", nodes.Count);
    }

    public static string? Leaders(IReadOnlyList<LiveStore> regions, Text text) =>
        regions.Any(region => region.Topology?.Leader is null) ? WithoutQuorum(regions, text)
        : regions is [{ Topology.Consortium: not null }] ? text["Consensus.NoLeader"]
        : regions is [{ Topology: { } only }] ? text["Leaders.Leads", only.Leader, Format.Number(only.Term)]
        : text["Leaders.Everywhere"];

    public static string? Regions(IReadOnlyList<LiveStore> regions, Text text)
    {
        var links = regions[0].Regions?.Links ?? [];
        if (links.MaxBy(link => link.LagSeconds) is { LagSeconds: >= 1 } worst)
        {
            return text["Regions.Headline", worst.To, text.Lag(worst.TimeLag), worst.From];
        }

        if (links.FirstOrDefault(link => link.IsAtLeast) is { } unknown)
        {
            return text["Regions.LagUnknown", unknown.From, unknown.To];
        }

        return links.Count == 0 ? null : text["Regions.NoLag"];
    }

    /// <summary>Every region gets every blob.</summary>
    public static string? Blobs(IReadOnlyList<LiveStore> regions, Text text) =>
        regions.Select(region => region.Blobs).MaxBy(status => status?.Blobs) is { Blobs: > 0 } most ? text.Count("Blobs.Headline", most.Blobs, Format.Bytes(most.Bytes)) : null;

    public static string? Cache(IReadOnlyList<LiveStore> regions, Text text) =>
        regions.Sum(region => region.Cache?.Total.Reads) is > 0 and var reads
            ? text["Cache.Headline", CacheCharts.Percent(100 * regions.Sum(region => region.Cache?.Total.Reads * region.Cache?.Total.HitRate) / reads)]
            : null;

    private static string WithoutQuorum(IReadOnlyList<LiveStore> regions, Text text)
    {
        if (regions is [var only])
        {
            return (only.Topology is { } topology ? ConditionWords.OfGateway(topology, text) : null) ?? text["Quorum.None"];
        }

        var stopped = regions.Where(region => region.Topology?.HasQuorum is not true).ToList();
        var isCutOff = stopped.TrueForAll(region => region.Topology?.IsCutOff is true);
        var names = string.Join(text["Quorum.Comma"], stopped.Select(region => region.Region));
        return text[isCutOff ? "Quorum.CutOffIn" : "Quorum.StoppedIn", names];
    }
}
