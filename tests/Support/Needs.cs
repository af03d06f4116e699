namespace Quorate.Testing;

/// <summary>The usual reasons for a <see cref="LinuxFactAttribute"/>.</summary>
internal static class Needs
{
    public const string Shell = "a POSIX shell with GNU tools";
    public const string Signals = "POSIX signals";
    public const string SpecialFiles = "/proc or /dev";
    public const string UnixFiles = "Unix paths, file modes or sharing rules";

    /// <summary>For Byzantine mode. .NET has no TLS 1.3 server on macOS or Windows 10.</summary>
    public const string Tls13 = "a TLS 1.3 server";

    public static bool IsLinux => OperatingSystem.IsLinux();

    /// <summary>Why a test with this need is skipped; null when it runs.</summary>
    public static string? WhyUnmet(string need)
    {
        if (!IsLinux)
        {
            return $"needs Linux, for {need}";
        }

        return need switch
        {
            Shell => LocalServer.WhyMissing("sh", "cat", "grep", "sed"),
            Signals => LocalServer.WhyMissing("kill"),
            _ => null,
        };
    }
}
