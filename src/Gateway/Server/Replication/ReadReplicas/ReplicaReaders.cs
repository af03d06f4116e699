using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>
/// The readers of a separate read replica. The source checks a token at its first use, and then periodically. While the
/// source is unreachable, its last response applies, also after a restart.
/// </summary>
/// <param name="ownToken">The token with which the replica pulls.</param>
internal sealed partial class ReplicaReaders(
    Uri source, string ownToken, string directory, TimeProvider time, ILogger logger) : BackgroundService
{
    /// <summary>Bounds the periodic checks. The source checks each request of a further reader.</summary>
    private const int MaxReaders = 1000;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(5);

    private readonly HttpClient _http = Followers.Client();

    /// <summary>By the hash of the token, so that the file has no credential.</summary>
    private readonly LocalCopy<ImmutableDictionary<string, IdentityView>> _known = new(
        Path.Combine(directory, "readers.json"),
        ImmutableDictionary<string, IdentityView>.Empty,
        error => ReadersNotCached(logger, error.Message),
        known => known.Values.All(identity => identity is { Roles: not null, Grants: not null }),
        isDisposable: true);

    /// <summary>The tokens of the known readers that have come since the start. Only these can be checked again.</summary>
    private readonly ConcurrentDictionary<string, string> _tokens = new();

    private static ProblemResult Invalid => new(
        AccessProblems.Unauthorized, "Send a token that is valid at this replica's source as 'Authorization: Bearer …'.");

    /// <exception cref="RefusedRequestException">The token is not valid, or cannot be checked now.</exception>
    public async Task<Rights> RightsOfAsync(string token, CancellationToken cancel)
    {
        if (token.Length == 0 || token.AsSpan().ContainsAnyExceptInRange('!', '~'))
        {
            throw new RefusedRequestException(Invalid);
        }

        var hash = HashOf(token);
        var identity = _known.Value.GetValueOrDefault(hash);
        if (identity is null || !_tokens.ContainsKey(hash) || HasLapsed(identity))
        {
            var check = await CheckAsync(token, cancel);
            identity = check.Identity ?? _known.Value.GetValueOrDefault(hash);
            if (identity is null || (check.Identity is null && HasLapsed(identity)))
            {
                throw new RefusedRequestException(check.Rejection ?? AccessProblems.Unchecked(
                    "This read replica cannot check the token, because its source does not confirm it now."));
            }
        }

        return new(identity.Account, identity.Roles, identity.Grants);
    }

    /// <summary>Applies the revocations and the changes of permissions since the last call.</summary>
    public async Task CheckAllAsync(CancellationToken cancel)
    {
        if (await CheckAsync(ownToken, cancel) is (null, null))
        {
            return;
        }

        // The other entries are from before the start. They could be revoked unnoticed, and would work in the next outage.
        _known.Update(known => known.RemoveRange(known.Keys.Where(hash => !_tokens.ContainsKey(hash))));
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancel };
        await Parallel.ForEachAsync(
            _tokens.Values.Except([ownToken]), options, async (token, stop) => await CheckAsync(token, stop));
    }

    public override void Dispose()
    {
        base.Dispose();
        _http.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(CheckInterval, time);
        do
        {
            await CheckAllAsync(stoppingToken);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private static string HashOf(string token) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    private static bool IsSame(IdentityView? known, IdentityView current) => known is not null
        && known.Grants.SequenceEqual(current.Grants)
        && known.BreakGlassUntil == current.BreakGlassUntil;

    private bool HasLapsed(IdentityView identity) =>
        identity.ExpiresAt <= time.GetUtcNow() || identity.BreakGlassUntil <= time.GetUtcNow();

    /// <summary>Asks the source, and remembers its response.</summary>
    private async Task<Check> CheckAsync(string token, CancellationToken cancel)
    {
        var check = await AskAsync(token, cancel);
        var hash = HashOf(token);
        _known.Update(known =>
        {
            if (check.Rejection is not null)
            {
                _tokens.TryRemove(hash, out _);
                return known.Remove(hash);
            }

            var stored = known.GetValueOrDefault(hash);
            if (stored is null && (check.Identity is null || known.Count >= MaxReaders))
            {
                return known;
            }

            _tokens[hash] = token;
            if (check.Identity is not { } current || IsSame(stored, current))
            {
                return known;
            }

            return known.SetItem(hash, current with { Passkeys = null });
        });
        return check;
    }

    private async Task<Check> AskAsync(string token, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(CheckTimeout);
        using var request = new HttpRequestMessage(HttpMethod.Get, Routes.At(source, Routes.Identity));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        try
        {
            using var response = await _http.SendAsync(request, limit.Token);
            if (response.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
            {
                return new(null, Invalid);
            }

            // After many failures from one address, the source responds like this to a revoked token too.
            if (response.StatusCode == HttpStatusCode.TooManyRequests)
            {
                return new(null, new(ApiProblems.Overloaded, "The source limits the checks of tokens. Retry later."));
            }

            var identity = await response.EnsureSuccessStatusCode().Content
                .ReadFromJsonAsync<IdentityView>(ContractJson.Options, limit.Token);

            // A source that has started without a quorum knows no more than this replica.
            return new(identity is { IsProvisional: false, Roles: not null, Grants: not null } ? identity : null, null);
        }
        catch (Exception error) when (error is HttpRequestException or JsonException or OperationCanceledException)
        {
            cancel.ThrowIfCancellationRequested();
            return new(null, null);
        }
    }

    [LoggerMessage(3274, LogLevel.Warning,
        "Cannot cache the readers of this replica: {Problem} If it starts without its source, it will reject them.")]
    private static partial void ReadersNotCached(ILogger logger, string problem);

    /// <summary>The source's response to a token. Both members are null if it gave none.</summary>
    private sealed record Check(IdentityView? Identity, ProblemResult? Rejection);
}
