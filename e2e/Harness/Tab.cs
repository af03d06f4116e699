using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Quorate.EndToEnd.Harness;

/// <summary>A browser tab with the console in it. Closing it fails the test when a script threw or the circuit broke.</summary>
internal sealed partial class Tab : IAsyncDisposable
{
    /// <summary>The mark outlasts the focus, which a dialog loses when a clicked button becomes disabled.</summary>
    public const string MarkFocusedDialogs = """
        addEventListener('focusin', event =>
            event.target.closest?.('[data-testid=confirm-dialog]')?.setAttribute('data-was-focused', ''));
        """;

    private readonly IBrowserContext _context;
    private readonly ConcurrentQueue<string> _faults = new();

    public Tab(IBrowserContext context, IPage page)
    {
        _context = context;
        Page = page;
        page.PageError += (_, error) =>
        {
            if (!IsLateReply(error))
            {
                _faults.Enqueue($"{page.Url}: {error}");
            }
        };
    }

    public IPage Page { get; }

    /// <summary>Set where the gateway is killed: its circuits end with it.</summary>
    public bool ExpectsFaults { get; init; }

    public ILocator QuorumSentence => TestId("quorum-sentence");

    /// <summary>The top bar has the state of the quorum as the tooltip of its link.</summary>
    public Task ExpectQuorumAsync(string pattern) =>
        Expect(TestId("open-incidents")).ToHaveAttributeAsync("title", new Regex(pattern));

    public ILocator Dialog => TestId("confirm-dialog");

    /// <summary>Loads a page and waits until its circuit stands and its data is live.</summary>
    public async Task GoAsync(string path)
    {
        await Page.GotoAsync(path);
        await ExpectLiveAsync();
    }

    public async Task ExpectLiveAsync()
    {
        await Expect(TestId("frame")).ToHaveAttributeAsync("data-ready", "true");
        await Expect(TestId("live-indicator")).ToHaveAttributeAsync("data-state", "connected");
    }

    /// <summary>Waits until the prerendered rows have left. They have a header of their own.</summary>
    public Task ExpectLiveRowsAsync() => Expect(Page.Locator(".first-rows")).ToHaveCountAsync(0);

    public ILocator TestId(string id) => Page.GetByTestId(id);

    /// <summary>The row of a table by the key it stands for, or another thing that has one.</summary>
    public ILocator Row(string testId, string key) =>
        Page.Locator($"tr:has(.row[data-testid='{testId}'][data-key='{key}']), [data-testid='{testId}'][data-key='{key}']:not(.row)");

    /// <summary>The rows of a table, whose first cells have the test id.</summary>
    public ILocator Rows(string testId) => Page.Locator($"tr:has(.row[data-testid='{testId}'])");

    /// <summary>Clicks an entry of the sidebar. On a phone, it opens the drawer first.</summary>
    public async Task ChooseInSidebarAsync(string testId)
    {
        if (await TestId("sidebar-open").IsVisibleAsync())
        {
            await TestId("sidebar-open").ClickAsync();
        }

        await TestId(testId).ClickAsync();
    }

    /// <summary>Opens a select field and clicks one of its values.</summary>
    public async Task ChooseAsync(string testId, string value)
    {
        await TestId(testId).ClickAsync();
        await Page.Locator($"[data-testid=select-value][data-key='{value}']").ClickAsync();
        await Expect(Page.Locator(".mud-popover-open [data-testid=select-value]")).ToHaveCountAsync(0);
    }

    public Task ExpectUrlAsync(string part) => Expect(Page).ToHaveURLAsync(new Regex(Regex.Escape(part)));

    public async Task ExpectFitsAsync(string name) =>
        Assert.False(await Page.EvaluateAsync<bool>("document.documentElement.scrollWidth > innerWidth"), $"Wider than its window: {name}");

    /// <summary>Leaves a mark in the page that a reload would wipe out.</summary>
    public Task MarkAsync() => Page.EvaluateAsync("window.notReloaded = true");

    public async Task ExpectNotReloadedAsync() =>
        Assert.True(await Page.EvaluateAsync<bool>("window.notReloaded === true"), "The page was reloaded.");

    /// <summary>A dialog moves the focus after it has opened, which would redirect text that is being entered.</summary>
    public Task ExpectDialogFocusedAsync() => Expect(Dialog.Locator(":focus")).ToHaveCountAsync(1);

    public async Task FillInDialogAsync(string testId, string text)
    {
        await ExpectDialogFocusedAsync();
        await TestId(testId).FillAsync(text);
    }

