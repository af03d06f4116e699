using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Components.Pages.Blobs;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class BlobsPageTests : ConsoleContext
{
    private const long MiB = 1 << 20;

    private static readonly DateTimeOffset At = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private BlobView[] _blobs = [];

    public BlobsPageTests() => Gateway.List(Routes.Blobs, () => _blobs);

    [Fact]
    public void Transfers_AsTheyMove_HaveBarsThatMove()
    {
        var page = Show(Status(Upload(2 * MiB, 1.5 * MiB)));

        var bar = Find(page, "blob-transfer").QuerySelector("progress")!;
        Assert.Equal((("4194304", "2097152"), "false"), ((bar.GetAttribute("max"), bar.GetAttribute("value")), Find(page, "blob-transfer").GetAttribute("data-paused")));
        Assert.Contains("/s", Find(page, "blob-transfer").TextContent);
        Assert.Empty(All(page, "blob-abort"));

        Feed.Delta(Topics.Blobs, Status(Upload(3 * MiB, null)));

        Eventually(page, () =>
        {
            Assert.Equal("3145728", Find(page, "blob-transfer").QuerySelector("progress")!.GetAttribute("value"));
            Assert.Equal("true", Find(page, "blob-transfer").GetAttribute("data-paused"));
            Assert.Single(All(page, "blob-abort"));
        });
    }

    [Theory]
    [InlineData(0, 5.0)]
    [InlineData(1, null)]
    public void Abort_WhoseUploadContinuesOrIsReplaced_StaysOpen(int startedLaterS, double? speed)
    {
        var upload = new BlobUploadView("big", 7, 4 * MiB, MiB, 1, (int)MiB, "text/plain", At, At, At.AddDays(1));
        Gateway.Answer("GET", Routes.BlobUpload("big"), upload);
        var page = Show(Status(Upload(MiB, null)));
        Press(page, "blob-abort");
        Type(page, "confirm-input", "big");

        Feed.Delta(Topics.Blobs, Status(Upload(2 * MiB, speed) with { StartedAt = At.AddSeconds(startedLaterS) }));

        Eventually(page, () => Assert.Equal("2097152", page.Find("progress").GetAttribute("value")));
        Assert.Single(All(page, "blob-abort"));
        Assert.Equal("big", Find(page, "confirm-input").GetAttribute("value"));
    }

    [Fact]
    public void Transfer_WithANameThatTurnsTextAround_ShowsItForWhatItIs() =>
        Assert.DoesNotContain('\u202e', Find(Show(Status(Upload(MiB, 5) with { Id = "a\u202efdp.exe" })), "blob-transfer").TextContent);

    [Fact]
    public void Transfer_OfUnknownSize_HasABarWithoutAnEnd()
    {
        var page = Show(Status(Upload(2 * MiB, 5) with { Size = null }));

        Assert.False(Find(page, "blob-transfer").QuerySelector("progress")!.HasAttribute("value"));
    }

    [Fact]
    public void Nodes_ThatLackOrFoundDamagedChunks_AreCounted()
    {
        var page = Show(Status() with { Nodes = [Node("n1"), Node("n2") with { Missing = 7 }, Node("n3") with { Corrupt = 3, Repaired = 2, Reachable = false }] });

        Eventually(page, () => Assert.Contains("3", Find(page, "blobs-corrupt").TextContent));
        Assert.Contains("7", Find(page, "blobs-missing").TextContent);
        Assert.Equal(["complete", "catching up", "down"], All(page, "blob-node").Select(row => Line(row).QuerySelector(".chip")!.TextContent.Trim()));
    }

    [Fact]
    public void List_WhenTheClusterHasMore_IsReadAgain()
    {
        var page = Show(Status());
        Assert.Contains("curl -T", Find(page, "empty-state").TextContent);
        _blobs = [Blob("reports/a b.pdf")];

        Feed.Delta(Topics.Blobs, Status() with { Blobs = 1, Bytes = 5 * MiB });

        Eventually(page, () => Assert.Equal("reports/a b.pdf", Find(page, "blob-row").GetAttribute("data-key")));
        Assert.Equal("http://localhost/api/v1/blobs/reports%2Fa%20b.pdf", Find(page, "blob-download").GetAttribute("href"));
        Assert.Equal("a b.pdf", Find(page, "blob-download").GetAttribute("download"));
    }

    [Fact]
    public void Delete_Confirmed_AsksTheGateway()
    {
        _blobs = [Blob("a")];
        Gateway.Answer("DELETE", Routes.Blob("a"), new DeleteBlobResponse("a", 5 * MiB));
        var page = Show(Status());

        Press(page, "blob-delete");
        Type(page, "confirm-input", "a");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == "DELETE /api/v1/blobs/a"));
    }

    [Fact]
    public void Arrival_FromAnotherRegion_SaysFromWhereAndThatItWaits()
    {
        var arrival = new BlobTransfer("film", BlobTransferKinds.Arrival, 4 * MiB, MiB, null, At, Paused: true, "us");

        var page = Show(Status(arrival) with { Arriving = 1, FetchedFromRegions = 17, CorruptFromRegions = 2 });

        Assert.Contains("from us", Find(page, "blob-transfer").TextContent);
        Assert.Contains("waiting for a source region", Find(page, "blob-transfer").TextContent);
        Assert.Empty(All(page, "blob-abort"));
        Eventually(page, () => Assert.Contains("17", Find(page, "blobs-arriving").TextContent));
    }

    [Fact]
    public void Blobs_OfAnotherRegion_AreReadAndDeletedThere()
    {
        _blobs = [Blob("a")];
        Gateway.Answer("DELETE", Routes.Blob("a") + "?region=us", new DeleteBlobResponse("a", 5 * MiB));
        Feed.Snapshot(Topics.Lag, RegionExamples.Lag(RegionExamples.Three()));
        Feed.Snapshot(Topics.Blobs, Status(Upload(MiB, 5)) with { Blobs = 1, Bytes = 5 * MiB });
        var page = Open<BlobsPage>("/blobs?region=us");

        Eventually(page, () => Assert.Equal("a", Find(page, "blob-row").GetAttribute("data-key")));
        Assert.All(Gateway.Requests.Where(request => request.Asked.Contains("/blobs?", StringComparison.Ordinal)), request => Assert.Contains("region=us", request.Asked, StringComparison.Ordinal));
        Assert.Equal("http://localhost/api/v1/blobs/a?region=us", Find(page, "blob-download").GetAttribute("href"));

        Press(page, "blob-delete");
        Type(page, "confirm-input", "a");
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Asked == "DELETE /api/v1/blobs/a?region=us"));
    }

    [Fact]
    public void Blobs_OfAllRegions_StandInOneList_AndEachRegionSaysHowItDoes()
    {
        ShowRegions();
        _blobs = [Blob("a") with { Region = "eu" }, Blob("a") with { Region = "us" }, Blob("a") with { Region = "ap" }];
        Feed.Snapshot(Topics.Blobs, Status() with { Blobs = 7 });
        FeedOf("us").Snapshot(Topics.Blobs, Status() with { Blobs = 1, Nodes = [Node("n1") with { Missing = 7 }] });

        var page = Open<BlobsPage>("/blobs");

        Eventually(page, () => Assert.Equal(["http://localhost/api/v1/blobs/a"], All(page, "blob-download").Select(link => link.GetAttribute("href"))));
        foreach (var (region, total) in new[] { ("eu", "7"), ("us", "1") })
        {
            Press(page, "region-tab", tab => tab.GetAttribute("data-key") == region);
            Eventually(page, () => Assert.Equal([total], All(page, "blobs-total").Select(tile => tile.QuerySelector(".figure")!.TextContent)));
            Eventually(page, () => Assert.Equal([region], All(page, "blob-node").Select(row => RegionOf(row))));
        }

        Assert.False(Find(page, "blob-upload-open").HasAttribute("disabled"));
    }

    [Fact]
    public void Upload_ChosenFile_GivesItsNameToTheBlob()
    {
        Gateway.Answer("PUT", "/api/v1/blobs/a.txt", new PutBlobResponse("a.txt", 5, new string('a', 64), 1, 9, true));
        var page = Show(Status());
        Press(page, "blob-upload-open");
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));

        ChooseFile(page, "a.txt", "hello");

        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Assert.Equal("a.txt", Find(page, "blob-id").GetAttribute("value"));
        Assert.All(All(page, "blob-file"), input => Assert.Equal("file", input.GetAttribute("type")));
        Submit(page, "confirm-dialog");
        Eventually(page, () => Assert.Contains(Gateway.Requests, request => request.Body == "hello"));
    }

    private static BlobView Blob(string id) => new(id, 5 * MiB, new string('a', 64), 5, "application/pdf", 9, At, At);

    private static BlobTransfer Upload(long done, double? speed) => new("big", BlobTransferKinds.Upload, 4 * MiB, done, speed, At, speed is null);

    private static NodeBlobsView Node(string id) => new(id, true, 5, 5 * MiB, 0, 0, 0, 0, 0);

    private static BlobStatus Status(params BlobTransfer[] items) => new(At, 0, 0, items, [Node("n1")]);

    private IRenderedComponent<BlobsPage> Show(BlobStatus status)
    {
        Feed.Snapshot(Topics.Blobs, status);
        return Open<BlobsPage>("/blobs");
    }
}
