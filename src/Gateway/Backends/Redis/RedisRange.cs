using StackExchange.Redis;

namespace Quorate.Gateway.Backends.Redis;

/// <param name="Rows">
/// For each element: the element, a member and its score, a field and its value, or an id and its fields.
/// </param>
/// <param name="Next">The position of the next page; null at the end.</param>
internal sealed record RedisPage(List<RedisResult[]> Rows, string? Next);

/// <summary>Up to <paramref name="Count"/> elements of a collection.</summary>
/// <param name="Command">A range or scan command, or <see cref="ListFromEnd"/>.</param>
/// <param name="Key">A string or bytes.</param>
/// <param name="From">A rank, a scan cursor or an entry id.</param>
internal sealed record RedisRange(string Command, object Key, string From, int Count)
{
    /// <summary>Redis has no such command. Ranks count from the tail of the list.</summary>
    public const string ListFromEnd = "LREVRANGE";

    /// <summary>The pattern of a scan.</summary>
    public string Match { get; init; } = "*";

    /// <summary>The lower bound of ZRANGEBYSCORE.</summary>
    public string Min { get; init; } = "-inf";

    public string Max { get; init; } = "+inf";

    /// <summary>Whether the first element was read before. The page then has a further one, whatever their sizes.</summary>
    public bool Overlaps { get; init; }

    private bool IsScan => Command.EndsWith("SCAN", StringComparison.Ordinal);

    private bool IsStream => Command[0] == 'X';

    /// <summary>A range of a key of one of <see cref="SystemKeyTypes"/>, in its natural order.</summary>
    public static RedisRange Of(string type, object key, string from, int count) => type switch
    {
        SystemKeyTypes.List => new("LRANGE", key, from, count),
        SystemKeyTypes.SortedSet => new("ZRANGE", key, from, count),
        SystemKeyTypes.Stream => new("XRANGE", key, from, count),
        SystemKeyTypes.Hash => new("HSCAN", key, from, count),
        _ => new("SSCAN", key, from, count),
    };

    /// <summary>One command for the whole range. Send it only if the elements are known to be small.</summary>
    public object[] ToCommand()
    {
        if (IsScan)
        {
            return [Command, Key, From, "MATCH", Match, "COUNT", Count];
        }

        // Redis 6.0 has no exclusive ranges, so one more entry supplies the next position.
        if (IsStream)
        {
            return [Command, Key, From, Command == "XRANGE" ? "+" : "-", "COUNT", Count + 1];
        }

        var first = long.Parse(From, CultureInfo.InvariantCulture);
        return Command switch
        {
            "LRANGE" => [Command, Key, first, first + Count - 1],
            ListFromEnd => ["LRANGE", Key, -first - Count, -first - 1],
            "ZRANGEBYSCORE" => [Command, Key, Min, Max, "WITHSCORES", "LIMIT", first, Count],
            _ => [Command, Key, first, first + Count - 1, "WITHSCORES"],
        };
    }

    /// <summary>Reads the reply to <see cref="ToCommand"/>.</summary>
    public RedisPage PageOf(RedisResult reply)
    {
        var items = RedisServers.Items(reply);
        if (IsScan)
        {
            var cursor = items is [] ? "0" : $"{items[0]}";
            return new(RowsOf(RedisServers.Items(items.LastOrDefault())), cursor == "0" ? null : cursor);
        }

        if (IsStream)
        {
            return new(RowsOf(items.Take(Count)), items.Length > Count ? $"{items[Count][0]}" : null);
        }

        var rows = RowsOf(Command == ListFromEnd ? Enumerable.Reverse(items) : items);
        return new(rows, rows.Count < Count ? null : $"{long.Parse(From, CultureInfo.InvariantCulture) + Count}");
    }

    public List<RedisResult[]> RowsOf(IEnumerable<RedisResult> items) =>
        [.. IsStream ? items.Select(RedisServers.Items) : items.Chunk(Command[0] is 'Z' or 'H' ? 2 : 1)];
}
