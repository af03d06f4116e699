using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

/// <summary>The values, channels and locks of attached systems. Each method throws <see cref="BadHttpRequestException"/> to reject the request.</summary>
internal interface ISystemData
{
    /// <returns>Null if the key does not exist.</returns>
    Task<SystemValue?> GetAsync(DataCall call, string? encoding);

    Task<SystemValueWritten> SetAsync(DataCall call, SetSystemValueRequest request);

    Task<DeletedResponse> DeleteAsync(DataCall call);

    Task<SystemValueWritten> SwapAsync(DataCall call, SwapSystemValueRequest request);

    Task<PublishToChannelResponse> PublishAsync(DataCall call, PublishToChannelRequest request);

    /// <remarks>Only the first step of the result can reject the request.</remarks>
    IAsyncEnumerable<SystemChannelEvent> SubscribeAsync(DataCall call, string? encoding, CancellationToken cancel);

    Task<SystemLockGrant> AcquireAsync(DataCall call, AcquireSystemLockRequest request);

    Task<SystemLockGrant> RenewAsync(DataCall call, RenewSystemLockRequest request);

    Task<SystemLockReleased> ReleaseAsync(DataCall call, ReleaseSystemLockRequest request);
}

/// <param name="Name">The key, channel or lock.</param>
/// <param name="Idempotent">The HTTP request, if it has an idempotency key.</param>
internal readonly record struct DataCall(string System, string Name, Rights Rights, HttpContext? Idempotent = null);
