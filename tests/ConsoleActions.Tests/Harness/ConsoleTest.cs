using System.Text.Json;
using AngleSharp.Dom;
using Bunit;
using Quorate.Dashboard.Resources;

namespace Quorate.ConsoleActions.Tests.Harness;

/// <summary>
/// What a user does and sees. Elements are named by their test ids, and every step waits for its element. A <c>key</c>
/// selects among equal elements: it is the <c>data-key</c> of the element, of an ancestor, or of its table row.
/// </summary>
[Trait("Category", "Slow")]
public abstract class ConsoleTest(TestGateway gateway) : IAsyncLifetime
{
    private ConsoleTab? _tab;

    protected TestGateway Gateway => gateway;

    /// <summary>The administrator's client, to prepare a test and to check the gateway's state.</summary>
    protected QuorateClient Api { get; } = gateway.Connect();

    /// <summary>A name that no other test uses.</summary>
    protected string Name { get; } = $"t{Guid.NewGuid():N}"[..12];

    private ConsoleTab Tab => _tab ?? throw new InvalidOperationException("Open a page first.");

    public virtual Task InitializeAsync() => Task.CompletedTask;

    public virtual Task DisposeAsync() => CloseAsync();

    protected static JsonElement Json(string text) => JsonElement.Parse(text);

    protected static async Task AssertGoneAsync(Task read) =>
        Assert.Equal(404, (await Assert.ThrowsAsync<QuorateException>(() => read)).Problem.Status);

    /// <summary>Opens a new tab in place of the current one.</summary>
    /// <param name="token">Null for the administrator's.</param>
    protected async Task OpenAsync(string address, string? token = null)
    {
        await CloseAsync();
        _tab = new ConsoleTab(gateway.Server, token ?? gateway.Server.Token, address);
        Tab.Until("for the frame", () => Tab.HasMarkup("data-ready=\"true\""));
    }

    /// <summary>Creates an account, and returns a token of it.</summary>
    protected async Task<string> CreateAccountAsync(string name, params string[] roles)
    {
        await Api.PutAccountAsync(name, roles);
        return (await Api.IssueTokenAsync(name)).Token;
    }

    protected void Click(string id, string? key = null) => Use(id, key, Activate);

    protected void Type(string id, string text) => Use(id, null, input => input.Input(text));

    protected void Check(string id, string? key = null) => Use(id, key, box => box.Change(true));

    protected void Choose(string id, string value)
    {
        Use(id, null, field => field.MouseDown());
        Click("select-value", value);
    }

    /// <summary>Chooses a file in the open dialog.</summary>
    protected void Upload(string name, string content)
    {
        See("confirm-dialog");
        Tab.Upload(name, content);
    }

    /// <summary>Opens a dialog, types into its fields, and confirms it.</summary>
    protected void Act(string button, params (string Id, string Text)[] fields) => ActOn(null, button, fields);

    /// <inheritdoc cref="Act"/>
    protected void ActOn(string? key, string button, params (string Id, string Text)[] fields)
    {
        Click(button, key);
        Confirm(fields);
    }

    /// <summary>Completes the open dialog, submits it, and waits until it has closed.</summary>
    protected void Confirm(params (string Id, string Text)[] fields)
    {
        Submit(fields);
        Tab.Until("for the dialog to close", () =>
        {
            var error = All("confirm-error").FirstOrDefault();
            Assert.True(error is null, error?.TextContent);
            return !Has("confirm-dialog");
        });
    }

    /// <summary>Fills in what the open dialog requires, and waits until it could be confirmed.</summary>
    protected void SeeReady() => Tab.Until("for the dialog to be ready", () =>
    {
        CompleteRequired();
        return All("confirm-submit").Any(button => !button.HasAttribute("disabled"));
    });

    /// <summary>Completes the open dialog with the fields and with what it requires, and submits it.</summary>
    protected void Submit(params (string Id, string Text)[] fields)
    {
        foreach (var (id, text) in fields)
        {
            Type(id, text);
        }

        Tab.Until("for the dialog to be ready", TrySubmit);
    }

    /// <summary>Clicks the action of a notification.</summary>
    protected void ClickNotice(string label) => Tab.Until($"for the notice '{label}'", () =>
    {
        var button = Tab.Query(".mud-snackbar button").FirstOrDefault(each => Shows(each, label));
        button?.Click();
        return button is not null;
    });

    /// <summary>Waits for an element that contains a text, and returns its whole text.</summary>
    protected string See(string id, string text = "", string? key = null)
    {
        string? seen = null;
        Tab.Until($"for {id} {key} with '{text}'", () =>
        {
            seen = All(id, key).FirstOrDefault(element => Shows(element, text))?.TextContent;
            return seen is not null;
        });
        return seen ?? "";
    }

