using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Quorate.Node.Hosting;

namespace Quorate.Gateway.Access;

/// <summary>The framework's keys, which it looks for again when there are others: by itself it does that once a day.</summary>
internal sealed class RenewableKeys(IServiceProvider provider) : IKeyManager
{
    private readonly XmlKeyManager _keys = ActivatorUtilities.CreateInstance<XmlKeyManager>(provider);
    private CancellationTokenSource _renewed = new();

    /// <summary>Beats when there is another key, here or elsewhere.</summary>
    public Pulse Changed { get; } = new();

    public void Renew() => Interlocked.Exchange(ref _renewed, new CancellationTokenSource()).Cancel();

    public CancellationToken GetCacheExpirationToken() => CancellationTokenSource.CreateLinkedTokenSource(_keys.GetCacheExpirationToken(), _renewed.Token).Token;

    public IReadOnlyCollection<IKey> GetAllKeys() => _keys.GetAllKeys();

    public IKey CreateNewKey(DateTimeOffset activationDate, DateTimeOffset expirationDate)
    {
        var key = _keys.CreateNewKey(activationDate, expirationDate);
        Changed.Beat();
        return key;
    }

    public void RevokeKey(Guid keyId, string? reason = null) => _keys.RevokeKey(keyId, reason);

    public void RevokeAllKeys(DateTimeOffset revocationDate, string? reason = null) => _keys.RevokeAllKeys(revocationDate, reason);
}
