using System.Security.Cryptography;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.DataProtection;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Notifications;

/// <param name="Address">Encrypted like the connection strings of systems.</param>
internal sealed record StoredChannel(
    string Kind, string Host, string Severity, string Address, string? View = null, bool? ErrorTexts = null)
{
    /// <summary>The revision of the record. Only the cache stores it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public long? Revision { get; init; }
}

/// <summary>
/// The channels that were added through the API. They are stored in the process's first region and serve all its regions. A gateway that starts without
/// a quorum cannot load them, and has to report exactly that outage. So it also caches them, still encrypted, in <c>channels.json</c>.
/// </summary>
internal sealed partial class ChannelStore(AlertChannels channels, RegionSet regions, IDataProtectionProvider protection, ILogger<ChannelStore> logger)
{
    private static readonly SharedRecords<StoredChannel> Records = new(RecordBudget.Channels);

    private readonly IDataProtector _protector = protection.CreateProtector("channels");
    private readonly LocalCopy<Dictionary<string, StoredChannel>> _cache =
        OpenCache(Path.Combine(regions.First.Options.DataDirectory, "channels.json"), logger);

    private readonly Lock _gate = new();
    private Dictionary<string, (StoredChannel Stored, AlertChannel Channel)>? _open;

    public ClusterClient Cluster => regions.First.Cluster;

    public static StoredDefinition Stored(ClusterClient cluster, Func<string, string> segment) =>
        new(Records.Find(cluster, segment("name"))?.Revision ?? 0, Settings: null);

    public static GatewayRecordPut Delete(string name) => Records.Put(name, null);

    public GatewayRecordPut Put(AlertChannelView view, string address) =>
        Records.Put(view.Name, new StoredChannel(view.Kind, view.Host, view.Severity, _protector.Protect(address), view.View, view.ErrorTexts));

    /// <returns>Null if there is no such channel, or this gateway cannot decrypt its address.</returns>
    public string? FindAddress(string name)
    {
        try
        {
            return Records.Find(Cluster, name) is { } stored ? _protector.Unprotect(stored.Value.Address) : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Applies what was added, changed or removed at any gateway.</summary>
    public AlertChannels Refresh()
    {
        lock (_gate)
        {
            var stored = Cluster.IsReplaying ? _cache.Value : ReadStored();
            _cache.Update(known => stored.Count != known.Count || stored.Except(known).Any() ? stored : known);
            _open = stored.ToDictionary(
                each => each.Key,
                each => _open is not null && _open.TryGetValue(each.Key, out var open) && open.Stored == each.Value && !IsRepaired(open.Stored, open.Channel)
                    ? open
                    : (each.Value, Open(each.Key, each.Value)));
            channels.SetStored(_open.Values.Select(each => each.Channel));
            return channels;
        }
    }

    private Dictionary<string, StoredChannel> ReadStored() => Records.Read(Cluster)
        .ToDictionary(each => each.Key, each => each.Value.Value with { Revision = each.Value.Revision });

    /// <summary>Whether a channel that could not be opened, and was never tried, can be opened now.</summary>
    private bool IsRepaired(StoredChannel stored, AlertChannel channel) =>
        channel is { View: { Failure: not null, SentAt: null }, IsDown: false, IsViewMissing: false } && FailureOf(stored) is null;

    private AlertChannel Open(string name, StoredChannel stored) => new(
        new AlertChannelView(name, stored.Kind, stored.Host, stored.Severity, Failure: FailureOf(stored))
        {
            IsStored = true,
            Revision = stored.Revision,
            View = stored.View,
            ErrorTexts = stored.ErrorTexts,
        },
        () => AddressOf(stored));

    private string? FailureOf(StoredChannel stored)
    {
        try
        {
            _ = AddressOf(stored);
            return null;
        }
        catch (Exception error) when (error is CryptographicException or FormatException)
        {
            return AlertChannel.Describe(error);
        }
    }

    private ChannelAddress AddressOf(StoredChannel stored)
    {
        try
        {
            return ChannelAddress.Parse(stored.Kind, _protector.Unprotect(stored.Address));
        }
        catch (CryptographicException error)
        {
            throw new CryptographicException("This gateway cannot decrypt the address. Check its Cluster:Secret, or add the channel again.", error);
        }
    }

    /// <summary>The stored file has the default JSON names.</summary>
    private static LocalCopy<Dictionary<string, StoredChannel>> OpenCache(string file, ILogger logger) => new(
        file,
        [],
        error => ChannelsNotCached(logger, file, error.Message),
        stored => stored.Values.All(channel => channel is { Kind: not null, Host: not null, Severity: not null, Address: not null }),
        JsonSerializerOptions.Default);

    [LoggerMessage(3388, LogLevel.Warning, "Cannot cache channels in {File}: {Problem} If this gateway starts without a quorum, it may not notify them.")]
    private static partial void ChannelsNotCached(ILogger logger, string file, string problem);
}
