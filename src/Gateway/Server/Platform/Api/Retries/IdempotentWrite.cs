using System.Security.Cryptography;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.GatewayRecords;

namespace Quorate.Server.Platform.Api.Retries;

/// <summary>Applies a write that is not one log entry at most once for each <c>Idempotency-Key</c>.</summary>
/// <remarks>
/// Two memos are stored for each attempt: a claim before the write, and the outcome after it. A retry reads the earlier
/// attempts in order. It starts a new attempt only if each of them has an outcome, and no outcome is final. An attempt
/// without an outcome, as after a crash, may have written, so its retry is refused.
/// </remarks>
internal sealed class IdempotentWrite(IServiceProvider services, IMemoStore memos, string key, object?[] request)
{
    private const int MaxAttempts = 100;

    /// <summary>How long a retry waits for the outcome of an attempt. Longer than the deadline of any write.</summary>
    private static readonly TimeSpan ClaimTime = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan StorePause = TimeSpan.FromMilliseconds(500);

    /// <summary>The outcome of an attempt that failed at an unknown point. No JSON text is empty.</summary>
    private static readonly byte[] Unknown = [];

    private readonly byte[] _digest = SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(request));
    private readonly ClusterClient _cluster = services.GetRequiredService<ClusterClient>();
    private readonly ResultViews _results = services.GetRequiredService<ResultViews>();
    private readonly TimeProvider _time = services.GetRequiredService<TimeProvider>();

    public static ProblemKind[] Problems { get; } =
    [
        ApiProblems.IdempotencyKeyReused, ApiProblems.ResultUnavailable, ApiProblems.Overloaded, ApiProblems.NoQuorum,
        ApiProblems.ClusterUpgrading, ApiProblems.DiskFull,
    ];

    /// <summary>Keeps the key in the cluster, so that a retry can go to any gateway.</summary>
    /// <param name="request">Everything that identifies the write. It is compared as JSON.</param>
    /// <param name="attempt">
    /// Receives the previous outcome, if any. It may throw a refusal only if it wrote nothing.
    /// </param>
    public static async Task<T> RunAsync<T>(
        HttpContext context, object?[] request, Func<T?, Task<T>> attempt, Predicate<T> isFinal)
        where T : class
    {
        var headers = await WriteHeaders.ReadAsync(context);
        if (headers.Options.IdempotencyKey is not { } key)
        {
            return await attempt(null);
        }

        var services = context.RequestServices;
        var memos = new ClusterMemos(services.GetRequiredService<ClusterClient>());
        return await new IdempotentWrite(services, memos, key, request)
            .RunAsync(attempt, isFinal, context.RequestAborted);
    }

    /// <summary>As the other, for a write that affects only this gateway. The key stays in its memory.</summary>
    public static Task<T> RunInGatewayAsync<T>(
        HttpContext context, object?[] request, Func<T?, Task<T>> attempt, Predicate<T> isFinal)
        where T : class
    {
        if (WriteHeaders.ReadIdempotencyKey(context.Request.Headers) is not { } key)
        {
            return attempt(null);
        }

        var services = context.RequestServices;
        var memos = services.GetRequiredService<GatewayMemos>();
        var write = new IdempotentWrite(services, memos, key + Owner.Of(context)?.Suffix, request);
        return write.RunAsync(attempt, isFinal, context.RequestAborted);
    }

    private static bool WroteNothing(Exception error) =>
        error is not NoQuorumException { MayHaveHappened: true } && ApiProblems.Of(error) is not null;

    private static RefusedRequestException OutcomeUnknown() => new(new ProblemResult(
        ApiProblems.ResultUnavailable,
        $"An earlier request with this {Headers.IdempotencyKey} has not reported its result, and may have been applied. "
            + "It was not applied again. Check its effect before you use a new key.")
    {
        Field = Headers.IdempotencyKey,
    });

    private async Task<T> RunAsync<T>(Func<T?, Task<T>> attempt, Predicate<T> isFinal, CancellationToken cancel)
        where T : class
    {
        T? outcome = null;
        for (var number = 0; number < MaxAttempts; number++)
        {
            var own = new Claim(Guid.NewGuid(), _time.GetUtcNow() + ClaimTime);
            var claim = await ClaimAsync(number, own, outcome);
            if (claim.Id == own.Id)
            {
                return await AttemptAsync(number, attempt, outcome);
            }

            outcome = await OutcomeAsync<T>(number, claim, cancel) ?? outcome;
            if (outcome is not null && isFinal(outcome))
            {
                return outcome;
            }
        }

        throw new InvalidArgumentException(
            Headers.IdempotencyKey, $"The request has failed {MaxAttempts} times with this {Headers.IdempotencyKey}.");
    }

    /// <returns>The first claim of the attempt.</returns>
    private async Task<Claim> ClaimAsync<T>(int number, Claim own, T earlier)
    {
        var name = number == 0 ? key : KeyOf("claim", number);
        var memo = new GatewayMemo(_digest, JsonSerializer.SerializeToUtf8Bytes(own));
        try
        {
            return ClaimOf(await memos.RememberAsync(name, memo));
        }
        catch (NoQuorumException error) when (error.MayHaveHappened)
        {
            // The claim can still be applied. Without an outcome it would refuse every retry, although nothing was
            // written.
            _ = ReleaseAsync();
            throw;
        }

        async Task ReleaseAsync()
        {
            if (await KeepTryingAsync(name, memo) is GatewayMemoized first && ClaimOf(first).Id == own.Id)
            {
                await StoreAsync(number, JsonSerializer.SerializeToUtf8Bytes(earlier));
            }
        }
    }

    private async Task<T> AttemptAsync<T>(int number, Func<T?, Task<T>> attempt, T? earlier)
        where T : class
    {
        var stored = Unknown;
        try
        {
            var outcome = await attempt(earlier);
            stored = JsonSerializer.SerializeToUtf8Bytes(outcome);
            return outcome;
        }
        catch (Exception error) when (WroteNothing(error))
        {
            stored = JsonSerializer.SerializeToUtf8Bytes(earlier);
            throw;
        }
        finally
        {
            await StoreAsync(number, stored);
        }
    }

    /// <summary>The caller waits for one try only, and gets the outcome even if it cannot be stored.</summary>
    private async Task StoreAsync(int number, byte[] outcome)
    {
        var name = KeyOf("outcome", number);
        var memo = new GatewayMemo(_digest, outcome);
        if (await TryRememberAsync(name, memo) is null)
        {
            _ = KeepTryingAsync(name, memo);
        }
    }

    /// <returns>Null if the memo could not be stored within <see cref="ClaimTime"/>.</returns>
    private async Task<CommandResult?> KeepTryingAsync(string name, GatewayMemo memo)
    {
        var startedAt = _time.GetTimestamp();
        CommandResult? result = null;
        while (result is null && _time.GetElapsedTime(startedAt) < ClaimTime)
        {
            await Task.Delay(StorePause, _time);
            result = await TryRememberAsync(name, memo);
        }

        return result;
    }

    /// <returns>Null if a later try can succeed.</returns>
    private async Task<CommandResult?> TryRememberAsync(string name, GatewayMemo memo)
    {
        try
        {
            var result = await memos.RememberAsync(name, memo);
            return result is CommandResult.DeduplicationFull or ConsortiumResult.Rejected ? null : result;
        }
        catch (ClusterUnavailableException)
        {
            return null;
        }
    }

    /// <returns>Null if the attempt wrote nothing, and no earlier one had an outcome.</returns>
    private async Task<T?> OutcomeAsync<T>(int number, Claim claim, CancellationToken cancel)
        where T : class
    {
        var lookup = new GatewayMemo(_digest, default);
        while (true)
        {
            if (await memos.FindAsync(KeyOf("outcome", number), lookup, cancel) is { } stored)
            {
                var outcome = ValueOf(stored);
                return outcome.IsEmpty ? throw OutcomeUnknown() : JsonSerializer.Deserialize<T>(outcome.Span);
            }

            if (_time.GetUtcNow() >= claim.ExpiresAt)
            {
                throw OutcomeUnknown();
            }

            await Task.Delay(Poll, _time, cancel);
        }
    }

    private Claim ClaimOf(CommandResult result) => JsonSerializer.Deserialize<Claim>(ValueOf(result).Span)!;

    private ReadOnlyMemory<byte> ValueOf(CommandResult result) => result is GatewayMemoized first
        ? first.Value
        : throw new RefusedRequestException(_results.ProblemOf(result, _cluster.Calendar));

    /// <summary>The caller's key stays last, because it ends with the account.</summary>
    private string KeyOf(string part, int number) => $"_{part}{number}/{key}";

    private sealed record Claim(Guid Id, DateTimeOffset ExpiresAt);
}
