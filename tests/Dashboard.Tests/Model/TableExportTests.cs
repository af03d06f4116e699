using System.Text;
using Quorate.Dashboard.Model;

namespace Quorate.Dashboard.Tests.Model;

public class TableExportTests
{
    [Fact]
    public async Task Csv_AwkwardCells_AreQuoted() => Assert.Equal("a,b\r\n\"x,\"\"y\"\"\",1.5\r\n", await WriteAsync(TableFormat.Csv, ["a", "b"], ["x,\"y\"", 1.5]));

    [Theory]
    [InlineData("=1+1", "'=1+1")]
    [InlineData("-1+1", "'-1+1")]
    [InlineData("@sum", "'@sum")]
    [InlineData("\r=1", "\"'\r=1\"")]
    public async Task Csv_Formula_IsDisarmed(string cell, string written) =>
        Assert.Equal($"a\r\n{written}\r\n", await WriteAsync(TableFormat.Csv, ["a"], [cell]));

    [Fact]
    public async Task Csv_ManyRowsAndALongCell_AreComplete()
    {
        string[] cells = [.. Enumerable.Range(0, 600).Select(number => $"{number}"), new('é', 2_000_000)];

        var csv = await WriteAsync(TableFormat.Csv, ["a", "b"], [.. cells.Select(cell => new[] { cell, null })]);

        Assert.Equal(["a,b", .. cells.Select(cell => cell + ","), ""], csv.Split("\r\n"));
    }

    [Fact]
    public async Task Csv_NegativeNumber_StaysANumber() => Assert.Equal("a\r\n-5\r\n", await WriteAsync(TableFormat.Csv, ["a"], [-5]));

    [Fact]
    public async Task Json_Rows_BecomeObjects() =>
        Assert.Equal("""[{"a":"x","b":null}]""", (await WriteAsync(TableFormat.Json, ["a", "b"], ["x", null])).Replace("\n", "").Replace(" ", ""));

    private static async Task<string> WriteAsync(TableFormat format, IReadOnlyList<string> columns, params IReadOnlyList<object?>[] rows)
    {
        using var file = new MemoryStream();
        await TableExport.WriteAsync(format, file, columns, rows.ToAsyncEnumerable());
        return Encoding.UTF8.GetString(file.ToArray());
    }
}
