using Microsoft.AspNetCore.Http;

namespace Quorate.Dashboard.Hosting;

/// <summary>What an operator chose, kept in cookies that <c>dashboard.js</c> writes.</summary>
internal static class Preferences
{
    public const string ThemeCookie = "quorate-theme";
    public const string SidebarCookie = "quorate-sidebar";
    public const string LanguageCookie = "quorate-language";
    public const string TimeZoneCookie = "quorate-time-zone";
    public const string LayoutCookie = "quorate-layout";

    /// <summary>The chosen theme; null follows the operating system.</summary>
    public static string? Theme(HttpRequest request) =>
        request.Cookies[ThemeCookie] is "light" or "dark" ? request.Cookies[ThemeCookie] : null;

    /// <summary>The chosen language, or the first one of Accept-Language that the console speaks.</summary>
    public static string Language(HttpRequest request)
    {
        if (request.Cookies[LanguageCookie] is Text.English or Text.Chinese)
        {
            return request.Cookies[LanguageCookie]!;
        }

        var spoken = request.GetTypedHeaders().AcceptLanguage
            .OrderByDescending(language => language.Quality ?? 1)
            .Select(language => language.Value.Value?.Split('-')[0].ToLowerInvariant())
            .FirstOrDefault(language => language is Text.English or Text.Chinese);
        return spoken ?? Text.English;
    }

    /// <summary>A browser's first request has no cookies, so its width is guessed from the kind of device.</summary>
    public static BrowserTraits Traits(HttpRequest request)
    {
        var layout = request.Cookies[LayoutCookie]?.Split(' ');
        var isPhone = request.Headers.UserAgent.ToString().Contains("Mobi", StringComparison.Ordinal);
        return new(
            request.Cookies[TimeZoneCookie],
            IsNarrow: layout?.Contains("narrow") ?? isPhone,
            HidesFirstSteps: layout?.Contains("first-steps-hidden") == true);
    }
}

/// <summary>The properties of a browser that change the first render.</summary>
/// <param name="TimeZone">An IANA name, such as <c>Europe/Zurich</c>.</param>
public sealed record BrowserTraits(string? TimeZone, bool IsNarrow, bool HidesFirstSteps);
