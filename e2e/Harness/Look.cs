namespace Quorate.EndToEnd.Harness;

/// <summary>How a page is looked at.</summary>
internal sealed record Look(string Name, ColorScheme Scheme, int Width, int Height, string? Language = null)
{
    public static readonly Look Light = new("light", ColorScheme.Light, 1440, 900);
    public static readonly Look Dark = new("dark", ColorScheme.Dark, 1440, 900);
    public static readonly Look Phone = new("phone", ColorScheme.Light, 390, 844);
    public static readonly Look Chinese = new("chinese", ColorScheme.Light, 1440, 900, "zh");

    /// <summary>With <c>UPDATE_IMAGES=true</c>: the pictures in README.md are taken anew, and all others in every look.</summary>
    public static bool WantsPictures => Environment.GetEnvironmentVariable("UPDATE_IMAGES") == "true";

    /// <summary>Two have every layout that there is; the others are for people, who ask for pictures.</summary>
    public static Look[] All => WantsPictures ? [Light, Dark, Phone, Chinese] : [Phone, Chinese];
}
