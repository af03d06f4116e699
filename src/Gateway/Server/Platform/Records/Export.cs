using System.Text;
using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Quorate.Csv;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Records;

/// <summary>Rows as a file: lines of JSON, or CSV with a column for each member of the rows' type.</summary>
internal static class Export
{
    /// <summary>Rows are sent in parts of this size, so a failure within the first gets an error response.</summary>
    private const int PartChars = 1 << 20;

    private static readonly string[] Formats = ["jsonl", "csv"];
    private static readonly JsonSerializerOptions Metadata = ContractJson.Configure(new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() });

    public static RouteHandlerBuilder Exports(this RouteHandlerBuilder endpoint) => endpoint
        .WithMetadata(new ParameterDoc("format", ParameterLocation.Query, $"{ClosedSet.Describe(Formats)}; default `jsonl`."))
        .Produces<Stream>(StatusCodes.Status200OK, "application/jsonl", "text/csv");

    public static IResult Of<T>(
        HttpContext context, string name, IAsyncEnumerable<T> rows, Func<IReadOnlyList<TimeGap>?>? findGaps = null) =>
        Of(context, name, typeof(T), rows.Select(row => JsonSerializer.SerializeToElement(row, ApiJson.Options)), findGaps);

    /// <param name="type">What the rows were serialized from. A single row may omit members.</param>
    /// <param name="findGaps">The periods of the rows that the source has lacked so far.</param>
    /// <exception cref="InvalidArgumentException">The request names no format that there is.</exception>
    public static IResult Of(
        HttpContext context, string name, Type type, IAsyncEnumerable<JsonElement> rows,
        Func<IReadOnlyList<TimeGap>?>? findGaps = null)
    {
        var format = QueryFilters.Word(context, "format", Formats) ?? Formats[0];
        var columns = format == "csv" ? ColumnsOf(type) : null;
        if (findGaps is not null && MissingRecords.AreAccepted(context))
        {
            findGaps = null;
        }

        return TypedResults.Stream(
            async _ =>
            {
                try
                {
                    await WriteAsync(context.Response, columns, rows, findGaps);
                }
                catch (RefusedRequestException failure) when (context.Response.HasStarted)
                {
                    // The status was sent. The exception breaks the transfer, and the last line gives the reason.
                    var error = new { Error = failure.Problem.Kind.Code, failure.Problem.Detail };
                    await context.Response.WriteAsync(JsonSerializer.Serialize(error, ApiJson.Options) + "\n");
                    throw;
                }
            },
            format == "csv" ? "text/csv" : "application/jsonl",
            $"quorate-{name}.{format}");
    }

    /// <param name="columns">Null for JSON lines.</param>
    private static async Task WriteAsync(
        HttpResponse response, string[]? columns, IAsyncEnumerable<JsonElement> rows,
        Func<IReadOnlyList<TimeGap>?>? findGaps)
    {
        var part = new StringBuilder(columns is null ? "" : CsvText.Of([columns], "\n"));
        await foreach (var batch in rows.Chunk(columns is null ? 1 : CsvText.BatchRows))
        {
            part.Append(Lines(batch, columns));
            if (part.Length >= PartChars)
            {
                await SendAsync();
            }
        }

        await SendAsync();

        async Task SendAsync()
        {
            MissingRecords.RequireNone(findGaps?.Invoke());
            await response.WriteAsync(part.ToString());
            part.Clear();
        }
    }

    private static string[] ColumnsOf(Type type) =>
    [
        .. Metadata.GetTypeInfo(type).Properties.Where(member => member.Get is not null).Select(member => member.Name)

            // An archived alert is always replicated, its problem has the peak, and its incident has the rest of the record.
            .Where(name => type != typeof(AlertView)
                || name is not ("unreplicated" or "incidentId" or "peak" or "errors" or "payloadsHidden" or "ending" or "evidence")),
    ];

    private static string Lines(JsonElement[] rows, string[]? columns)
    {
        if (columns is null)
        {
            return string.Concat(rows.Select(row => row.GetRawText() + "\n"));
        }

        return CsvText.Of(rows.Select(row => Array.ConvertAll(columns, column => Cell(row, column))), "\n");
    }

    private static string? Cell(JsonElement row, string column) =>
        row.TryGetProperty(column, out var value) && value.ValueKind != JsonValueKind.Null ? value.ToString() : null;
}
