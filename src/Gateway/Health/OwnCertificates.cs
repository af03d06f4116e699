using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Quorate.Gateway.Health;

/// <summary>The certificates in this gateway's directories, read once a minute.</summary>
internal sealed class OwnCertificates(IConfiguration configuration, TimeProvider time)
{
    private static readonly string[] Settings = ["Gateway:Tls", "Cluster:Tls", "Regions:Tls"];
    private static readonly string[] Files = ["tls.crt", "ca.crt"];

    private List<KeyValuePair<string, DateTimeOffset>> _ends = [];
    private DateTimeOffset _readAt;

    /// <summary>By file. Of several authorities in one the last counts: the others are being replaced.</summary>
    public IReadOnlyList<KeyValuePair<string, DateTimeOffset>> Ends()
    {
        if (time.GetUtcNow() - _readAt >= TimeSpan.FromMinutes(1))
        {
            _readAt = time.GetUtcNow();
            _ends = [.. Settings.Select(key => configuration[key]).Where(directory => !string.IsNullOrEmpty(directory)).Distinct().SelectMany(_ => Files, (directory, file) => Path.Combine(directory!, file)).SelectMany(Read)];
        }

        return _ends;
    }

    private static IEnumerable<KeyValuePair<string, DateTimeOffset>> Read(string file)
    {
        try
        {
            var all = new X509Certificate2Collection();
            all.ImportFromPemFile(file);
            var ends = all.Select(certificate => new DateTimeOffset(certificate.NotAfter)).ToList();
            return ends.Count == 0 ? [] : [new(file, file.EndsWith(Files[0], StringComparison.Ordinal) ? ends.Min() : ends.Max())];
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // It is being replaced.
            return [];
        }
    }
}