    /// <summary>Waits for an element whose whole text is the given one, as for a number.</summary>
    protected void SeeExactly(string id, string text) =>
        Tab.Until($"for {id} to be '{text}'", () => All(id).Any(element => element.TextContent.Trim() == text));

    /// <summary>Waits for a table row that has a cell with exactly this text.</summary>
    protected void SeeCell(string id, string key, string text) => Tab.Until(
        $"for a cell '{text}' in {id} {key}",
        () => All(id, key)
            .Any(row => row.Closest("tr")?.Children.Any(cell => cell.TextContent.Trim() == text) == true));

    protected void SeeRow(string id, string key) => See(id, key: key);

    /// <summary>Waits until a table has exactly these rows, in any order, and each has an element that matches its selector.</summary>
    protected void SeeOnlyRows(string id, Func<List<(string Key, string Selector)>> expected) =>
        Tab.Until($"for {id} to be {string.Join(", ", expected())}", () =>
        {
            var rows = expected();
            return All(id).Count() == rows.Count && rows.CountBy(row => row).All(same =>
                All(id, same.Key.Key).Count(element => element.Closest("tr")?.QuerySelector(same.Key.Selector) is not null) >= same.Value);
        });

    protected void SeeEnabled(string id) => Use(id, null, _ => { });

    protected void SeeDisabled(string id) =>
        Tab.Until($"for {id} to be disabled", () => All(id).Any(element => element.HasAttribute("disabled")));

    /// <summary>Submits the open dialog, unless it has already noticed that its object has changed.</summary>
    protected void SubmitUnlessChanged() => Tab.Until(
        "for the dialog to be ready or to report a change",
        () => TrySubmit() || Has("confirm-changed") || Has("confirm-gone"));

    protected void SeeNo(string id, string? key = null) =>
        Tab.Until($"for {id} {key} to go", () => !All(id, key).Any());

    /// <summary>Waits for the notification with the result of an action.</summary>
    protected void SeeResult(string text) => See("confirm-result", text);

    /// <summary>Waits for a text anywhere on the page.</summary>
    protected void SeeText(string text) =>
        Tab.Until($"for '{text}'", () => Tab.Query("main, .mud-snackbar").Any(part => Shows(part, text)));

    protected void SeeAddress(string end) =>
        Tab.Until($"for the address {end}", () => Tab.Navigation.Uri.EndsWith(end, StringComparison.Ordinal));

    /// <summary>A table's test id marks only the first cell, but the user reads the whole row.</summary>
    private static bool Shows(IElement element, string text)
    {
        var whole = element.ClassList.Contains("row") ? element.Closest("tr") : null;
        var shown = (whole ?? element).TextContent.Replace(Format.Space, ' ');
        return shown.Contains(text, StringComparison.OrdinalIgnoreCase);
    }

    private static void Complete(IElement? input, string text)
    {
        if (input is not null && input.GetAttribute("value") != text)
        {
            input.Input(text);
        }
    }

    private static bool HasKey(IElement element, string key)
    {
        var selector = $"[data-key='{key}']";
        return element.Closest(selector) is not null || element.Closest("tr")?.QuerySelector(selector) is not null;
    }

    private bool TrySubmit()
    {
        CompleteRequired();
        return TryUse("confirm-submit", null, Activate);
    }

    private void CompleteRequired()
    {
        var reason = All("confirm-reason").FirstOrDefault(each => each.HasAttribute("aria-required"));
        Complete(reason, "a test");
        Complete(All("confirm-input").FirstOrDefault(), All("confirm-name").FirstOrDefault()?.TextContent ?? "");
    }

    private bool Has(string id) => Tab.HasMarkup($"data-testid=\"{id}\"");

    private IEnumerable<IElement> All(string id, string? key = null)
    {
        if (!Has(id))
        {
            return [];
        }

        return Tab.Query($"[data-testid='{id}']").Where(element => key is null || HasKey(element, key));
    }

    /// <summary>Does what a browser does for a click, of which bunit only runs the handler.</summary>
    private void Activate(IElement element)
    {
        if (element.GetAttribute("href") is { } address)
        {
            Tab.Navigation.NavigateTo(address);
        }
        else if (element.GetAttribute("type") == "submit")
        {
            element.Closest("form")?.Submit();
        }
        else
        {
            element.Click();
        }
    }

    private void Use(string id, string? key, Action<IElement> use) =>
        Tab.Until($"for {id} {key} to be enabled", () => TryUse(id, key, use));

    private bool TryUse(string id, string? key, Action<IElement> use)
    {
        var element = All(id, key).FirstOrDefault(each => !each.HasAttribute("disabled"));
        if (element is not null)
        {
            use(element);
        }

        return element is not null;
    }

    private async Task CloseAsync()
    {
        if (_tab is not null)
        {
            await _tab.DisposeAsync();
            _tab = null;
        }
    }
}
