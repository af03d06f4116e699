using System.Data;
using System.Globalization;
using Sylvan.Data.Csv;

namespace Quorate.Csv;

/// <summary>Writes the CSV of every export.</summary>
/// <remarks>The server and the console both compile this file, so that the client packages need no CSV library.</remarks>
internal static class CsvText
{
    /// <summary>A call has a fixed cost, so a caller collects this many rows for one.</summary>
    public const int BatchRows = 256;

    /// <summary>One line for each row. A null cell is empty, and an empty string is quoted.</summary>
    public static string Of(IEnumerable<IReadOnlyList<string?>> rows, string lineBreak)
    {
        using var table = new DataTable();
        foreach (var row in rows)
        {
            while (table.Columns.Count < row.Count)
            {
                table.Columns.Add();
            }

            table.Rows.Add([.. row.Select(Disarm)]);
        }

        using var text = new StringWriter(CultureInfo.InvariantCulture);
        using var reader = table.CreateDataReader();
        var options = new CsvDataWriterOptions
        {
            WriteHeaders = false,
            NewLine = lineBreak,
            QuoteStrings = CsvStringQuoting.AlwaysQuoteEmpty,
            MaxBufferSize = Array.MaxLength,
        };
        using (var writer = CsvDataWriter.Create(text, options))
        {
            writer.Write(reader);
        }

        return text.ToString();
    }

    /// <summary>A cell that a spreadsheet would run as a formula gets an apostrophe.</summary>
    private static string? Disarm(string? cell) => cell switch
    {
        ['-', ..] when double.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out _) => cell,
        ['=' or '+' or '-' or '@' or '\t' or '\r' or '\n', ..] => "'" + cell,
        _ => cell,
    };
}
