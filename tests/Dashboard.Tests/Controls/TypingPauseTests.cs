using Microsoft.AspNetCore.Components;
using MudBlazor.Extensions;
using Quorate.Dashboard.Components.Controls;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Controls;

public class TypingPauseTests : ConsoleContext
{
    [Fact]
    public void Search_OutlastsARender_AndReportsOnlyTheLastEdit()
    {
        List<string> searches = [];
        var field = Render<SearchField>(parameters => parameters
            .Add(each => each.Hint, "Search").Add(each => each.TestId, "search")
            .Add(each => each.ValueChanged, text => searches.Add(text)));
        Dictionary<string, object?> changed = new() { [nameof(SearchField.Hint)] = "Filter" };

        Act(field, "search", input =>
        {
            input.Input("ord");
            Type(field, "search", "orders");
            Assert.Equal("orders", field.FindComponent<MudBlazor.MudTextField<string>>().Instance.GetState(each => each.Value));
            _ = field.Instance.SetParametersAsync(ParameterView.FromDictionary(changed));
        });

        Assert.Equal("orders", Find(field, "search").GetAttribute("value"));
        Eventually(field, () => Assert.Equal(["orders"], searches));
    }

    /// <summary>See <see cref="TypingPause"/> for the reason.</summary>
    [Fact]
    public void NoField_DelaysItsValue() => Assert.DoesNotContain(
        Directory.EnumerateFiles(Path.Combine(TextTests.Source, "Components"), "*.razor*", SearchOption.AllDirectories),
        path => File.ReadAllText(path).Contains("DebounceInterval", StringComparison.Ordinal));
}
