using System.Collections.Concurrent;
using System.Text.Json;

namespace Quorate.EndToEnd.ClickThrough;

/// <summary>
/// Clicks each control that <c>screen.js</c> finds, depth first, and inspects the page after each click. It cancels
/// every dialog. It uses an address only to return to a page that a click has reached.
/// </summary>
internal sealed class ConsoleWalk(Tab tab, Gateway gateway, Action<string> log)
{
    private const string Entry = "entry ";

    /// <summary>Each round waits for the circuit, so a slow machine needs no more of them.</summary>
    private const int MaxRounds = 20;

    /// <summary>A live page can remove or disable a control just before its click, so a click is tried again.</summary>
    private static readonly TimeSpan ClickLimit = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _used = [];
    private readonly ConcurrentQueue<string> _findings = [];
    private int _logLength;
    private volatile string _step = "start";
    private Screen _screen = null!;

    public IReadOnlyCollection<string> Findings => _findings;

    /// <summary>The paths of the pages and the test ids of the panels that were shown.</summary>
    public HashSet<string> Reached { get; } = [];

    public int Dialogs { get; private set; }

    public int Menus { get; private set; }

    private IPage Page => tab.Page;

    public async Task RunAsync()
    {
        Page.PageError += (_, error) => Report($"A script threw {error}");
        Page.Console += (_, message) =>
        {
            if (message.Type == "error")
            {
                Report($"The browser logged {message.Text} {message.Location}");
            }
        };
        await Page.AddInitScriptAsync(scriptPath: Path.Combine(Paths.Repository, "e2e", "ClickThrough", "screen.js"));
        await tab.GoAsync("/");
        await SettleAsync();
        while (NextEntry() is { } entry)
        {
            await UseAsync(entry);
            var home = _screen.Address;
            await ExploreAsync();

            // Links keep the filters and the point in time of the page that the walk has ended on.
            await ReturnToAsync(home);
        }
    }

    private string? NextEntry() => _screen.Controls.FirstOrDefault(id => id.StartsWith(Entry) && !_used.Contains(id));

    private string? NextControl(Screen screen) =>
        screen.Controls.FirstOrDefault(id => !id.StartsWith(Entry) && !_used.Contains(id));

    private async Task ExploreAsync()
    {
        var here = _screen;
        while (NextControl(here) is not null)
        {
            await ReturnToAsync(here.Address);
            here = _screen;
            if (NextControl(here) is not { } control)
            {
                break;
            }

            await UseAsync(control);
            if (_screen.Address == here.Address)
            {
                here = _screen;
            }
            else
            {
                await ExploreAsync();
            }
        }

        if (_screen.Panel is { } panel && _screen.Faults.Length == 0)
        {
            _step = $"closing {panel} on {_screen.Address}";
            await ClickAsync("close");
            await SettleAsync();
        }
    }

    private async Task UseAsync(string control)
    {
        var origin = _screen.Address;
        _used.Add(control);
        _step = $"{control} on {origin}";
        log(_step);
        await ClickAsync(control);
        await SettleAsync();
        if (_screen.HasFailed)
        {
            Report("The circuit has ended");
            await ReloadAsync(origin);
            return;
        }

        await InspectAsync();
        await DismissAsync();
        if (_screen.Faults.Length > 0 && _screen.Address != origin)
        {
            // The controls of a broken page would only repeat the finding.
            await ReturnToAsync(origin);
        }
    }

    private async Task ClickAsync(string control)
    {
        var end = DateTime.UtcNow + Deadlines.Condition;
        while (await TryClickAsync(control) is { } obstacle)
        {
            if (DateTime.UtcNow > end)
            {
                Report($"The control cannot be clicked: {obstacle}");
                return;
            }
        }
    }

