using System.Security.Cryptography;
using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Gateway.Systems;

/// <summary>Applies a write to an attached system once for each <c>Idempotency-Key</c>, across gateways and restarts.</summary>
/// <remarks>
/// The cluster remembers two values for each attempt: a claim before the write, and the outcome after it. A retry reads the earlier attempts in order. It
/// starts a new attempt only if no outcome is final. A claim without an outcome expires, so a crash between the write and its outcome can repeat the write.
/// </remarks>
internal sealed class IdempotentWrite(HttpContext context, string key, byte[] digest)
{
    private const int MaxAttempts = 100;

    /// <summary>Longer than the deadline of any write.</summary>
    private static readonly TimeSpan ClaimTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);

    private readonly ClusterClient _cluster = context.RequestServices.GetRequiredService<ClusterClient>();
    private readonly TimeProvider _time = context.RequestServices.GetRequiredService<TimeProvider>();

    public static ProblemKind[] Problems { get; } =
        [ApiProblems.IdempotencyKeyReused, ApiProblems.NoQuorum, ApiProblems.ClusterUpgrading, ApiProblems.DiskFull];

    /// <param name="request">Everything that identifies the write. It is compared as JSON.</param>
    /// <param name="attempt">Receives the previous outcome, if any. It may throw only if it wrote nothing.</param>
    public static async Task<T> RunAsync<T>(HttpContext context, object?[] request, Func<T?, Task<T>> attempt, Predicate<T> isFinal)
        where T : class => (await WriteHeaders.ReadAsync(context)).Options.IdempotencyKey is { } given
        ? await new IdempotentWrite(context, given, SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(request))).RunAsync(attempt, isFinal)
        : await attempt(null);

    /// <summary>Whether the cluster can remember a key now. If it cannot, a request with a key gets a warning.</summary>
    public static bool IsPossibleOrWarn(HttpContext context)
    {
        var cluster = context.RequestServices.GetRequiredService<ClusterClient>();
        var isPossible = cluster.Leader is not null && cluster.Peek(state => state.Formats.Version) >= GatewayMemo.FirstFormat;
        if (!isPossible && context.Request.Headers.ContainsKey(Headers.IdempotencyKey))
        {
            WarnUnprotected(context);
        }

        return isPossible;
    }

    private static void WarnUnprotected(HttpContext context) =>
        context.Response.Headers.Append("Warning", $"299 - \"The cluster could not store the {Headers.IdempotencyKey}. A retry writes again.\"");

    private async Task<T> RunAsync<T>(Func<T?, Task<T>> attempt, Predicate<T> isFinal)
        where T : class
    {
        T? outcome = null;
        for (var number = 0; number < MaxAttempts; number++)
        {
            var own = new Claim(Guid.NewGuid(), _time.GetUtcNow() + ClaimTime);
            var claim = await RememberAsync(number == 0 ? key : KeyOf("claim", number), own);
            if (claim.Id == own.Id)
            {
                try
                {
                    return outcome = await attempt(outcome);
                }
                finally
                {
                    await StoreAsync(number, claim, outcome);
                }
            }

            outcome = await OutcomeAsync<T>(number, claim) ?? outcome;
            if (outcome is not null && isFinal(outcome))
            {
                return outcome;
            }
        }

        throw new InvalidArgumentException(Headers.IdempotencyKey, $"The request has failed {MaxAttempts} times with this {Headers.IdempotencyKey}.");
    }

    /// <summary>Tries until the claim expires. The caller gets the outcome even if the cluster cannot store it.</summary>
    private async Task StoreAsync<T>(int number, Claim claim, T outcome)
    {
        do
        {
            try
            {
                await RememberAsync(KeyOf("outcome", number), outcome);
                return;
            }
            catch (Exception error) when (error is NoQuorumException or OverloadedException or DiskFullException or RefusedRequestException)
            {
                await Task.Delay(Poll, _time);
            }
        }
        while (_time.GetUtcNow() < claim.ExpiresAt);
        WarnUnprotected(context);
    }

    private async Task<T?> OutcomeAsync<T>(int number, Claim claim)
        where T : class
    {
        var lookup = new CommandEnvelope(default, new GatewayMemo(digest, default), null, KeyOf("outcome", number));
        while (true)
        {
            if (await _cluster.ReadAsync(state => state.Remembered(lookup), context.RequestAborted) is GatewayMemoized stored)
            {
                return JsonSerializer.Deserialize<T>(stored.Value.Span);
            }

            if (_time.GetUtcNow() >= claim.ExpiresAt)
            {
                return null;
            }

            await Task.Delay(Poll, _time, context.RequestAborted);
        }
    }

    /// <returns>The first value that was sent under the name.</returns>
    private async Task<T> RememberAsync<T>(string name, T value)
    {
        var memo = new GatewayMemo(digest, JsonSerializer.SerializeToUtf8Bytes(value));
        var result = await _cluster.ExecuteAsync(memo, WriteOptions.None with { IdempotencyKey = name }, CancellationToken.None);
        return result is GatewayMemoized first
            ? JsonSerializer.Deserialize<T>(first.Value.Span)!
            : throw new RefusedRequestException(context.RequestServices.GetRequiredService<ResultViews>().ProblemOf(result, _cluster.Calendar));
    }

    /// <summary>The caller's key stays last, because it ends with the account.</summary>
    private string KeyOf(string part, int number) => $"_{part}{number}/{key}";

    private sealed record Claim(Guid Id, DateTimeOffset ExpiresAt);
}
