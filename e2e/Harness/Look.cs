namespace Quorate.EndToEnd.Harness;

/// <summary>How a page is looked at.</summary>
internal sealed record Look(string Name, ColorScheme Scheme, int Width, int Height, string? Language = null)
{
    public static readonly Look Light = new("light", ColorScheme.Light, 1280, 900);
    public static readonly Look Dark = new("dark", ColorScheme.Dark, 1280, 900);
    public static readonly Look Phone = new("phone", ColorScheme.Light, 390, 844);
    public static readonly Look Chinese = new("chinese", ColorScheme.Light, 1280, 900, "zh");

    /// <summary>With <c>UPDATE_IMAGES=true</c>, the screenshots also replace the images in <c>docs/images</c>.</summary>
    public static bool UpdatesImages => Environment.GetEnvironmentVariable("UPDATE_IMAGES") == "true";

    /// <summary>With <c>SCREENSHOTS=true</c>, the tests save screenshots of every look in <c>artifacts/screenshots</c>.</summary>
    public static bool WantsPictures => UpdatesImages || Environment.GetEnvironmentVariable("SCREENSHOTS") == "true";

    /// <summary>Two have every layout that there is; the others are for people, who ask for pictures.</summary>
    public static Look[] All => WantsPictures ? [Light, Dark, Phone, Chinese] : [Phone, Chinese];
}
