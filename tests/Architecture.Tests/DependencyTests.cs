using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Quorate.Architecture.Tests;

/// <summary>Who may know whom. Arrows point one way: Core and Contracts know nobody, the gateway puts everything together.</summary>
public sealed class DependencyTests
{
    private const string Core = "Quorate.Core";
    private const string Contracts = "Quorate.Contracts";
    private const string Common = "Quorate.Common";
    private const string Client = "Quorate.Client";
    private const string ClientPostgreSql = "Quorate.Client.PostgreSql";
    private const string ClientRedis = "Quorate.Client.Redis";
    private const string ClientKafka = "Quorate.Client.Kafka";
    private const string Extensions = "Quorate.Extensions";
    private const string AspireHosting = "Quorate.Aspire.Hosting";
    private const string Engines = "Quorate.Engines";
    private const string Tendermint = "Quorate.Tendermint";
    private const string Peers = "Quorate.Peers";
    private const string Byzantine = "Quorate.Byzantine";
    private const string Node = "Quorate.Node";
    private const string Gateway = "Quorate.Gateway";
    private const string Logs = "Quorate.Logs";
    private const string Server = "Quorate.Server";
    private const string Backends = "Quorate.Gateway.Backends";
    private const string Consortium = "Quorate.Gateway.Consortium";
    private const string Operations = "Quorate.Gateway.Operations";
    private const string Dashboard = "Quorate.Dashboard";

    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Quorate.Cli"] =
            [Core, Contracts, Common, Client, Node, Gateway, Server, Backends, Consortium, Tendermint, Peers, Byzantine],
        [Core] = [],
        [Contracts] = [],
        [Common] = [Contracts],
        [Client] = [Contracts],
        [ClientPostgreSql] = [Client, Contracts],
        [ClientRedis] = [Client, Contracts],
        [Extensions] = [Client, Contracts],
        [AspireHosting] = [],
        [Tendermint] = [Core],
        [Peers] = [],
        [Node] = [Core, Contracts, Common],
        [Logs] = [Core, Contracts, Common, Node],
        [Engines] = [Core, Contracts, Common, Node, Logs],
        [Byzantine] = [Core, Contracts, Common, Node, Logs, Tendermint, Peers],
        [ClientKafka] = [Client, Contracts, Core, Node, Logs, Engines],
        [Server] = [Core, Contracts, Common, Client, Node, Logs],
        [Backends] = [Core, Contracts, Common, Client, Node, Logs, Server, Engines],
        [Consortium] = [Core, Contracts, Common, Client, Node, Logs, Server, Tendermint, Byzantine],
        [Operations] = [Core, Contracts, Common, Client, Node, Logs, Server, Backends],
        [Gateway] = [Core, Contracts, Common, Node, Logs, Server, Backends, Consortium, Operations, Dashboard],
        [Dashboard] = [Client, Contracts, Common],
    };

    private static readonly string[] WithoutPackages = [Core, Contracts, Common];

    public static TheoryData<string> Shipped() => new(ProjectFile.Shipped.Select(project => project.Name));

    [Theory]
    [MemberData(nameof(Shipped))]
    public void Project_References_AreAllowed(string name)
    {
        var project = Find(name);
        Assert.True(Allowed.ContainsKey(name), $"{name} has no place in the order of dependencies yet");
        Assert.Empty(project.Projects.Except(Allowed[name]));
    }

    /// <summary>The compiler's word for it: a reference that arrives through another project counts too.</summary>
    [Theory]
    [MemberData(nameof(Shipped))]
    public void Assembly_References_AreAllowed(string name)
    {
        var ours = ProjectFile.Shipped.ToDictionary(project => project.AssemblyName, project => project.Name);
        var path = Path.Combine(AppContext.BaseDirectory, Find(name).AssemblyName + ".dll");
        using var reader = new PEReader(File.OpenRead(path));
        var metadata = reader.GetMetadataReader();
        var known = metadata.AssemblyReferences
            .Select(handle => metadata.GetString(metadata.GetAssemblyReference(handle).Name))
            .Where(ours.ContainsKey)
            .Select(assembly => ours[assembly]);
        Assert.Empty(known.Except(Allowed[name]));
    }

    [Fact]
    public void CoreAndContracts_Packages_AreNone() =>
        Assert.All(WithoutPackages, name => Assert.Empty(Find(name).Packages));

    [Theory]
    [InlineData("MudBlazor")]
    [InlineData("Kafka")]
    [InlineData("etcd")]
    [InlineData("MailKit")]
    [InlineData("Npgsql")]
    [InlineData("Sqlite")]
    [InlineData("Nethereum")]
    [InlineData("NSec")]
    public void PackageOfAModule_ReachesTheHostButNotTheServer(string name)
    {
        Assert.Contains(PackagesOf(Gateway), package => package.Contains(name, StringComparison.Ordinal));
        Assert.DoesNotContain(PackagesOf(Server), package => package.Contains(name, StringComparison.Ordinal));
    }

    private static IEnumerable<string> PackagesOf(string name) => Find(name).Packages.Concat(Find(name).Projects.SelectMany(PackagesOf));

    private static ProjectFile Find(string name) => ProjectFile.Shipped.Single(project => project.Name == name);
}
