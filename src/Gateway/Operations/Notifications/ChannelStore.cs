using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Gateway.Hosting;

namespace Quorate.Gateway.Notifications;

/// <param name="Address">Encrypted like the connection strings of systems.</param>
internal sealed record StoredChannel(string Kind, string Host, string Severity, string Address, string? View = null);

/// <summary>
/// The channels that were added through the API. They are stored in the process's first region and serve all its regions. A gateway that starts without
/// a quorum cannot load them, and has to report exactly that outage. So it also caches them, still encrypted, in <c>channels.json</c>.
/// </summary>
internal sealed class ChannelStore(AlertChannels channels, RegionSet regions, IDataProtectionProvider protection)
{
    private static readonly SharedRecords<StoredChannel> Records = new("channel/");

    private readonly IDataProtector _protector = protection.CreateProtector("channels");
    private readonly string _cache = Path.Combine(regions.First.Options.DataDirectory, "channels.json");
    private readonly Lock _gate = new();
    private Dictionary<string, (StoredChannel Stored, AlertChannel Channel)>? _open;

    public ClusterClient Cluster => regions.First.Cluster;

    public static GatewayRecordPut Delete(string name) => Records.Put(name, null);

    public GatewayRecordPut Put(AlertChannelView view, string address) =>
        Records.Put(view.Name, new StoredChannel(view.Kind, view.Host, view.Severity, _protector.Protect(address), view.View));

    /// <summary>Applies what was added, changed or removed at any gateway.</summary>
    public AlertChannels Refresh()
    {
        lock (_gate)
        {
            var known = _open?.ToDictionary(each => each.Key, each => each.Value.Stored) ?? ReadCache();
            var hasState = !Cluster.IsReplaying && Cluster.Peek(state => state.Formats.Version) > 1;
            var stored = hasState ? Records.Read(Cluster).ToDictionary(each => each.Key, each => each.Value.Value) : known;
            if (stored.Count != known.Count || stored.Except(known).Any())
            {
                WriteCache(stored);
            }

            _open = stored.ToDictionary(
                each => each.Key,
                each => _open is not null && _open.TryGetValue(each.Key, out var open) && open.Stored == each.Value && !IsRepaired(open.Stored, open.Channel)
                    ? open
                    : (each.Value, Open(each.Key, each.Value)));
            channels.SetStored(_open.Values.Select(each => each.Channel));
            return channels;
        }
    }

    /// <summary>Whether a channel that could not be opened, and was never tried, can be opened now.</summary>
    private bool IsRepaired(StoredChannel stored, AlertChannel channel) =>
        channel is { View: { Failure: not null, SentAt: null }, IsDown: false, IsViewMissing: false } && FailureOf(stored) is null;

    private AlertChannel Open(string name, StoredChannel stored) => new(
        new AlertChannelView(name, stored.Kind, stored.Host, stored.Severity, Failure: FailureOf(stored)) { IsStored = true, View = stored.View },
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

    private Dictionary<string, StoredChannel> ReadCache()
    {
        try
        {
            return File.Exists(_cache) ? JsonSerializer.Deserialize<Dictionary<string, StoredChannel>>(File.ReadAllBytes(_cache)) ?? [] : [];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }

    private void WriteCache(Dictionary<string, StoredChannel> stored)
    {
        try
        {
            File.WriteAllBytes(_cache + ".new", JsonSerializer.SerializeToUtf8Bytes(stored));
            File.Move(_cache + ".new", _cache, overwrite: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Only a start without a quorum needs the cache.
        }
    }
}
