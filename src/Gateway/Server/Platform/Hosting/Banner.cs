using System.Reflection;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>What the process says when it is up: what runs where, and which link to open.</summary>
internal static class Banner
{
    /// <summary>Empty in a log, where Ctrl+C stops only the program that shows it.</summary>
    public static string StopHint => Console.IsOutputRedirected ? "" : "Press Ctrl+C to stop; the data is kept.";

    public static string Text(RegionSet regions, IEnumerable<string> urls, IConfiguration configuration, ISignInLinks? links, ConsortiumView? consortium = null)
    {
        var isAllInOne = regions.First.Options.IsAllInOne;
        var version = typeof(Banner).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0];
        var url = Reachable(urls.FirstOrDefault() ?? "");
        var data = GatewayConfiguration.DataDirectory(configuration);

        return $"""

            Quorate {version}{(isAllInOne ? ", all in one" : "")}{(GatewaySettings.DemoEnabled.Read(configuration) ? ", with the demo workload" : "")}
            {string.Join(Environment.NewLine, consortium is null ? regions.Served.Select(region => Nodes(region, regions.Options)) : Members(consortium))}
              data     {(isAllInOne || consortium is not null ? data : regions.First.Options.Log?.ToString() ?? "on the nodes")}
              API      {Api(url, configuration)}    (reference at {url}/swagger)
              console  {ConsoleAddress(url, configuration, links, isTerminal: !Console.IsOutputRedirected)}
            {StopHint}

            """;
    }

    /// <summary>The console's address, and how to sign in. A link is a credential, so by default no log gets one.</summary>
    /// <param name="links">Null without authentication.</param>
    public static string ConsoleAddress(string url, IConfiguration configuration, ISignInLinks? links, bool isTerminal)
    {
        if (links is null)
        {
            return url;
        }

        if (GatewaySettings.SignInLink.Find(configuration) ?? isTerminal)
        {
            return $"{url}{links.MakeLink()}    (single-use sign-in link, valid for 10 minutes)";
        }

        var file = Path.Combine(GatewayConfiguration.DataDirectory(configuration), "admin-token");
        return $"{url}    (sign in with the token in {file})";
    }

    /// <summary>A command if it works where the banner is read. Otherwise only the address.</summary>
    public static string Api(string url, IConfiguration configuration)
    {
        // The reader of a server's log has neither its token file nor its CA certificate.
        var address = url + Routes.Cluster;
        if (Listeners.ServeOthers(configuration) || !url.StartsWith("http://", StringComparison.Ordinal))
        {
            return address;
        }

        // In Windows PowerShell, curl is another command. cmd.exe does not remove single quotes.
        var curl = OperatingSystem.IsWindows() ? "curl.exe" : "curl";
        if (!GatewayConfiguration.AsksWhoItIs(configuration))
        {
            return $"{curl} {address}";
        }

        var file = Path.Combine(GatewayConfiguration.DataDirectory(configuration), "curlrc");
        var quoted = OperatingSystem.IsWindows() ? $"\"{file}\"" : $"'{file.Replace("'", @"'\''")}'";
        return $"{curl} -K {quoted} {address}";
    }

    private static IEnumerable<string> Members(ConsortiumView view) =>
    [
        $"  members  {string.Join("  ", view.Members.Select(member => $"{member.Name} ({member.Organization})"))}",
        $"  acts as  {view.Member ?? $"no member yet; a motion must admit the key {view.Key}"}",
        $"  peer     {string.Join("  ", view.Addresses)}",
    ];

    private static string Nodes(Region region, RegionsOptions options)
    {
        var nodes = region.Embedded is { } embedded
            ? embedded.Nodes.Select(node => $"{node.Id} {node.Address}")
            : region.Options.Members.Select(member => $"{member.Key} {member.Value}").DefaultIfEmpty("none");
        return $"  {(options.AreOff ? "nodes" : region.Id),-8} {string.Join("  ", nodes)}";
    }

    // An address to listen on is not always one to open.
    private static string Reachable(string url) => url.TrimEnd('/')
        .Replace("//[::]", "//localhost", StringComparison.Ordinal)
        .Replace("//0.0.0.0", "//localhost", StringComparison.Ordinal)
        .Replace("//+", "//localhost", StringComparison.Ordinal)
        .Replace("//*", "//localhost", StringComparison.Ordinal);
}