    /// <returns>Null if the control was clicked, or has left the page.</returns>
    private async Task<string?> TryClickAsync(string control)
    {
        try
        {
            foreach (var finder in (string[])["id => walk.findOpener(id)", "id => walk.find(id)"])
            {
                await using var found = await Page.EvaluateHandleAsync(finder, control);
                if (found is IElementHandle element)
                {
                    await element.ClickAsync(new() { Timeout = (float)ClickLimit.TotalMilliseconds });
                }
            }

            return null;
        }
        catch (Exception error) when (error is PlaywrightException or TimeoutException)
        {
            // The click may have arrived although its time was up. What it has opened covers the control.
            await SettleAsync();
            if (_screen.IsCovered && !control.StartsWith(Entry))
            {
                return null;
            }

            // The page before an entry of the sidebar can open a dialog late, if its address asks for one.
            await DismissAsync();
            return error.Message;
        }
    }

    /// <summary>The library positions a menu in later frames, so a fault must persist.</summary>
    private async Task InspectAsync()
    {
        for (var round = 0; round < MaxRounds && _screen.Faults.Length > 0; round++)
        {
            await SettleAsync();
        }

        Array.ForEach(_screen.Faults, Report);
        Reached.Add(new Uri(_screen.Address).AbsolutePath);
        if (_screen.Panel is { } panel)
        {
            Reached.Add(panel);
        }

        Dialogs += _screen.Dialogs;
        Menus += _screen.Menus;
    }

    /// <summary>The library's calendar ignores Escape, and closes on a click beside it.</summary>
    private async Task DismissAsync()
    {
        for (var attempt = 0; attempt < MaxRounds && _screen.IsCovered; attempt++)
        {
            if (attempt > 0 && _screen.Menus > 0)
            {
                await Page.Mouse.ClickAsync(1, 1);
            }
            else
            {
                await Page.Keyboard.PressAsync("Escape");
            }

            await SettleAsync();
        }

        if (_screen.IsCovered)
        {
            Report("A dialog or menu does not close");
            await ReloadAsync(_screen.Address);
        }
    }

    private async Task ReturnToAsync(string address)
    {
        if (_screen.Address == address)
        {
            return;
        }

        _step = $"returning from {_screen.Address} to {address}";
        await Page.EvaluateAsync("address => Blazor.navigateTo(address)", address);
        await SettleAsync();
        if (_screen.HasFailed)
        {
            Report("The circuit has ended");
            await ReloadAsync(address);
        }

        await DismissAsync();
    }

    private async Task ReloadAsync(string address)
    {
        // A failed page would reload itself in the middle of the next step.
        await Page.GotoAsync("about:blank");
        await tab.GoAsync(address);
        await SettleAsync();
    }

    private async Task SettleAsync()
    {
        var settled = Page.EvaluateAsync<string>("walk.settle()");
        var first = await Task.WhenAny(settled, Task.Delay(Deadlines.Condition));
        Assert.True(first == settled, $"The page keeps loading after {_step}\n{string.Join('\n', _findings)}");
        _screen = JsonSerializer.Deserialize<Screen>(await settled, JsonSerializerOptions.Web)!;
        ReadGatewayLog();
    }

    private void ReadGatewayLog()
    {
        var written = gateway.Log;
        var errors = written[_logLength..].Split('\n')
            .Where(line => line.Contains(" fail: ") || line.Contains(" crit: "));
        _logLength = written.Length;
        foreach (var error in errors)
        {
            Report($"The gateway logged {error}");
        }
    }

    private void Report(string finding)
    {
        log($"  {finding}");
        _findings.Enqueue($"After {_step}: {finding}");
    }

    /// <param name="Controls">Ids that are equal for controls that do the same.</param>
    /// <param name="Panel">The test id of the open panel.</param>
    private sealed record Screen(
        string Address, bool HasFailed, string[] Controls, string? Panel, int Dialogs, int Menus, string[] Faults)
    {
        public bool IsCovered => Dialogs + Menus > 0;
    }
}
