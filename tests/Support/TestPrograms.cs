namespace Quorate.Testing;

/// <summary>The programs that tests start as processes.</summary>
internal static class TestPrograms
{
    /// <summary>The output of <c>dotnet publish</c>, which <c>test.sh</c> provides. It is precompiled, so it starts sooner.</summary>
    public static string? Published =>
        Environment.GetEnvironmentVariable("QUORATE_TEST_PROGRAMS") is { Length: > 0 } folder ? folder : null;

    public static string Gateway => Find("Quorate.Gateway.dll");

    public static string Node => Find("quorate-node.dll");

    public static string Cli => Find("cli/quorate.dll");

    /// <summary>The command that starts an assembly. In the release check, the published node is the native file.</summary>
    public static string[] CommandOf(string assembly)
    {
        if (Published is not null && assembly == Node)
        {
            return [Path.Combine(Published, "quorate-node")];
        }

        return ["dotnet", assembly];
    }

    /// <summary>Without a published program, tests run the copy beside their own assembly.</summary>
    private static string Find(string path) =>
        Published is null ? Path.Combine(AppContext.BaseDirectory, Path.GetFileName(path)) : Path.Combine(Published, path);
}
