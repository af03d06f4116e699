using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Ledger;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Primitives.Ledger;

/// <summary>The time buckets in which spending is requested.</summary>
/// <param name="Minutes">The length of a bucket.</param>
internal sealed record SpendQuery(string Interval, int Minutes, int Count) : IBindable<SpendQuery>
{
    private const string Field = "interval";

    /// <exception cref="InvalidArgumentException">The interval is unknown.</exception>
    public static ValueTask<SpendQuery?> BindAsync(HttpContext context, ParameterInfo parameter) => new(context.Request.Query[Field].ToString() switch
    {
        SpendIntervals.Minute => new SpendQuery(SpendIntervals.Minute, 1, SpendHistory.KeptMinutes),
        SpendIntervals.Hour or "" => new SpendQuery(SpendIntervals.Hour, SpendHistory.MinutesPerHour, SpendHistory.KeptHours),
        SpendIntervals.Day => new SpendQuery(SpendIntervals.Day, SpendHistory.MinutesPerDay, SpendHistory.KeptDays),
        var other => throw new InvalidArgumentException(Field, $"'{Field}' must be one of minute, hour, day, but is '{other}'."),
    });

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter) =>
    [
        new(Field, ParameterLocation.Query,
            $"{ClosedSet.Describe([SpendIntervals.Minute, SpendIntervals.Hour, SpendIntervals.Day])}: the length of a time bucket. Default: `hour`."),
    ];
}
