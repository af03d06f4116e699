using Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Security.Access;

/// <summary>
/// Finds a key of another gateway as soon as the key directory or the mirror has it. The framework reloads its ring
/// once a day, and even an expired ring answers until the next one has loaded.
/// </summary>
internal sealed class CurrentKeyRing(IKeyRingProvider framework, IServiceProvider services) : IKeyRingProvider
{
    private volatile Dictionary<Guid, IKey> _stored = [];

    public static void AddTo(IServiceCollection services)
    {
        var framework = services.Last(each => each.ServiceType == typeof(IKeyRingProvider)).ImplementationType!;
        services.AddSingleton<IKeyRingProvider>(provider =>
            new CurrentKeyRing((IKeyRingProvider)ActivatorUtilities.CreateInstance(provider, framework), provider));
    }

    public IKeyRing GetCurrentKeyRing() => new Ring(framework.GetCurrentKeyRing(), this);

    /// <summary>An invented id costs one lookup in the mirror and one in the directory.</summary>
    private IKey? Find(Guid id)
    {
        if (_stored.TryGetValue(id, out var key))
        {
            return key;
        }

        services.GetService<SharedKeys>()?.Import(id);
        if (!services.GetRequiredService<ConsoleKeys>().Contains(id))
        {
            return null;
        }

        var stored = services.GetRequiredService<IKeyManager>().GetAllKeys().ToDictionary(each => each.KeyId);
        _stored = stored;
        return stored.GetValueOrDefault(id);
    }

    private sealed class Ring(IKeyRing cached, CurrentKeyRing keys) : IKeyRing
    {
        public IAuthenticatedEncryptor? DefaultAuthenticatedEncryptor => cached.DefaultAuthenticatedEncryptor;

        public Guid DefaultKeyId => cached.DefaultKeyId;

        public IAuthenticatedEncryptor? GetAuthenticatedEncryptorByKeyId(Guid keyId, out bool isRevoked)
        {
            if (cached.GetAuthenticatedEncryptorByKeyId(keyId, out isRevoked) is { } known)
            {
                return known;
            }

            var key = keys.Find(keyId);
            isRevoked = key is { IsRevoked: true };
            return key?.CreateEncryptor();
        }
    }
}
