using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Live;

/// <summary>The number of waiters and holders that the view of a lock or election lists. Null lists all of them.</summary>
internal sealed record ListLimits(int? Waiters, int? Holders)
{
    private const string WaitersField = "maxWaiters";
    private const string HoldersField = "maxHolders";

    public static readonly ListLimits None = new(null, null);

    public static readonly ParameterDoc[] LockDocs =
    [
        Doc(WaitersField, "Lists only this many waiters of a lock, from the head of its queue. `waiterCount` then has the total. Default: all."),
        Doc(HoldersField, "Lists only this many holders of a lock. `holderCount` then has the total. Default: all."),
    ];

    public static readonly ParameterDoc ElectionDoc =
        Doc(WaitersField, "Lists only this many waiting candidates, in order of succession. `waitingCount` then has the total. Default: all.");

    /// <exception cref="InvalidArgumentException">A limit is not a non-negative integer.</exception>
    public static ListLimits Of(HttpContext context) => new(Read(context, WaitersField), Read(context, HoldersField));

    /// <summary>The limits that affect a topic.</summary>
    public ListLimits For(string topic) => topic switch
    {
        Topics.Locks => this,
        Topics.Elections => this with { Holders = null },
        _ => None,
    };

    private static int? Read(HttpContext context, string field) => QueryFilters.Number(context, field) is { } number ? int.CreateSaturating(number) : null;

    private static ParameterDoc Doc(string name, string description) =>
        new(name, ParameterLocation.Query, description) { Type = JsonSchemaType.Integer, Minimum = 0 };
}

/// <summary>A topic whose items have lists that a subscriber can limit.</summary>
internal interface IBoundedTopic
{
    /// <summary>As <see cref="INamedTopic.Within"/>. The single prefix "" selects all names.</summary>
    ITopic Within(IReadOnlyList<string> prefixes, ListLimits limits);
}
