using Quorate.Gateway.Operations.Archive;
using Quorate.Gateway.Operations.History;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Archive;

public sealed class SeriesSelectionTests : IDisposable
{
    private readonly TestArchive _archive = new();

    public void Dispose() => _archive.Dispose();

    [Fact]
    public async Task Series_ThatBeganLaterInTheHour_HasNoLine_AndIsNotCounted()
    {
        using var archive = new TestArchive();
        var start = archive.Clock.Now;
        await archive.AppendAsync(
            [new("eu", "depth{q=\"early\"}", [archive.Second], [1]),
                new("eu", "depth{q=\"late\"}", [archive.Second + 1200], [9])]);
        await archive.RollUpAsync();

        var chart = await archive.ChartAsync(start, start.AddMinutes(10));

        Assert.Equal("early", Assert.Single(chart.Lines).Labels["q"]);
        Assert.Equal(1, chart.Total);
    }

    [Fact]
    public async Task Selector_KeepsOnlyItsSeries_OfBlocksAndPendingBatches()
    {
        await _archive.AppendAsync([Depth("a\"b", 0, 1), Depth("rolled-up", 0, 2)]);
        await _archive.RollUpAsync();
        await _archive.AppendAsync([Depth("a\"b", 1, 3), Depth("pending", 1, 4)]);

        var found = await _archive.ReadAsync(
            database => database.SeriesAsync(SelectorOf("a\"b"), "eu", 0, int.MaxValue, default));

        Assert.Equal(3, Assert.Single(found).Peak);
    }

    [Fact]
    public async Task ConstantZero_HasNoLine_AsInEarlierReleases()
    {
        await _archive.AppendAsync([Depth("busy", 0, 1), Depth("idle", 0, 0)]);

        var both = await ChartAsync(new("depth", []));
        var idle = await ChartAsync(SelectorOf("idle"));

        Assert.Equal([1], both.Lines.Select(line => Assert.Single(line.Points).Max));
        Assert.Null(both.Absence);
        Assert.Empty(idle.Lines);
    }

    [Fact]
    public async Task Queue_DrainedBeforeTheRange_IsNotDisplacedByIdleOnes()
    {
        var idle = Enumerable.Range(0, 60).Select(i => Depth($"idle{i}", 0, 0));
        await _archive.AppendAsync([.. idle, Depth("last", -30, 5)]);
        await _archive.AppendAsync([Depth("last", 0, 0)]);
        await _archive.RollUpAsync();

        var view = await ChartAsync(new("depth", []));

        Assert.Equal("last", Assert.Single(view.Lines).Labels["queue"]);
    }

    private static SeriesSelector SelectorOf(string queue) => new("depth", [new("queue", queue)]);

    private BatchSeries Depth(string queue, int second, double value) =>
        new("eu", SelectorOf(queue).Text, [_archive.Second + second], [value]);

    private Task<SeriesView> ChartAsync(SeriesSelector selector)
    {
        var query = new SeriesQuery(selector, _archive.Clock.Now, _archive.Clock.Now.AddMinutes(1), 300);
        return _archive.ReadAsync(database => query.ReadAsync(database, "eu", Rights.All, query.To, default));
    }
}
