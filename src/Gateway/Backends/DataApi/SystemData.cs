using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Locks;

namespace Quorate.Gateway.Backends.DataApi;

/// <summary>Authorizes, validates and runs the requests for the values, channels and locks of an attached system, for both REST and SignalR.</summary>
internal sealed class SystemData(SystemSet systems, IOptions<GatewayOptions> options) : ISystemData
{
    public static readonly ProblemKind ValueMismatch =
        new(ErrorCodes.ValueMismatch, StatusCodes.Status412PreconditionFailed, "The key does not have the expected value");

    private const long MaxValueTtlMs = 100 * 366 * MaxLockTtlMs;
    private const long MaxLockTtlMs = 86_400_000;
    private const long DefaultLockTtlMs = 30_000;

    private readonly long _maxBytes = options.Value.MaxPayloadBytes;
    private readonly ConditionalWeakTable<IDataStore, Shares> _shares = [];

    public async Task<SystemValue?> GetAsync(DataCall call, string? encoding)
    {
        var store = Require(call, SystemCapabilities.Get, AccessLevels.Read);
        encoding = RecordFormat.RequireEncoding(encoding, nameof(encoding)) ?? RecordEncodings.Json;
        using var share = SharesOf(store).Requests.Take(call.Rights, IDataStore.MinWeight);
        if (await SystemProblems.OrRefusedAsync(store.GetAsync(call.Name, _maxBytes)) is not var (bytes, ttlMs))
        {
            return null;
        }

        var view = bytes.Length <= _maxBytes ? RecordFormat.ViewOf(bytes, encoding)!.Value
            : throw Refuse(new(ApiProblems.PayloadTooLarge, $"The value of '{call.Name}' is larger than {_maxBytes} bytes (Gateway:MaxPayloadBytes)."));
        return new(call.Name, view.Json, view.Encoding, ttlMs);
    }

    public Task<SystemValueWritten> SetAsync(DataCall call, SetSystemValueRequest request)
    {
        var store = Require(call, SystemCapabilities.Set);
        var (value, ttlMs) = (BytesOf(request.Value, request.Encoding), ValueTtlOf(request.TtlMs, request.KeepTtl));
        return WriteAsync(store, call, request, value.Length, async () =>
        {
            await store.SetAsync(call.Name, value, ttlMs);
            return new SystemValueWritten(call.Name);
        });
    }

    public Task<DeletedResponse> DeleteAsync(DataCall call)
    {
        var store = Require(call, SystemCapabilities.Delete);
        return WriteAsync(store, call, SystemCapabilities.Delete, 0, async () => new DeletedResponse(call.Name, await store.DeleteAsync(call.Name)));
    }

    public Task<SystemValueWritten> SwapAsync(DataCall call, SwapSystemValueRequest request)
    {
        var store = Require(call, SystemCapabilities.CompareAndSwap);
        var (value, ttlMs) = (BytesOf(request.Value, request.Encoding), ValueTtlOf(request.TtlMs, request.KeepTtl));
        var expected = request.Expected.ValueKind == JsonValueKind.Undefined
            ? throw new InvalidArgumentException("expected", "'expected' is required. Send null if the key must not exist.")
            : RecordFormat.BytesOf(request.Expected, RecordFormat.RequireEncoding(request.ExpectedEncoding, "expectedEncoding"), "expected");
        var bytes = value.Length + (expected?.Length ?? 0);
        return WriteAsync(store, call, request, bytes, async () => await store.SwapAsync(call.Name, expected, value, ttlMs) || await SwapEqualJsonAsync()
            ? new SystemValueWritten(call.Name)
            : throw Refuse(new(ValueMismatch, $"'{call.Name}' does not have the expected value. Nothing was written.")));

        // A caller that has read the value as JSON does not know its whitespace and escapes.
        async Task<bool> SwapEqualJsonAsync() => request.Expected.ValueKind is JsonValueKind.Object or JsonValueKind.Array
            && await store.GetAsync(call.Name, _maxBytes) is var (current, _)
            && RecordFormat.AsJson(current) is { } stored && RecordFormat.AsJson(expected) is { } wanted && JsonElement.DeepEquals(stored, wanted)
            && await store.SwapAsync(call.Name, current, value, ttlMs);
    }

    public Task<PublishToChannelResponse> PublishAsync(DataCall call, PublishToChannelRequest request)
    {
        var store = Require(call, SystemCapabilities.PubSub);
        var message = BytesOf(request.Value, request.Encoding);
        return WriteAsync(store, call, request, message.Length, async () => new PublishToChannelResponse(await store.PublishAsync(call.Name, message)));
    }

    public async IAsyncEnumerable<SystemChannelEvent> SubscribeAsync(DataCall call, string? encoding, [EnumeratorCancellation] CancellationToken cancel)
    {
        var store = Require(call, SystemCapabilities.PubSub, AccessLevels.Read);
        encoding = RecordFormat.RequireEncoding(encoding, nameof(encoding)) ?? RecordEncodings.Json;
        using var subscriber = SharesOf(store).Subscribers.Take(call.Rights);
        using var channel = SharesOf(store).Channels.Join(call.Rights, call.Name);
        await using var events = store.SubscribeAsync(call.Name, encoding, cancel).GetAsyncEnumerator(cancel);
        while (await SystemProblems.OrRefusedAsync(events.MoveNextAsync().AsTask()))
        {
            yield return events.Current;
        }
    }

