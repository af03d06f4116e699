using Quorate.Dashboard.Components.Pages.Settings;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class SettingsPageTests : ConsoleContext
{
    [Fact]
    public void Page_Settings_SayWhereTheyComeFrom_AndShowNoSecret()
    {
        Gateway.Answer("GET", Routes.Settings, new SettingsView("1.2.3",
        [
            new SettingView("Cluster:HeartbeatMs", "75", SettingSources.Environment, "Cluster__HeartbeatMs", false),
            new SettingView("Cluster:Secret", null, SettingSources.File, "/etc/quorate/secret", true),
            new SettingView("Regions:Secret", null, SettingSources.Default, null, true),
        ]));

        var page = Open<SettingsPage>("/settings");

        Eventually(page, () => Assert.Equal(3, All(page, "setting-row").Count));
        Assert.Equal(
            ["Cluster:HeartbeatMs 75 Environment Cluster__HeartbeatMs", "Cluster:Secret set (hidden) File /etc/quorate/secret",
                "Regions:Secret not set Default"],
            All(page, "setting-row").Select(row => string.Join(' ', Line(row).QuerySelectorAll("td").Select(cell => cell.TextContent.Trim()))));
        Assert.Contains("Version 1.2.3", page.Markup);
    }

    [Fact]
    public void Page_WithAFilter_ListsOnlyMatchingSettings()
    {
        Gateway.Answer("GET", Routes.Settings, new SettingsView("1.2.3",
            [new("Cluster:HeartbeatMs", "75", SettingSources.Default, null, false), new("Gateway:Tls", null, SettingSources.Default, null, false)]));

        var page = Open<SettingsPage>("/settings?filter=Gateway%3ATls");
        Eventually(page, () => Assert.Equal("Gateway:Tls", Assert.Single(All(page, "setting-row")).TextContent.Trim()));

        Navigate("/settings?filter=absent");
        Press(page, "clear-filter");
        Eventually(page, () => Assert.Equal(2, All(page, "setting-row").Count));
    }

    [Fact]
    public void Page_AllRegions_EachSaysWhatItRunsWith()
    {
        ShowRegions();
        foreach (var (region, quota) in ((string, string)[])[("eu", "1000"), ("us", "2000")])
        {
            Gateway.Answer("GET", $"{Routes.Settings}?region={region}", new SettingsView("1.2.3", [new SettingView("quotaBytes", quota, SettingSources.Cluster, null, false)]));
        }

        Gateway.Refuse("GET", $"{Routes.Settings}?region=ap", FakeGateway.Problem(503, "region_unavailable"));
        var page = Open<SettingsPage>("/settings?tab=us");

        Eventually(page, () => Assert.Equal("2000", Line(Assert.Single(All(page, "setting-row"))).QuerySelectorAll("td")[1].TextContent.Trim()));
        Press(page, "region-tab", tab => tab.GetAttribute("data-key") == "ap");
        Eventually(page, () => Assert.Equal("ap", RegionOf(Find(page, "settings-error"))));
    }
}
