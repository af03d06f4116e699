using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Components.Pages.Kv;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Controls;

public partial class ActButtonTests : ConsoleContext
{
    [Theory]
    [InlineData(AccessLevels.Read, true)]
    [InlineData(AccessLevels.Write, false)]
    public async Task Action_ThatIsDenied_StaysDisabledWithWhatItNeeds(string level, bool denied)
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(AccessAreas.Keys, level, "orders/")]));
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var button = Find(Open<KeyValuePage>("/kv"), "kv-create");

        Assert.Equal(
            (denied, denied),
            (button.HasAttribute("disabled"), button.GetAttribute("title")?.StartsWith("Requires the permission", StringComparison.Ordinal) == true));
    }

    [Fact]
    public async Task Action_AtAGatewayThatStartedWithoutAQuorum_NamesThatReason_AndNoPermission()
    {
        Gateway.Answer("GET", Routes.Identity, new IdentityView("ada", [], [new(AccessAreas.Cluster, AccessLevels.Read)]) { IsProvisional = true });
        await Services.GetRequiredService<CurrentUser>().StartAsync();

        var button = Render<ActButton>(parameters => parameters.Add(each => each.Needs, Dashboard.Model.Permission.Write(AccessAreas.Cluster)));

        Assert.Contains("use a gateway that kept running", button.Find("button[disabled]").GetAttribute("title"));
    }

    [Fact]
    public void Button_RenderedAgain_KeepsItsHandlerUntilAnAttributeChanges()
    {
        var clicked = "";
        var button = Render<ConsoleButton>(parameters => parameters.AddChildContent("one").Add(each => each.OnClick, () => clicked = "one"));
        var handler = button.Find("button").GetAttribute("blazor:onclick");

        button.Render(parameters => parameters.AddChildContent("two").Add(each => each.OnClick, () => clicked = "two"));
        button.Find("button").Click();

        Assert.NotNull(handler);
        Assert.Equal((handler, "two", "two"), (button.Find("button").GetAttribute("blazor:onclick"), button.Find("button").TextContent, clicked));
        button.Render(parameters => parameters.Add(each => each.Disabled, true).AddUnmatched("title", "why"));
        Assert.Equal("two", button.Find("button[disabled][title=why]").TextContent);
    }

    /// <summary>The compiler asks each of these buttons for its permission; this finds who acts without one.</summary>
    [Fact]
    public void Components_ThatChangeSomething_SayWhatThatNeeds()
    {
        var acting = Directory.EnumerateFiles(Path.Combine(TextTests.Source, "Components"), "*.razor*", SearchOption.AllDirectories)
            .GroupBy(file => Path.GetFileName(file).Split('.')[0], File.ReadAllText).Where(texts => texts.Any(Change().IsMatch)).ToList();

        Assert.True(acting.Count > 30);
        Assert.Equal([], acting.Where(texts => !texts.Any(text => text.Contains(" Needs=\"", StringComparison.Ordinal))).Select(texts => texts.Key));
    }

    [GeneratedRegex(@"Client(\.In\([^)]*\))?\.(?!Get|List|Browse|Inspect)\w+Async")]
    private static partial Regex Change();
}