    /// <summary>Fills in the confirmation dialog and waits until it has closed.</summary>
    /// <param name="type">Null types the name that a destructive dialog shows.</param>
    public async Task ConfirmAsync(string? type = null, string? reason = null)
    {
        if (type is not null)
        {
            await Expect(TestId("confirm-submit")).ToBeDisabledAsync();
            await FillAsync("confirm-input", type);
        }
        else
        {
            await Expect(Dialog).ToBeVisibleAsync();
            foreach (var name in await TestId("confirm-name").AllTextContentsAsync())
            {
                await FillAsync("confirm-input", name);
            }
        }

        if (reason is not null)
        {
            await FillAsync("confirm-reason", reason);
        }

        await TestId("confirm-submit").ClickAsync();
        await Expect(Dialog).ToHaveCountAsync(0);

        // Earlier steps of the test may have made the dialog lose the focus again.
        async Task FillAsync(string testId, string text)
        {
            await Expect(Dialog).ToHaveAttributeAsync("data-was-focused", "");
            await TestId(testId).FillAsync(text);
        }
    }

    /// <summary>Saves a screenshot if <see cref="Look.WantsPictures"/>. No test compares screenshots.</summary>
    public Task ShootAsync(string name, bool fullPage = false) => Look.WantsPictures
        ? Page.ScreenshotAsync(new() { Path = Path.Combine(Paths.Screenshots, $"{name}.png"), Animations = ScreenshotAnimations.Disabled, FullPage = fullPage })
        : Task.CompletedTask;

    /// <summary>Saves a picture of the manual, as <see cref="Look.UpdatesImages"/> describes.</summary>
    /// <param name="part">The part of the page to show; null for the whole window.</param>
    public async Task KeepAsync(string name, ILocator? part = null)
    {
        if (!Look.WantsPictures)
        {
            return;
        }

        // An equivalent command contains the path of the test's data directory.
        await Page.EvaluateAsync("document.querySelectorAll('details.same').forEach(details => details.open = false)");
        var path = Path.Combine(Paths.Screenshots, $"readme-{name}.png");
        var shot = part?.ScreenshotAsync(new() { Path = path, Animations = ScreenshotAnimations.Disabled });
        await (shot ?? ShootAsync($"readme-{name}"));
        if (Look.UpdatesImages)
        {
            File.Copy(path, Path.Combine(Paths.Repository, "docs", "images", $"{name}.png"), overwrite: true);
        }
    }

    /// <summary>Runs an action while the page can open no new connection, so that it cannot reconnect before the action ends.</summary>
    public async Task WhileOfflineAsync(Func<Task> action)
    {
        await _context.SetOfflineAsync(true);
        await action();
        await _context.SetOfflineAsync(false);
    }

    /// <summary>Seconds in a duration as the console writes them, such as <c>1 m 12 s</c>.</summary>
    public static async Task<int> SecondsAsync(ILocator duration)
    {
        var parts = DurationPart().Matches(await duration.InnerTextAsync());
        return parts.Sum(part => int.Parse(part.Groups[1].Value) * (part.Groups[2].Value == "m" ? 60 : 1));
    }

    public async ValueTask DisposeAsync()
    {
        var broken = !Page.IsClosed && await Page.Locator("#blazor-error-ui").IsVisibleAsync();
        var faults = _faults.ToArray();
        await EndCircuitAsync();
        await _context.DisposeAsync();
        if (!ExpectsFaults)
        {
            Assert.True(faults.Length == 0, string.Join('\n', faults));
            Assert.False(broken, "The page shows that its circuit broke.");
        }
    }

    /// <summary>
    /// A revocation, a sign-out or a cut network closes the connection while Blazor still answers a call of the
    /// gateway. Blazor does not handle the failed send. The same error from a script of the console is a fault.
    /// </summary>
    private static bool IsLateReply(string error)
    {
        var lines = error.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return error.Contains("Cannot send data if the connection is not in the 'Connected' State")
            && lines.Skip(1).All(frame => frame.Contains("/_framework/blazor.web.js"));
    }

    /// <summary>A page that is closed without being left keeps its circuit on the gateway for 3 minutes, where it follows every live topic.</summary>
    private async Task EndCircuitAsync()
    {
        try
        {
            await Page.GotoAsync("about:blank");
        }
        catch (PlaywrightException)
        {
            // The page is closed or is reloading, which also ends its circuit.
        }
    }

    [GeneratedRegex(@"(\d+)\s*([ms])")]
    private static partial Regex DurationPart();
}
