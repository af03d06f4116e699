using System.Net.Http.Headers;
using System.Text;
using Nethereum.Util;
using Quorate.Tendermint.Chain;

namespace Quorate.Gateway.Consortium.Anchoring;

/// <summary>A request to the EVM chain failed. The message contains no part of the URL.</summary>
internal sealed class EvmChainException(string message, bool isRejection = false) : Exception(message)
{
    /// <summary>The endpoint responded with an error that other parameters may avoid.</summary>
    public bool IsRejection => isRejection;
}

/// <summary>The log of one of the account's transactions.</summary>
/// <param name="Mined">Null if the log is not an anchor of this cluster.</param>
internal sealed record AccountLog(long Nonce, long Block, MinedAnchor? Mined);

/// <summary>Reads an account's anchors from the JSON-RPC endpoint of an EVM chain, and sends other requests to it.</summary>
internal sealed class EvmChain(Uri url, string account, Hash cluster) : IDisposable
{
    private const int TimeoutSeconds = 15;
    private const int MaxResponseBytes = 8 << 20;
    private const int MaxQuotedCharacters = 200;
    private const int MaxNonce = 1_000_000;

    private readonly HttpClient _http = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        ConnectCallback = Dialer.ConnectAsync,
        PooledConnectionLifetime = TimeSpan.FromMinutes(5),
    })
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
        var nonce = await NonceAsync(block, cancel);
        return nonce <= MaxNonce ? (block, nonce) : throw new EvmChainException($"The account has sent more than {MaxNonce} transactions. Use another key.");
    }

    public Task<long> NonceAsync(long block, CancellationToken cancel) => CallAsync("eth_getTransactionCount", [account, Hex(block)], Number, cancel);

    /// <inheritdoc cref="AnchorSearch.RunAsync"/>
    public Task<AnchorHistory> AnchorsAsync((long Block, long Nonce) head, bool newestOnly, CancellationToken cancel) =>
        new AnchorSearch(this, head, cancel).RunAsync(newestOnly);

    /// <summary>Whether a transaction created a contract without code, as an anchor does. A created contract has the nonce 1 (EIP-161).</summary>
    public async Task<bool> HasLogAsync(long nonce, long block, CancellationToken cancel) =>
        await CallAsync("eth_getTransactionCount", [AddressOf(nonce), Hex(block)], Number, cancel) > 0
        && await CallAsync("eth_getCode", [AddressOf(nonce), Hex(block)], Bytes, cancel) is [];

    /// <summary>Includes the anchors of other clusters, so that those do not count as missing.</summary>
    public Task<AccountLog[]> LogsAsync((long First, long Last) nonces, (long First, long Last) blocks, CancellationToken cancel)
    {
        var byAddress = Enumerable.Range((int)nonces.First, (int)(nonces.Last - nonces.First + 1)).ToDictionary(nonce => AddressOf(nonce));
        var filter = new { fromBlock = Hex(blocks.First), toBlock = Hex(blocks.Last), address = byAddress.Keys };
        return CallAsync<AccountLog[]>("eth_getLogs", [filter], logs =>
        [
            .. from log in logs.EnumerateArray()
               let address = Hex(Bytes(log.GetProperty("address")))
               let anchor = Anchor.Decode(Bytes(log.GetProperty("data")))
               where byAddress.ContainsKey(address) && anchor is not null
               let block = Number(log.GetProperty("blockNumber"))
               let mined = new MinedAnchor(anchor, Hex(new Hash(Bytes(log.GetProperty("transactionHash"))).ToArray()), block)
               select new AccountLog(byAddress[address], block, new Hash(Bytes(log.GetProperty("topics")[0])) == cluster ? mined : null),
        ], cancel);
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
                : throw new EvmChainException(
                    $"The chain responded to {method} with HTTP status {(int)response.StatusCode}.", (int)response.StatusCode is not (401 or 429));
            return reply.TryGetProperty("error", out var error) && error.ValueKind != JsonValueKind.Null
                ? throw new EvmChainException($"The chain rejected {method}: {Redacted($"{error.GetProperty("message")}")}.", isRejection: true)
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

    /// <summary>The address of a created contract derives from the sender and the nonce, so no other account can emit its log.</summary>
    private string AddressOf(long nonce) => "0x" + ContractUtils.CalculateContractAddress(account, nonce)[^40..].ToLowerInvariant();

    /// <summary>Providers put API keys into any part of the URL, and may quote them in errors.</summary>
    private string Redacted(string message)
    {
        var parts = url.AbsoluteUri.Split([':', '/', '@', '?', '&', '=', '.']).SelectMany(part => new[] { part, Uri.UnescapeDataString(part) });
        var text = parts.Append(BasicCredential(url).TrimEnd('=')).Where(part => part.Length > 3).OrderByDescending(part => part.Length)
            .Aggregate(message, (rest, part) => rest.Replace(part, "***", StringComparison.OrdinalIgnoreCase));
        return string.Concat(text.Take(MaxQuotedCharacters).Select(letter => letter is < ' ' or > '~' ? ' ' : letter)).TrimEnd('.');
    }
}
