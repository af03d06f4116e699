using Deque.AxeCore.Commons;

namespace Quorate.EndToEnd.Harness;

/// <summary>
/// Runs axe-core in a page. The script is loaded once per document: the Playwright integration of axe loads it twice and opens
/// a second page for every run, to support frames, which the console does not have.
/// </summary>
internal static class Axe
{
    private const string Run = """
        async ([rules, impacts]) => (await axe.run({ resultTypes: ['violations'], ...(rules && { runOnly: rules }) })).violations
          .filter(violation => impacts?.includes(violation.impact) ?? true)
          .flatMap(violation => violation.nodes.map(node => `${violation.id}: ${violation.help}: ${node.html}`))
        """;

    /// <summary>Text that is fading in or changing its colour has too little contrast.</summary>
    private const string IsStill = "!document.getAnimations().some(each => each.playState === 'running' && each.effect.getComputedTiming().endTime < Infinity)";

    /// <summary>A live page can change during a run. A finding counts if it persists for this many runs.</summary>
    private const int Runs = 3;

    private static readonly string[] ColourRules = ["color-contrast", "link-in-text-block"];

    private static readonly string Load = $"() => {{ {new BundledAxeScriptProvider().GetScript()}\n}}";

    /// <summary>Checks that the page has no finding of any impact in light and dark, and that it fits a phone. Ends in the light look.</summary>
    public static async Task InspectAsync(Tab tab, string name)
    {
        foreach (var look in (Look[])[Look.Phone, Look.Dark, Look.Light])
        {
            await tab.Page.SetViewportSizeAsync(look.Width, look.Height);
            await tab.Page.EmulateMediaAsync(new() { ColorScheme = look.Scheme });
            await Deadlines.EventuallyAsync(
                () => tab.Page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), $"{name} fits its window, {look.Name}");
            await tab.ShootAsync($"{name}-{look.Name}", fullPage: true);
            for (var run = 1; look != Look.Phone && await ViolationsAsync(tab, look == Look.Dark ? ColourRules : null) is [_, ..] findings; run++)
            {
                Assert.True(run < Runs, $"{name}, {look.Name}:\n{string.Join('\n', findings)}");
            }
        }
    }

    /// <param name="rules">Null runs the default rules.</param>
    /// <param name="impacts">Null reports violations of every impact.</param>
    /// <returns>One line for each element and rule that it violates.</returns>
    public static async Task<string[]> ViolationsAsync(Tab tab, string[]? rules = null, string[]? impacts = null)
    {
        if (!await tab.Page.EvaluateAsync<bool>("'axe' in window"))
        {
            await tab.Page.EvaluateAsync(Load);
        }

        await Deadlines.EventuallyAsync(() => tab.Page.EvaluateAsync<bool>(IsStill), "the animations have ended");
        return await tab.Page.EvaluateAsync<string[]>(Run, new[] { rules, impacts });
    }
}
