namespace Quorate.Client;

/// <summary>Returns the bearer token for the next request, or null to send none.</summary>
/// <remarks>It is called for each request, also concurrently. Cache a token that is expensive to obtain.</remarks>
public delegate ValueTask<string?> TokenProvider(CancellationToken cancellation);

/// <summary>Reads a token that another program replaces, such as a mounted secret.</summary>
internal sealed class TokenFile(string path)
{
    private volatile string? _last;

    /// <summary>A file that is being replaced can be missing or empty for a moment, so the last token then applies.</summary>
    public ValueTask<string?> ReadAsync(CancellationToken cancellation)
    {
        try
        {
            _last = Read();
        }
        catch (Exception error) when (_last is not null && error is IOException or UnauthorizedAccessException)
        {
            // The gateway rejects the last token if it is no longer valid.
        }

        return new(_last);
    }

    /// <exception cref="IOException">The file has no token.</exception>
    public string Read()
    {
        var token = File.ReadAllText(path).Trim();
        if (token.Length == 0 || token.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            throw new IOException($"The file {path} must contain one token, and nothing else.");
        }

        return token;
    }
}
