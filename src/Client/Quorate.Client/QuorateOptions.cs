namespace Quorate.Client;

/// <summary>How an application reaches its gateways. Checked when the host starts; without a host, when the client is first resolved.</summary>
public sealed class QuorateOptions
{
    private static readonly TimeSpan Longest = TimeSpan.FromHours(1);

    /// <summary>As in <c>https://a:5080,https://b:5080;token=…</c>.</summary>
    public string? Connection { get; set; }

    /// <summary>Takes the place of the token in <see cref="Connection"/>, where secrets are kept apart.</summary>
    public string? Token { get; set; }

    /// <summary>A file with the token, such as a mounted secret. It is read for each request, so it can be replaced.</summary>
    public string? TokenFile { get; set; }

    /// <summary>Obtains the token, as from an identity provider. See <see cref="QuorateClient.WithToken"/>.</summary>
    public TokenProvider? TokenProvider { get; set; }

    /// <summary>For how long after its first failure a request is sent again: 0 (never) to an hour; default 10 s.</summary>
    public TimeSpan RetryFor { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a gateway has to accept a connection before the next is tried: up to an hour; default 3 s.</summary>
    public TimeSpan ConnectTimeout { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>An option takes the place of the connection string's token or file.</summary>
    private string? EffectiveFile
    {
        get
        {
            if (Token is { Length: > 0 } || TokenProvider is not null)
            {
                return null;
            }

            return TokenFile is { Length: > 0 } ? TokenFile : QuorateConnection.Parse(Connection!).TokenFile;
        }
    }

    internal QuorateClient CreateClient(HttpClient http)
    {
        var client = new QuorateClient(http, Token is { Length: > 0 } ? Token : QuorateConnection.Parse(Connection!).Token);
        if (EffectiveFile is { } path)
        {
            return client.WithToken(new TokenFile(path).ReadAsync);
        }

        return TokenProvider is null ? client : client.WithToken(TokenProvider);
    }

    internal List<string> Errors()
    {
        var errors = new List<string>();
        try
        {
            QuorateConnection.Parse(Connection ?? "");
            if (EffectiveFile is { } path)
            {
                new TokenFile(path).Read();
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            errors.Add($"{nameof(TokenFile)}: {error.Message}");
        }
        catch (FormatException error)
        {
            errors.Add($"{nameof(Connection)}: {error.Message}");
        }

        Require(Token?.All(c => c is > ' ' and <= '~') != false, $"{nameof(Token)} contains a space, a line break or another invalid character.");
        bool[] sources = [Token is { Length: > 0 }, TokenFile is { Length: > 0 }, TokenProvider is not null];
        Require(
            sources.Count(isSet => isSet) <= 1,
            $"Set only one of {nameof(Token)}, {nameof(TokenFile)} and {nameof(TokenProvider)}.");
        Require(RetryFor >= TimeSpan.Zero && RetryFor <= Longest, $"{nameof(RetryFor)} must be from 0 to 1 hour, but is {RetryFor}.");
        Require(
            ConnectTimeout > TimeSpan.Zero && ConnectTimeout <= Longest,
            $"{nameof(ConnectTimeout)} must be greater than 0 and at most 1 hour, but is {ConnectTimeout}.");
        return errors;

        void Require(bool holds, string sentence)
        {
            if (!holds)
            {
                errors.Add(sentence);
            }
        }
    }
}
