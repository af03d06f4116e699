using System.Net;
using Quorate.Core.Raft;
using Quorate.Core.StateMachine.Regions;
using Quorate.Logs.Connections;
using Quorate.Node;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting.Settings;

namespace Quorate.Server.Platform.Hosting;

/// <summary>Reads and checks the section <c>Regions</c>. Every mistake gets a sentence that names its key.</summary>
internal sealed class RegionsConfiguration
{
    private const string Embedded = "Regions:Embedded";
    private const string NodesPerRegion = "Regions:NodesPerRegion";
    private const string Self = "Regions:Self";
    private const string Listen = "Regions:Listen";
    private const string Peers = "Regions:Peers";
    private const string Coordinator = "Regions:Coordinator";
    private const string Secret = "Regions:Secret";
    private const string Topic = Secrets.RegionTopic;
    private const string Tls = "Regions:Tls";

    /// <summary>What else is in the data directory.</summary>
    private static readonly string[] Reserved = ["keys", "followers", "admin-token", "curlrc", "gateway-id"];

    private readonly IConfiguration _configuration;
    private readonly List<string> _errors;

    private RegionsConfiguration(IConfiguration configuration, List<string> errors) => (_configuration, _errors) = (configuration, errors);

    /// <param name="errors">Gets everything that is wrong; the options are then not to be used.</param>
    public static RegionsOptions Read(IConfiguration configuration, List<string> errors)
    {
        var reader = new RegionsConfiguration(configuration, errors);
        return reader.Has(Embedded) ? reader.ReadEmbedded(Split(reader.Text(Embedded)))
            : reader.Has(Self) ? reader.ReadSelf()
            : DemoLayout.Applies(configuration) ? reader.ReadDemo()
            : reader.ReadNothing();
    }

    private RegionsOptions ReadNothing()
    {
        foreach (var key in (string[])[NodesPerRegion, Listen, Peers, Coordinator, Topic])
        {
            Require(!Has(key), $"{key} requires {Embedded} (several regions in this process) or {Self} (the region of this process).");
        }

        return new([ClusterOptions.LocalRegion], [ClusterOptions.LocalRegion], ClusterOptions.LocalRegion, 0, null, NoPeers, null, null, new RegionLimits());
    }

    private RegionsOptions ReadEmbedded(string[] regions)
    {
        foreach (var key in (string[])[Self, Listen, Peers, Topic])
        {
            Require(!Has(key), $"{key} (one region per process) and {Embedded} (several in one process) cannot both be set.");
        }

        foreach (var key in (string[])["Cluster:Members", "Cluster:Embedded:Nodes", Secrets.Log])
        {
            Require(!Has(key), $"{key} cannot be combined with {Embedded}, which runs a cluster for each region. Set {NodesPerRegion} instead.");
        }

        CheckNames(Embedded, regions);
        foreach (var name in regions.Intersect(Reserved))
        {
            _errors.Add($"{Embedded} contains '{name}', which is a reserved name in Cluster:DataDirectory.");
        }

        return new(
            regions,
            regions,
            ReadCoordinator(regions, regions.FirstOrDefault("")),
            Number(GatewaySettings.NodesPerRegion),
            null,
            NoPeers,
            null,
            null,
            ReadLimits());
    }

    private RegionsOptions ReadDemo()
    {
        var options = ReadEmbedded(DemoLayout.Regions);
        return Has(NodesPerRegion) ? options : options with { NodesPerRegion = DemoLayout.NodesPerRegion };
    }

    private RegionsOptions ReadSelf()
    {
        Require(!Has(NodesPerRegion), $"{NodesPerRegion} requires {Embedded}. With {Self}, set Cluster:Embedded:Nodes instead.");
        var self = Text(Self);
        var peers = ReadPeers();
        peers.Remove(self);
        var regions = Split(Text(Peers)).Select(part => part.Split('=')[0]).Append(self).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToArray();
        CheckNames(Self, [self]);
        Require(Has(Topic) ? regions.Length > 1 : peers.Count > 0, $"{Peers} must list the other regions, such as us=http://10.0.0.2:7100.");
        Require(regions.Length <= RegionSettings.MaxRegions, $"{Peers} must list at most {RegionSettings.MaxRegions} regions, but lists {regions.Length}.");
        var (secret, tls) = (Secrets.Read(_configuration, Secret, _errors), Secrets.ReadTls(_configuration, Tls, _errors));
        var topic = Secrets.ReadConnection(_configuration, Topic, _errors, ConnectionString.Kafka);
        Require(topic is not { Path: null }, $"{Topic} must include the topic, such as kafka://broker:9092/quorate-regions.");
        Require(!Has(Topic) || Has(Secret), $"{Secret} is required with {Topic}. Otherwise any client that can write to the topic could impersonate a region.");
        var listen = Has(Topic) && !Has(Listen) ? null : ReadListen();
        var beyond = (listen is not null && !IPAddress.IsLoopback(listen.Address)) || peers.Values.Any(peer => !peer.IsLoopback);
        Require(
            !beyond || Has(Tls),
            $"{Tls} is required, because {Listen} or {Peers} has a non-loopback address. Without TLS, the traffic could be read, modified and replayed.");
        Require(tls is null || peers.Values.All(peer => peer.Scheme == Uri.UriSchemeHttps), $"{Peers} must begin with https:// when {Tls} is set.");
        return new(regions, [self], ReadCoordinator(regions, null), 0, listen, peers, secret, tls, ReadLimits()) { Topic = topic };
    }

