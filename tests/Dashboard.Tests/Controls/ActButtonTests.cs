using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages;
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
