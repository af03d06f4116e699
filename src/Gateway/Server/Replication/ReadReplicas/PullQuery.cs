using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>Which changes a follower asks for.</summary>
/// <param name="Follower">Who asks.</param>
/// <param name="After">The last change that it has.</param>
/// <param name="Limit">At most so many.</param>
/// <param name="MissingChunks">Chunks of blobs that it lacks; null when it does not say.</param>
internal sealed record PullQuery(string Follower, long After, int Limit, TimeSpan Wait, long? MissingChunks) : IBindable<PullQuery>
{
    public const int DefaultLimit = 1000;

    private const int MaxLimit = 10_000;
    private const long MaxWaitMs = 30_000;

    /// <exception cref="InvalidArgumentException">A parameter is missing or out of range.</exception>
    public static ValueTask<PullQuery?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var query = context.Request.Query;
        return ValueTask.FromResult<PullQuery?>(new PullQuery(
            Names.RequireReference("follower", query["follower"]),
            Number(query, "after", 0, long.MaxValue, null),
            (int)Number(query, "limit", 1, MaxLimit, DefaultLimit),
            TimeSpan.FromMilliseconds(Number(query, "waitMs", 0, MaxWaitMs, 0)),
            query["missingChunks"].Count == 0 ? null : Number(query, "missingChunks", 0, long.MaxValue, null)));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc("follower", ParameterLocation.Query, "The id of the calling read replica, which must be registered.") { Required = true };
        yield return Integer("after", "The sequence number of the replica's last change; 0 starts from the beginning.", 0) with { Required = true };
        yield return Integer("limit", $"Maximum number of changes: 1 to {MaxLimit}. Default {DefaultLimit}. Fewer are returned if they are large.", 1);
        yield return Integer("waitMs", $"Milliseconds to wait for the first change: 0 to {MaxWaitMs}. Default 0.", 0);
        yield return Integer("missingChunks", "Number of blob chunks that the replica has yet to fetch. Used only for monitoring.", 0);
    }

    private static ParameterDoc Integer(string name, string text, int min) =>
        new(name, ParameterLocation.Query, text) { Type = JsonSchemaType.Integer, Minimum = min };

    private static long Number(IQueryCollection query, string field, long min, long max, long? otherwise)
    {
        var text = query[field].ToString();
        if (text.Length == 0 && otherwise is { } value)
        {
            return value;
        }

        return long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max
            ? number
            : throw new InvalidArgumentException(field, $"'{field}' must be a whole number from {min} to {max}, but is '{text}'.");
    }
}
