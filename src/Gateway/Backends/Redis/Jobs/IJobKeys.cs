using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>What the key tracker needs to know about job libraries.</summary>
internal interface IJobKeys
{
    /// <summary>SCAN patterns for the libraries that have no registry of their queues.</summary>
    IReadOnlyList<string> Patterns { get; }

    /// <summary>Recognises libraries from their registries and from scan results. Call it before <see cref="Owns"/>. A failure becomes a gap.</summary>
    /// <param name="hasScanned">Whether a scan has covered all keys.</param>
    Task RecognizeAsync(RedisNode primary, IReadOnlyCollection<string> scanned, bool hasScanned, Reading reading);

    /// <summary>Whether a key belongs to a recognised library, and so is not a queue or lock of its own. The lock of a job is not included.</summary>
    bool Owns(string key);
}
