namespace Quorate.EndToEnd.Harness;

/// <summary>Finds content that a user cannot read in full.</summary>
internal static class Clipping
{
    /// <summary>
    /// Code, graphs and tab bars may scroll. A value may end in an ellipsis, because its row opens it. A heading may not.
    /// A bar of a timeline omits a label that does not fit.
    /// </summary>
    private const string Find = """
        () => {
          const mayScroll = 'pre, pre *, code, textarea, input, svg *, .tabs, [role=tablist], .code-view *, '
            + '.scroll:not(:has(table)), .term';
          const isShown = element => element.clientWidth > 1
            && element.checkVisibility({ visibilityProperty: true, opacityProperty: true });
          const cuts = element => element.scrollWidth > element.clientWidth + 1
            && getComputedStyle(element).overflowX !== 'visible';
          const isShortened = element => getComputedStyle(element).textOverflow === 'ellipsis'
            && !element.closest('th, h1, button, label, .button');
          const describe = element => `${element.tagName} .${element.className}: ${element.innerText.slice(0, 80)}`;
          const clipped = [...document.querySelectorAll('body *')]
            .filter(element => cuts(element) && isShown(element) && element.innerText?.trim())
            .filter(element => !element.matches(mayScroll) && !isShortened(element))
            .map(describe);
          return document.documentElement.scrollWidth > innerWidth ? ['Wider than its window', ...clipped] : clipped;
        }
        """;

    private const string TwoFrames = "() => new Promise(end => requestAnimationFrame(() => requestAnimationFrame(end)))";

    /// <summary>A table folds its columns in the frame after they have changed, so a finding must persist.</summary>
    public static async Task<string[]> FindAsync(Tab tab)
    {
        await tab.Page.EvaluateAsync(TwoFrames);
        var first = await tab.Page.EvaluateAsync<string[]>(Find);
        if (first.Length == 0)
        {
            return first;
        }

        await tab.Page.EvaluateAsync(TwoFrames);
        return await tab.Page.EvaluateAsync<string[]>(Find);
    }
}
