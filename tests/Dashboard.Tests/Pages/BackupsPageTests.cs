using Quorate.Dashboard.Components.Pages.Backups;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class BackupsPageTests : ConsoleContext
{
    [Fact]
    public void Page_SaysWhatABackupHas_AndLinksToTheGateway()
    {
        var page = Open<BackupsPage>("/backups");
        ShowCluster(Examples.Cluster() with { State = new StateRoom(12_000_000, null, RoomLevels.Room, []) });
        Feed.Snapshot(Topics.Blobs, new BlobStatus(Examples.Now, 3, 9_000_000, [], []));

        Eventually(page, () => Assert.Equal("A backup taken now contains 12\u202fMB of state and 3 blobs (9\u202fMB)", Find(page, "backup-title").TextContent));
        Assert.Equal(
            "http://localhost/api/v1/cluster/backup?blobs=false", Find(page, "backup-download").GetAttribute("href"));
        Assert.Equal("http://localhost/api/v1/cluster/backup", Find(page, "backup-download-blobs").GetAttribute("href"));
        Assert.All(["backup-download", "backup-download-blobs"], id => Assert.True(Find(page, id).HasAttribute("download")));
        Assert.Contains("quorate-node restore --from", Find(page, "backup-restore").TextContent);
    }

    [Fact]
    public void Page_AllRegions_EachHasABackupOfItsOwn()
    {
        ShowRegions();
        FeedOf("us").Snapshot(Topics.Topology, Examples.Cluster() with { State = new StateRoom(7_000_000, null, RoomLevels.Room, []) });
        FeedOf("us").Snapshot(Topics.Blobs, new BlobStatus(Examples.Now, 1, 2_000_000, [], []));
        var page = Open<BackupsPage>("/backups");

        Assert.Equal(["eu", "us", "ap"], All(page, "region-tab").Select(tab => tab.GetAttribute("data-key")));
        Assert.Equal("eu", RegionOf(Assert.Single(All(page, "backup-download"))));

        Press(page, "region-tab", tab => tab.GetAttribute("data-key") == "us");

        Eventually(page, () => Assert.Contains("7\u202fMB of state", Find(page, "backup-title").TextContent));
        Eventually(page, () => Assert.Equal("/backups?tab=us", Address));
        Assert.Equal("http://localhost/api/v1/cluster/backup?region=us", Assert.Single(All(page, "backup-download-blobs")).GetAttribute("href"));
        Assert.Contains("-o quorate-us-$(date +%F).tar", All(page, "command")[0].TextContent);
        Assert.Single(All(page, "backup-restore"));
    }
}
