using System.Text.Encodings.Web;
using Quorate.Csv;

namespace Quorate.Dashboard.Model;

public enum TableFormat
{
    Csv,
    Json,
}

/// <summary>A table's rows as files, written as the rows come.</summary>
public static class TableExport
{
    private static readonly JsonSerializerOptions Json = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string Extension(this TableFormat format) => format == TableFormat.Csv ? "csv" : "json";

    public static string MediaType(this TableFormat format) => format == TableFormat.Csv ? "text/csv" : "application/json";

    /// <summary>CSV as RFC 4180 has it, with a header line; JSON as an array with one object per row.</summary>
    /// <param name="rows">The cells of each, in the order of the columns. They are asked for in the caller's context, as components need it.</param>
    public static async Task WriteAsync(
        TableFormat format, Stream file, IReadOnlyList<string> columns, IAsyncEnumerable<IReadOnlyList<object?>> rows, CancellationToken cancellation = default)
    {
        await using var text = new StreamWriter(file, leaveOpen: true);
        if (format == TableFormat.Csv)
        {
            await WriteCsvAsync(text, columns, rows, cancellation);
            return;
        }

        await text.WriteAsync("[".AsMemory(), cancellation);
        var separator = "\n";
        await foreach (var row in rows.WithCancellation(cancellation))
        {
            var members = columns.Zip(row).ToDictionary(cell => cell.First, cell => cell.Second);
            await text.WriteAsync((separator + JsonSerializer.Serialize(members, Json)).AsMemory(), cancellation);
            separator = ",\n";
        }

        await text.WriteAsync("\n]\n".AsMemory(), cancellation);
    }

    private static async Task WriteCsvAsync(
        TextWriter text, IReadOnlyList<string> columns, IAsyncEnumerable<IReadOnlyList<object?>> rows,
        CancellationToken cancellation)
    {
        List<IReadOnlyList<string?>> batch = [columns];
        await foreach (var row in rows.WithCancellation(cancellation))
        {
            if (batch.Count == CsvText.BatchRows)
            {
                await WriteBatchAsync();
                batch.Clear();
            }

            batch.Add([.. row.Select(Plain)]);
        }

        await WriteBatchAsync();

        Task WriteBatchAsync() => text.WriteAsync(CsvText.Of(batch, "\r\n").AsMemory(), cancellation);
    }

    private static string? Plain(object? value) => value switch
    {
        null or "" => null,
        DateTimeOffset at => at.UtcDateTime.ToString("O"),
        IFormattable figure => figure.ToString(null, System.Globalization.CultureInfo.InvariantCulture),
        _ => value.ToString(),
    };
}
