using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;
using Quorate.Core.StateMachine.Access;
using Quorate.Node.Transport;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Has all gateways that share the cluster's secret know the same keys, so that a browser that signed in at one is signed in at each. A gateway goes by the files in its data directory, which needs
/// no quorum; what one has there and the others lack passes through the replicated state, encrypted. Of two that start at once each makes a key, and both are good everywhere a moment later.
/// </summary>
/// <remarks>While one secret takes the place of another, there is a copy for each.</remarks>
internal sealed class SharedKeys(ClusterSecret secret, ConsoleKeys files, ClusterClient cluster, TimeProvider time)
    : BackgroundService
{
    private const string Purpose = "Quorate gateway keys";
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int Overhead = NonceBytes + TagBytes;

    /// <summary>Copies for secrets that this gateway lacks stay, up to so many: the gateway that made them would put them back at once.</summary>
    private const int MostForeign = 4;

    /// <summary>How long after the end of a key somebody may still show what it protects.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromDays(30);

    /// <summary>How often it is looked whether the secret has changed.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Copies one key from the mirror to the key directory, if the mirror has it.</summary>
    public void Import(Guid id)
    {
        var entry = cluster.Peek(state => state.Access.Get(AccessKind.GatewayKey, $"{id}"));
        if (entry is not null && !files.Contains(id))
        {
            Import(entry.Name, entry.Values);
        }
    }

    /// <summary>Waits until the mirror is current, and exchanges the keys.</summary>
    /// <returns>False if the mirror may lack a key.</returns>
    public async Task<bool> CatchUpAsync()
    {
        try
        {
            await cluster.ReadAsync(_ => true, CancellationToken.None);
            await ExchangeAsync(CancellationToken.None);
            return true;
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException)
        {
            return false;
        }
    }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        cluster.Changed += OnChanged;
        return base.StartAsync(cancellationToken);
    }

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        cluster.Changed -= OnChanged;
        return base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var next = files.Changed.Next;
            var wait = await ExchangeAsync(stoppingToken) ? Round : Pause;
            await next.WaitAsync(wait, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>Whether this gateway and the cluster know the same.</returns>
    private async Task<bool> ExchangeAsync(CancellationToken cancel)
    {
        var secrets = secret.DeriveKeys(Purpose);
        var stored = files.GetAllElements().Where(key => key.Attribute("id") is not null);
        var own = stored.ToDictionary(key => key.Attribute("id")!.Value, StringComparer.Ordinal);
        var shared = cluster.Peek(state => state.Access.All(AccessKind.GatewayKey).ToDictionary(entry => entry.Name, entry => entry.Values, StringComparer.Ordinal));
        foreach (var (id, copies) in shared.Where(entry => !own.ContainsKey(entry.Key)))
        {
            Import(id, copies);
        }

        try
        {
            foreach (var (id, key) in own.Where(each => !shared.TryGetValue(each.Key, out var copies) || secrets.Any(secret => Open(secret, each.Key, copies) is null)))
            {
                var left = (DateTimeOffset)key.Element("expirationDate")! + Grace - time.GetUtcNow();
                if (left < Grace && ProtectsSettings(id))
                {
                    left = Grace;
                }

                var text = key.ToString(SaveOptions.DisableFormatting);
                var foreign = shared.GetValueOrDefault(id, []).Where(copy => secrets.All(secret => Open(secret, id, [copy]) is null)).Take(MostForeign);
                if (left > TimeSpan.Zero
                    && await cluster.ExecuteAsync(new GatewayKeyPut(id, [.. secrets.Select(secret => Seal(secret, id, text)), .. foreign], (long)left.TotalMilliseconds), WriteOptions.None, cancel) is not AccessResult.Written)
                {
                    return false;
                }
            }

            return true;
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException or OperationCanceledException)
        {
            return false;
        }
    }

    private void Import(string id, IReadOnlyList<string> copies)
    {
        var text = secret.DeriveKeys(Purpose).Select(key => Open(key, id, copies)).OfType<string>().FirstOrDefault();
        if (text is not null)
        {
            files.StoreElement(XElement.Parse(text), $"key-{id}");
        }
    }

    /// <summary>
    /// Connection strings and channel addresses never expire, so a new gateway needs their keys at any age. A payload
    /// begins with four fixed bytes and the id of its key.
    /// </summary>
    private bool ProtectsSettings(string id)
    {
        byte[] header = [0x09, 0xF0, 0xC9, 0xF0, .. Guid.Parse(id).ToByteArray()];

        // The last character also encodes bits of the next byte.
        var prefix = Base64Url.EncodeToUtf8(header)[..^1];
        RecordLimit[] stores = [RecordBudget.Systems, RecordBudget.Channels];
        return cluster.Peek(state => stores
            .SelectMany(store => state.GatewayRecords.Range(store.Prefix))
            .Any(record => record.Value.Span.IndexOf(prefix) >= 0));
    }

    private void OnChanged(MirrorChange change)
    {
        if (change.Restored || change.Events.Any(each => each is AccessChanged { Kind: AccessKind.GatewayKey }))
        {
            files.Changed.Beat();
        }
    }

    /// <summary>AES-256-GCM: a nonce, the tag, and the text, which is bound to its id.</summary>
    private static string Seal(byte[] key, string id, string text)
    {
        var plain = Encoding.UTF8.GetBytes(text);
        var copy = new byte[Overhead + plain.Length];
        RandomNumberGenerator.Fill(copy.AsSpan(0, NonceBytes));
        using var aes = new AesGcm(key, TagBytes);
        aes.Encrypt(copy.AsSpan(0, NonceBytes), plain, copy.AsSpan(Overhead), copy.AsSpan(NonceBytes, TagBytes), Encoding.UTF8.GetBytes(id));
        return Convert.ToBase64String(copy);
    }

    /// <returns>Null when none of the copies was made with this key.</returns>
    private static string? Open(byte[] key, string id, IEnumerable<string> copies)
    {
        using var aes = new AesGcm(key, TagBytes);
        foreach (var copy in copies.Select(Convert.FromBase64String))
        {
            var plain = new byte[copy.Length - Overhead];
            try
            {
                aes.Decrypt(copy.AsSpan(0, NonceBytes), copy.AsSpan(Overhead), copy.AsSpan(NonceBytes, TagBytes), plain, Encoding.UTF8.GetBytes(id));
                return Encoding.UTF8.GetString(plain);
            }
            catch (AuthenticationTagMismatchException)
            {
                // It is for another secret.
            }
        }

        return null;
    }
}
