using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Records;

/// <summary>An export or a replay that is known to lack records fails, unless the caller asks for the rest.</summary>
internal static class MissingRecords
{
    /// <summary>The last sentence of each such error.</summary>
    public const string Advice = "To get the remaining records, add partial=true to the URL.";

    private const string Field = "partial";

    public static readonly ProblemKind Kind = new(
        ErrorCodes.RecordsMissing, StatusCodes.Status410Gone, "Some records of the time range are missing");

    public static readonly ParameterDoc PartialDoc = new(
        Field, ParameterLocation.Query,
        "If true, archived records that are lost or unavailable are omitted. By default, the request then fails.")
    {
        Type = JsonSchemaType.Boolean,
    };

    /// <exception cref="InvalidArgumentException">The parameter is neither true nor false.</exception>
    public static bool AreAccepted(HttpContext context) =>
        QueryFilters.Word(context, Field, ["true", "false"]) == "true";

    /// <exception cref="RefusedRequestException">There is a gap.</exception>
    public static void RequireNone(IReadOnlyList<TimeGap>? gaps)
    {
        if (gaps is null or [])
        {
            return;
        }

        var from = gaps.Min(gap => gap.From).UtcDateTime;
        var to = gaps.Max(gap => gap.To).UtcDateTime;
        var detail = $"Records between {from:O} and {to:O} are corrupt, were evicted at Archive:MaxBytes, "
            + $"or did not reach the archive. Choose a time range without that period. {Advice}";
        throw new RefusedRequestException(new ProblemResult(Kind, detail));
    }
}
