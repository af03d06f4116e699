using System.Net.Http.Headers;
using System.Text;
using Nethereum.Util;
using Quorate.Tendermint.Chain;

namespace Quorate.Gateway.Anchoring;

/// <summary>A request to the EVM chain failed. The message contains no part of the URL.</summary>
internal sealed class EvmChainException(string message) : Exception(message);

/// <summary>Reads an account's anchors from the JSON-RPC endpoint of an EVM chain, and sends other requests to it.</summary>
internal sealed class EvmChain(Uri url, string account, Hash cluster) : IDisposable
{
    private const int TimeoutSeconds = 15;
    private const int MaxResponseBytes = 8 << 20;
    private const int MaxQuotedCharacters = 200;
    private const int NoncesPerQuery = 256;
    private const int MaxNonce = 1_000_000;

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, PooledConnectionLifetime = TimeSpan.FromMinutes(5) })
    {
        Timeout = TimeSpan.FromSeconds(TimeoutSeconds),
        MaxResponseContentBufferSize = MaxResponseBytes,
        DefaultRequestHeaders = { Authorization = url.UserInfo == "" ? null : new AuthenticationHeaderValue("Basic", BasicCredential(url)) },
    };

    public static string Hex(long number) => $"0x{number:x}";

    public static string Hex(byte[] bytes) => $"0x{Convert.ToHexStringLower(bytes)}";

    public static long Number(JsonElement quantity) =>
        quantity.GetString() is ['0', 'x', ..] text && Convert.ToInt64(text, 16) is >= 0 and var number ? number : throw new FormatException();

    /// <summary>The chain's newest block, and the number of the account's transactions up to that block.</summary>
    public async Task<(long Block, long Nonce)> HeadAsync(CancellationToken cancel)
    {
        var block = await CallAsync("eth_blockNumber", [], Number, cancel);
        var nonce = await CallAsync("eth_getTransactionCount", [account, Hex(block)], Number, cancel);
        return nonce <= MaxNonce ? (block, nonce) : throw new EvmChainException($"The account has sent more than {MaxNonce} transactions. Use another key.");
    }

    /// <summary>Returns anchors in the order of mining. A log's address derives from the sender and the nonce, so no other account can emit it.</summary>
    /// <param name="newestOnly">Omits older anchors if that saves requests.</param>
    public async Task<List<MinedAnchor>> AnchorsAsync((long Block, long Nonce) head, bool newestOnly, CancellationToken cancel)
    {
        var anchors = new List<MinedAnchor>();
        for (var end = (int)head.Nonce; end > 0 && !(newestOnly && anchors.Count > 0); end -= NoncesPerQuery)
        {
            var addresses = Enumerable.Range(Math.Max(end - NoncesPerQuery, 0), Math.Min(end, NoncesPerQuery))
                .Select(nonce => "0x" + ContractUtils.CalculateContractAddress(account, nonce)[^40..].ToLowerInvariant()).ToHashSet();
            var topic = Hex(cluster.ToArray());
            var filter = new { fromBlock = Hex(0), toBlock = Hex(head.Block), address = addresses, topics = new[] { topic } };
            anchors.AddRange(await CallAsync<MinedAnchor[]>("eth_getLogs", [filter], logs =>
            [
                .. from log in logs.EnumerateArray()
                   where addresses.Contains(Hex(Bytes(log.GetProperty("address")))) && Hex(Bytes(log.GetProperty("topics")[0])) == topic
                   let anchor = Anchor.Decode(Bytes(log.GetProperty("data")))
                   where anchor is not null
                   let transaction = Hex(new Hash(Bytes(log.GetProperty("transactionHash"))).ToArray())
                   select new MinedAnchor(anchor, transaction, Number(log.GetProperty("blockNumber")), Number(log.GetProperty("logIndex"))),
            ], cancel));
        }

        return [.. anchors.OrderBy(mined => (mined.Block, mined.LogIndex))];
    }

    /// <exception cref="EvmChainException">The request failed, or <paramref name="read"/> cannot read its result.</exception>
    public async Task<T> CallAsync<T>(string method, object[] parameters, Func<JsonElement, T> read, CancellationToken cancel)
    {
        try
        {
            using var body = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(new { jsonrpc = "2.0", id = 1, method, @params = parameters }));
            body.Headers.ContentType = new("application/json");
            using var response = await _http.PostAsync(url, body, cancel);
            var reply = response.IsSuccessStatusCode
                ? JsonElement.Parse(await response.Content.ReadAsByteArrayAsync(cancel))
                : throw new EvmChainException($"The chain responded to {method} with HTTP status {(int)response.StatusCode}.");
            return reply.TryGetProperty("error", out var error) && error.ValueKind != JsonValueKind.Null
                ? throw new EvmChainException($"The chain rejected {method}: {Redacted($"{error.GetProperty("message")}")}.")
                : read(reply.GetProperty("result"));
        }
        catch (HttpRequestException error)
        {
            throw new EvmChainException($"The chain is unreachable ({error.HttpRequestError}).");
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new EvmChainException($"The chain did not respond to {method} within {TimeoutSeconds} s.");
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException or FormatException or OverflowException
            or ArgumentException or IndexOutOfRangeException)
        {
            throw new EvmChainException($"The chain's response to {method} is malformed.");
        }
    }

    public void Dispose() => _http.Dispose();

    private static byte[] Bytes(JsonElement data) =>
        data.GetString() is ['0', 'x', .. var digits] ? Convert.FromHexString(digits) : throw new FormatException();

    private static string BasicCredential(Uri url) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(url.UserInfo.Contains(':') ? url.UserInfo : url.UserInfo + ":")));

    /// <summary>Providers put API keys into any part of the URL, and may quote them in errors.</summary>
    private string Redacted(string message)
    {
        var parts = url.AbsoluteUri.Split([':', '/', '@', '?', '&', '=', '.']).SelectMany(part => new[] { part, Uri.UnescapeDataString(part) });
        var text = parts.Append(BasicCredential(url).TrimEnd('=')).Where(part => part.Length > 3).OrderByDescending(part => part.Length)
            .Aggregate(message, (rest, part) => rest.Replace(part, "***", StringComparison.OrdinalIgnoreCase));
        return string.Concat(text.Take(MaxQuotedCharacters).Select(letter => letter is < ' ' or > '~' ? ' ' : letter)).TrimEnd('.');
    }
}
