using Quorate.Contracts;

namespace Quorate.Client;

/// <summary>Where the gateways are, and who calls.</summary>
public sealed class QuorateConnection
{
    private QuorateConnection(Uri[] gateways, string? token) => (Gateways, Token) = (gateways, token);

    public IReadOnlyList<Uri> Gateways { get; }

    public string? Token { get; }

    /// <summary>See <see cref="QuorateOptions.TokenFile"/>.</summary>
    public string? TokenFile { get; private init; }

    /// <param name="text">As in <c>https://a:5080,https://b:5080;token=…</c>. The token may be left out, or given as <c>tokenFile=…</c>.</param>
    /// <exception cref="FormatException">Says what is wrong, and never repeats the text: it may hold a secret.</exception>
    public static QuorateConnection Parse(string text)
    {
        const StringSplitOptions Tidy = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        const string TokenIs = "token=";
        const string FileIs = "tokenFile=";
        if (text.Split(';', Tidy) is not [var first, .. { Length: <= 1 } rest] || first.Split(',', Tidy) is not [_, ..] addresses
            || !rest.All(part => ValueOf(part, TokenIs) is not null || ValueOf(part, FileIs) is [_, ..]))
        {
            throw new FormatException("A Quorate connection string has the form https://a:5080,https://b:5080;token=…. The token is optional, "
                + "and tokenFile=… can take its place.");
        }

        var credential = rest.FirstOrDefault("");
        return new([.. addresses.Select(Gateway)], ValueOf(credential, TokenIs) is [_, ..] token ? token : null)
        {
            TokenFile = ValueOf(credential, FileIs),
        };

        static string? ValueOf(string part, string key) =>
            part.StartsWith(key, StringComparison.OrdinalIgnoreCase) ? part[key.Length..] : null;

        static Uri Gateway(string address, int place) => Uri.TryCreate(address, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", Query: "", UserInfo: "" } && Routes.BasePathOf(url) == url.AbsolutePath.TrimEnd('/')
            ? url
            : throw new FormatException(
                $"Gateway {place + 1} in the Quorate connection string must be http://host:port or https://host:port, optionally with a proxy's sub-path.");
    }

    /// <summary>A client that goes from gateway to gateway (<see cref="FailoverHandler"/>). It has no time limit, since a lock may be waited for.</summary>
    public HttpClient CreateHttpClient() => CreateHttpClient(new QuorateOptions());

    internal HttpClient CreateHttpClient(QuorateOptions options)
    {
        var sockets = new SocketsHttpHandler
        {
            ConnectCallback = Dialer.ConnectAsync,
            ConnectTimeout = options.ConnectTimeout,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        };
        return new(new FailoverHandler(Gateways) { Patience = options.RetryFor, InnerHandler = sockets })
        {
            BaseAddress = Gateways[0],
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }
}
