using System.Text.Json;
using Quorate.Client;
using Quorate.Gateway.Operations.Evaluation;
using Quorate.Server.Platform.Live;

namespace Quorate.Gateway.Tests.Evaluation;

public sealed class ViewReadingsTests
{
    private readonly ViewReadings<SystemLock> _readings = new((_, _) => { });

    [Fact]
    public void Page_WithEqualContent_IsNoChange()
    {
        Assert.True(_readings.Add(PageOf(Row("a", "eu", "worker"))));
        var version = _readings.Version;

        Assert.False(_readings.Add(PageOf(Row("a", "eu", "worker"))));
        Assert.Null(_readings.Since(version));
        Assert.True(_readings.Add(PageOf(Row("a", "eu", "worker")) with { Total = 2 }));
        Assert.True(_readings.Add(PageOf(Row("a", "eu", "worker")) with { Total = 2, Missing = [new("us", "Down.")] }));
        Assert.Empty(Assert.IsType<RowsPayload<SystemLock>>(_readings.Since(version)!.Payload).Items);
    }

    [Fact]
    public void Queue_ThatIsIdle_ChangesOnlyWithItsHistory()
    {
        var readings = new ViewReadings<SystemQueue>((_, _) => { });

        Assert.True(readings.Add(PolledAt(0, [3])));
        Assert.False(readings.Add(PolledAt(10, [3, 3])));
        Assert.True(readings.Add(PolledAt(20, [3, 9, 3])));

        static Page<SystemQueue> PolledAt(int seconds, double?[] history)
        {
            var at = DateTimeOffset.UnixEpoch.AddSeconds(seconds);
            var trend = new RowTrend(0, null, 0, 0) { History = new(at, 10, history, []) };
            return new([new("mail", "list", SystemStates.Ok, 3, null) { ReadAt = at, Trend = trend }], null, 1);
        }
    }

    /// <summary>The pages have moved rows and duplicate ids, and the subscriber skips up to 20 of them.</summary>
    [Fact]
    public async Task Messages_OfRandomPages_GiveTheClientEachPage()
    {
        var random = new Random(1);
        var page = PageOf();

        await foreach (var view in LiveView<SystemLock>.FollowAsync(Messages().ToAsyncEnumerable(), CancellationToken.None))
        {
            Assert.Equal(JsonSerializer.Serialize(page.Items), JsonSerializer.Serialize(view.Rows));
        }

        IEnumerable<LiveMessage> Messages()
        {
            TopicRead? read = _readings.Snapshot();
            for (var step = 0; step < 500; step++)
            {
                var version = _readings.Version;
                if (read is not null)
                {
                    var payload = JsonSerializer.SerializeToElement(read.Payload, ContractJson.Options);
                    yield return new("", version, read.IsDelta ? LiveKinds.Delta : LiveKinds.Snapshot, default, payload);
                }

                for (var skipped = random.Next(21); skipped >= 0; skipped--)
                {
                    page = PageOf([.. Enumerable.Range(0, random.Next(8)).Select(_ => Row(Pick(5), Pick(2), Pick(2)))]);
                    _readings.Add(page);
                }

                read = _readings.Since(version);
            }
        }

        string Pick(int count) => $"{random.Next(count)}";
    }

    private static SystemLock Row(string name, string region, string holder) =>
        SystemLock.Of(name, "lock", [holder], 0, null) with { Region = region };

    private static Page<SystemLock> PageOf(params SystemLock[] rows) => new(rows, null, rows.Length);
}
