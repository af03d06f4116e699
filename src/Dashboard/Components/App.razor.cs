using Microsoft.AspNetCore.Http;

namespace Quorate.Dashboard.Components;

/// <summary>The document. Theme, language and time zone come from the request, so that the first paint is right already.</summary>
public partial class App
{
    /// <summary>The imports of <c>dashboard.js</c>, which the browser would otherwise discover a round trip later.</summary>
    private static readonly string[] Modules =
        ["charts", "connection", "drafts", "editors", "links", "passkeys", "typing", "visibility"];

    private string _language = Text.English;
    private string? _theme;
    private string? _sidebar;
    private BrowserTraits? _traits;

    [CascadingParameter]
    private HttpContext? Context { get; set; }

    protected override void OnInitialized()
    {
        if (Context?.Request is { } request)
        {
            _language = Preferences.Language(request);
            _theme = Preferences.Theme(request);
            _sidebar = request.Cookies[Preferences.SidebarCookie];
            _traits = Preferences.Traits(request);
        }

        Text.Language = _language;
    }
}
