using Microsoft.AspNetCore.Http;

namespace Quorate.Dashboard.Components;

/// <summary>The document. Theme, language and time zone come from the request, so that the first paint is right already.</summary>
public partial class App
{
    private const string Content = "_content/Quorate.Dashboard";

    /// <summary><c>dashboard.js</c> and its imports, which the browser would otherwise discover a round trip later.</summary>
    private static readonly string[] FirstModules =
    [
        "charts", "columns", "connection", "dashboard", "downloads", "drafts", "links", "names", "typing", "visibility",
    ];

    private static readonly string[] Modules = [.. FirstModules, "editors", "passkeys"];

    private string _language = Text.English;
    private string? _theme;
    private string? _sidebar;
    private BrowserTraits? _traits;

    [CascadingParameter]
    private HttpContext? Context { get; set; }

    [Inject]
    private AssetVersion Version { get; set; } = default!;

    private ImportMapDefinition Imports => new(
        Modules.Select(PathOf).ToDictionary(path => path, Version.AddressOf), null, null);

    private static string PathOf(string module) => $"./{Content}/{module}.js";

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