    private static Dictionary<string, Uri> NoPeers => [];

    private void CheckNames(string key, IReadOnlyList<string> names)
    {
        foreach (var name in names.Where(name => !NodeOptions.IsName(name, NodeId.MaxLength)))
        {
            _errors.Add($"{key} must be 1 to {NodeId.MaxLength} letters, digits, '.', '_' or '-' for each region, but has '{name}'.");
        }

        Require(!names.Contains(RegionSet.All), $"{key} contains '{RegionSet.All}', which is reserved for selecting all regions.");
        Require(names.Distinct(StringComparer.Ordinal).Count() == names.Count, $"{key} lists a region twice.");
        Require(key != Embedded || names.Count >= 2, $"{Embedded} (--regions) must list at least two regions, such as eu,us,ap.");
        Require(names.Count <= RegionSettings.MaxRegions, $"{key} must list at most {RegionSettings.MaxRegions} regions, but lists {names.Count}.");
    }

    private string ReadCoordinator(IReadOnlyList<string> regions, string? otherwise)
    {
        var coordinator = Has(Coordinator) ? Text(Coordinator) : otherwise;
        Require(
            coordinator is not null && (regions.Contains(coordinator) || !Has(Coordinator)),
            $"{Coordinator} must be one of {string.Join(", ", regions)}, the same for every region, but is '{coordinator}'.");
        return coordinator ?? "";
    }

    private Dictionary<string, Uri> ReadPeers()
    {
        var peers = new Dictionary<string, Uri>(StringComparer.Ordinal);

        // Through a topic a region is reached by its name alone.
        foreach (var part in Split(Text(Peers)).Where(part => !(Has(Topic) && NodeOptions.IsName(part, NodeId.MaxLength))))
        {
            if (part.Split('=', 2) is not [var name, var url]
                || !NodeOptions.IsName(name, NodeId.MaxLength)
                || !Uri.TryCreate(url, UriKind.Absolute, out var address)
                || address.Scheme is not ("http" or "https"))
            {
                _errors.Add($"{Peers} must be region=http://host:port, separated by commas, but has '{part}'.");
            }
            else
            {
                Require(peers.TryAdd(name, address), $"{Peers} lists {name} twice.");
            }
        }

        return peers;
    }

    private IPEndPoint? ReadListen()
    {
        if (!Has(Listen))
        {
            _errors.Add($"{Listen} is required: the address at which other regions reach this one, such as 127.0.0.1:7100.");
            return null;
        }

        if (IPEndPoint.TryParse(Text(Listen), out var address) && Addresses.TryParse(Text(Listen), lowestPort: 0, out _))
        {
            return address;
        }

        _errors.Add($"{Listen} must be an IP address and a port, such as 127.0.0.1:7100, but is '{Text(Listen)}'.");
        return null;
    }

    private RegionLimits ReadLimits() => new(
        Number(GatewaySettings.ClockBudgetMs),
        GatewaySettings.DeletionGuardShare.Read(_configuration, _errors),
        Number(GatewaySettings.DeletionGuardMinimum),
        Number(GatewaySettings.MaxOutbox),
        Math.Max(Number(GatewaySettings.MaxPayloadBytes), new RegionLimits().MaxDocumentBytes));

    private int Number(NumberSetting setting) => (int)setting.Read(_configuration, _errors);

    private bool Has(string key) => Text(key).Length > 0;

    private string Text(string key) => GatewaySettings.TextOf(_configuration, key) ?? "";

    private static string[] Split(string text) => text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private void Require(bool holds, string sentence)
    {
        if (!holds)
        {
            _errors.Add(sentence);
        }
    }
}
