using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Records;

/// <summary>Rows as a file: lines of JSON, or CSV with a column for each member of the first.</summary>
internal static class Export
{
    private static readonly string[] Formats = ["jsonl", "csv"];

    public static RouteHandlerBuilder Exports(this RouteHandlerBuilder endpoint) => endpoint
        .WithMetadata(new ParameterDoc("format", ParameterLocation.Query, $"{ClosedSet.Describe(Formats)}; default `jsonl`."))
        .Produces<Stream>(StatusCodes.Status200OK, "application/jsonl", "text/csv");

    /// <exception cref="InvalidArgumentException">The request names no format that there is.</exception>
    public static IResult Of(HttpContext context, string name, IAsyncEnumerable<JsonElement> rows)
    {
        var format = QueryFilters.Word(context, "format", Formats) ?? Formats[0];
        return TypedResults.Stream(
            async _ =>
            {
                List<string>? columns = null;
                await foreach (var row in rows)
                {
                    if (format == "csv" && columns is null)
                    {
                        columns = [.. row.EnumerateObject().Select(member => member.Name)];
                        await context.Response.WriteAsync(string.Join(',', columns) + "\n");
                    }

                    await context.Response.WriteAsync((columns is null ? row.GetRawText() : string.Join(',', columns.Select(column => Cell(row, column)))) + "\n");
                }
            },
            format == "csv" ? "text/csv" : "application/jsonl",
            $"quorate-{name}.{format}");
    }

    /// <summary>A text that a spreadsheet would take for a formula gets an apostrophe.</summary>
    private static string Cell(JsonElement row, string column) =>
        !row.TryGetProperty(column, out var value) || value.ValueKind == JsonValueKind.Null ? ""
        : value.ValueKind == JsonValueKind.Number ? value.GetRawText()
        : $"\"{(value.ToString() is ['=' or '+' or '-' or '@' or '\t' or '\r', ..] ? "'" : "")}{value.ToString().Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