    public Task<SystemLockGrant> AcquireAsync(DataCall call, AcquireSystemLockRequest request)
    {
        var store = Require(call, SystemCapabilities.Lock);
        var (owner, ttlMs) = (Names.Require("owner", request.Owner), LockTtlOf(request.TtlMs));
        return WriteAsync(store, call, request, 0, async () => await store.AcquireAsync(call.Name, owner, ttlMs) is { } token
            ? new SystemLockGrant(call.Name, owner, token, ttlMs)
            : throw Refuse(new ProblemResult(LockProblems.LockHeld, $"'{call.Name}' is held. Retry after it is released or expires.")
                .With("holders", Array.Empty<LockHolder>())));
    }

    public Task<SystemLockGrant> RenewAsync(DataCall call, RenewSystemLockRequest request)
    {
        var store = Require(call, SystemCapabilities.Lock);
        var (owner, token, ttlMs) = (Names.Require("owner", request.Owner), TokenOf(request.FencingToken), LockTtlOf(request.TtlMs));
        return WriteAsync(store, call, request, 0, async () =>
            await store.RenewAsync(call.Name, owner, token, ttlMs) ? new SystemLockGrant(call.Name, owner, token, ttlMs) : throw NotHeld(call));
    }

    public Task<SystemLockReleased> ReleaseAsync(DataCall call, ReleaseSystemLockRequest request)
    {
        var store = Require(call, SystemCapabilities.Lock);
        var (owner, token) = (Names.Require("owner", request.Owner), TokenOf(request.FencingToken));
        return WriteAsync(store, call, request, 0, async () =>
            await store.ReleaseAsync(call.Name, owner, token) ? new SystemLockReleased(call.Name) : throw NotHeld(call));
    }

    private static byte[] BytesOf(JsonElement value, string? encoding) =>
        RecordFormat.BytesOf(value.ValueKind == JsonValueKind.Undefined ? null : value, RecordFormat.RequireEncoding(encoding, nameof(encoding)), nameof(value))
        ?? throw new InvalidArgumentException(nameof(value), "'value' is required and must not be null.");

    private static long? ValueTtlOf(long? ttlMs, bool? keepTtl) => keepTtl != true ? Durations.Require(nameof(ttlMs), ttlMs, 1, MaxValueTtlMs)
        : ttlMs is null ? IDataStore.KeepTtl
        : throw new InvalidArgumentException(nameof(keepTtl), "'keepTtl' cannot be combined with 'ttlMs'.");

    private static long LockTtlOf(long? ttlMs) => Durations.Require(nameof(ttlMs), ttlMs, 1, MaxLockTtlMs) ?? DefaultLockTtlMs;

    private static long TokenOf(long token) =>
        token > 0 ? token : throw new InvalidArgumentException("fencingToken", "'fencingToken' is required and must be positive.");

    private static RefusedRequestException Refuse(ProblemResult problem) => new(problem);

    private static RefusedRequestException NotHeld(DataCall call) => Refuse(
        new ProblemResult(ApiProblems.StaleToken, $"The owner does not hold '{call.Name}' with this fencing token: the lock has expired or was released.")
            .With("newestToken", (long?)null));

    private async Task<T> WriteAsync<T>(IDataStore store, DataCall call, object request, long bytes, Func<Task<T>> write)
        where T : class
    {
        using var share = SharesOf(store).Requests.Take(call.Rights, IDataStore.MinWeight + bytes);
        var outcome = call.Idempotent is not { } context ? await AttemptAsync(write) : await IdempotentWrite.RunAsync<Outcome<T>>(
            context, [request.GetType().Name, call.System, call.Name, request], _ => AttemptAsync(write), _ => true);
        return outcome.Done ?? throw Refuse(new(SystemProblems.Unavailable, outcome.Error!));
    }

    private static async Task<Outcome<T>> AttemptAsync<T>(Func<Task<T>> write)
        where T : class
    {
        try
        {
            return new(await write(), null);
        }
        catch (SystemFailure failure)
        {
            var refusal = SystemProblems.Of(failure.Gap);
            return failure.MayBeApplied ? new(null, $"{refusal.Message.TrimEnd('.')}. The write may have been applied.") : throw refusal;
        }
    }

    private Shares SharesOf(IDataStore store) => _shares.GetValue(store, _ => new());

    private IDataStore Require(DataCall call, string capability, string level = AccessLevels.Write)
    {
        var watch = systems.Require(call.System, call.Name, capability, level, call.Rights);
        try
        {
            return watch.Attached.Get<IDataStore>();
        }
        catch (OperationCanceledException)
        {
            throw SystemProblems.Of(new("The request", "The system was changed or removed, or the gateway is stopping."));
        }
    }

    private sealed class Shares
    {
        public AccountShares Requests { get; } = new(IDataStore.MaxWeight, "requests in flight for the system");

        public AccountShares Subscribers { get; } = new(10_000, "subscribers for the system");

        public AccountShares Channels { get; } = new(1000, "channels for the system");
    }

    /// <param name="Error">A failure after the write was sent. A retry with the same idempotency key gets it again.</param>
    private sealed record Outcome<T>(T? Done, string? Error)
        where T : class;
}
