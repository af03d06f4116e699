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

    private static readonly string Load = $"() => {{ {new BundledAxeScriptProvider().GetScript()}\n}}";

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
