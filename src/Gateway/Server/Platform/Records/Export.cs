using System.Text.Json.Serialization.Metadata;
using Microsoft.OpenApi;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Records;

/// <summary>Rows as a file: lines of JSON, or CSV with a column for each member of the rows' type.</summary>
internal static class Export
{
    private static readonly string[] Formats = ["jsonl", "csv"];
    private static readonly JsonSerializerOptions Metadata = ContractJson.Configure(new() { TypeInfoResolver = new DefaultJsonTypeInfoResolver() });

    public static RouteHandlerBuilder Exports(this RouteHandlerBuilder endpoint) => endpoint
        .WithMetadata(new ParameterDoc("format", ParameterLocation.Query, $"{ClosedSet.Describe(Formats)}; default `jsonl`."))
        .Produces<Stream>(StatusCodes.Status200OK, "application/jsonl", "text/csv");

    public static IResult Of<T>(HttpContext context, string name, IAsyncEnumerable<T> rows) =>
        Of(context, name, typeof(T), rows.Select(row => JsonSerializer.SerializeToElement(row, ApiJson.Options)));

    /// <param name="type">What the rows were serialized from. A single row may omit members.</param>
    /// <exception cref="InvalidArgumentException">The request names no format that there is.</exception>
    public static IResult Of(HttpContext context, string name, Type type, IAsyncEnumerable<JsonElement> rows)
    {
        var format = QueryFilters.Word(context, "format", Formats) ?? Formats[0];
        return TypedResults.Stream(
            async _ =>
            {
                // The header waits for the first row: a source that cannot be read must still get an error response.
                var columns = format == "csv" ? ColumnsOf(type, context.RequestServices.GetService<IConsortium>() is not null) : null;
                var header = columns is null ? "" : string.Join(',', columns) + "\n";
                await foreach (var row in rows)
                {
                    var line = columns is null ? row.GetRawText() : string.Join(',', columns.Select(column => Cell(row, column)));
                    await context.Response.WriteAsync(header + line + "\n");
                    header = "";
                }

                await context.Response.WriteAsync(header);
            },
            format == "csv" ? "text/csv" : "application/jsonl",
            $"quorate-{name}.{format}");
    }

    /// <summary>Outside Byzantine mode, the audit log keeps its released columns: a program may load them into a table.</summary>
    private static string[] ColumnsOf(Type type, bool isByzantine) =>
    [
        .. Metadata.GetTypeInfo(type).Properties.Where(member => member.Get is not null).Select(member => member.Name)
            .Where(name => isByzantine || type != typeof(AuditEntry) || name != "member")

            // An archived alert is always replicated, its problem has the peak, and its incident has the rest of the record.
            .Where(name => type != typeof(AlertView)
                || name is not ("unreplicated" or "incidentId" or "peak" or "errors" or "payloadsHidden" or "ending" or "evidence")),
    ];

    /// <summary>A text that a spreadsheet would take for a formula gets an apostrophe.</summary>
    private static string Cell(JsonElement row, string column) =>
        !row.TryGetProperty(column, out var value) || value.ValueKind == JsonValueKind.Null ? ""
        : value.ValueKind == JsonValueKind.Number ? value.GetRawText()
        : $"\"{(value.ToString() is ['=' or '+' or '-' or '@' or '\t' or '\r', ..] ? "'" : "")}{value.ToString().Replace("\"", "\"\"", StringComparison.Ordinal)}\"";
}
