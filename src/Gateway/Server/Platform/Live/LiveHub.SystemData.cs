using Microsoft.AspNetCore.SignalR;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Api.Input;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Live;

// These methods take the bodies of the REST routes, and are audited under the same operations. An error's message contains its code.
public sealed partial class LiveHub
{
    private static readonly JsonSerializerOptions Strict = new(ContractJson.Options) { AllowDuplicateProperties = false };

    /// <summary>Reads a string key of an attached Redis. Returns null if the key does not exist.</summary>
    public Task<SystemValue?> GetValue(string system, string key, string? encoding) =>
        CallAsync("getSystemValue", [system, "values", key], (data, call) => data.GetAsync(call, encoding), AccessLevels.Read);

    /// <summary>Writes a string key of an attached Redis. The request is a <see cref="SetSystemValueRequest"/>.</summary>
    public Task<SystemValueWritten> SetValue(string system, string key, JsonElement? request) =>
        CallAsync("setSystemValue", [system, "values", key], (data, call) => data.SetAsync(call, Parse<SetSystemValueRequest>(request)));

    /// <summary>Deletes a string key of an attached Redis.</summary>
    public Task<DeletedResponse> DeleteValue(string system, string key) =>
        CallAsync("deleteSystemValue", [system, "values", key], (data, call) => data.DeleteAsync(call));

    /// <summary>Writes a string key only if it has the expected value. The request is a <see cref="SwapSystemValueRequest"/>.</summary>
    public Task<SystemValueWritten> SwapValue(string system, string key, JsonElement? request) =>
        CallAsync("swapSystemValue", [system, "values", key, "cas"], (data, call) =>
        {
            var swap = Parse<SwapSystemValueRequest>(request);
            if (PayloadViews.ProbeIn(swap) is { } probe)
            {
                var region = services.Of(regions.Require(Context.GetHttpContext()!.Request.Query[Hosting.RegionSet.Parameter]));
                new PayloadAccess(Context.GetHttpContext()!, region, system, key).Require($"'{probe}'");
            }

            return data.SwapAsync(call, swap);
        });

    /// <summary>Publishes a message to a channel of an attached Redis. The request is a <see cref="PublishToChannelRequest"/>.</summary>
    public Task<PublishToChannelResponse> PublishToChannel(string system, string channel, JsonElement? request) =>
        CallAsync("publishToChannel", [system, "channels", channel], (data, call) => data.PublishAsync(call, Parse<PublishToChannelRequest>(request)));

    /// <summary>Streams the messages of a channel in an attached Redis until the caller cancels.</summary>
    public IAsyncEnumerable<SystemChannelEvent> SubscribeToChannel(string system, string channel, string? encoding, CancellationToken cancel) => StreamAsync(
        [system, "channels", channel, "subscribe"],
        (own, rights) => own.GetRequiredService<ISystemData>()
            .SubscribeAsync(new(Names.Require("system", system), Names.Require("channel", channel), rights), encoding, cancel),
        cancel);

    /// <summary>Acquires a lock in an attached Redis. The request is an <see cref="AcquireSystemLockRequest"/>.</summary>
    public Task<SystemLockGrant> AcquireLock(string system, string name, JsonElement? request) =>
        CallAsync("acquireSystemLock", [system, "locks", name, "acquire"], (data, call) => data.AcquireAsync(call, Parse<AcquireSystemLockRequest>(request)));

    /// <summary>Extends a lock in an attached Redis. The request is a <see cref="RenewSystemLockRequest"/>.</summary>
    public Task<SystemLockGrant> RenewLock(string system, string name, JsonElement? request) =>
        CallAsync("renewSystemLock", [system, "locks", name, "renew"], (data, call) => data.RenewAsync(call, Parse<RenewSystemLockRequest>(request)));

    /// <summary>Releases a lock in an attached Redis. The request is a <see cref="ReleaseSystemLockRequest"/>.</summary>
    public Task<SystemLockReleased> ReleaseLock(string system, string name, JsonElement? request) =>
        CallAsync("releaseSystemLock", [system, "locks", name, "release"], (data, call) => data.ReleaseAsync(call, Parse<ReleaseSystemLockRequest>(request)));

    private T Parse<T>(JsonElement? request)
    {
        if (request is not { ValueKind: JsonValueKind.Object } body)
        {
            throw new InvalidArgumentException(nameof(request), "'request' must be an object.");
        }

        InputCheck.CheckArgument<T>(gateway.GetRequiredService<EndpointDataSource>(), body);
        try
        {
            return body.Deserialize<T>(Strict)!;
        }
        catch (JsonException error)
        {
            var field = error.Path is ['$', '.', .. var member] ? member : nameof(request);
            throw new InvalidArgumentException(field, $"'{field}' is given twice, or has the wrong type.");
        }
    }

    /// <param name="path">The segments of the REST route: the system, the kind, the name, and perhaps a verb.</param>
    private async Task<T> CallAsync<T>(string operation, string[] path, Func<ISystemData, DataCall, Task<T>> run, string level = AccessLevels.Write)
    {
        var (caller, rights, own) = Admit();
        if (caller is not null && !gateway.GetRequiredService<AccessDirectory>().IsAsBefore(caller))
        {
            Context.Abort();
            throw new HubException("Your permissions have changed. Connect again.");
        }

        try
        {
            var payloads = PayloadViews.WithoutPayloads.Contains(typeof(T)) ? null : new PayloadAccess(Context.GetHttpContext()!, own, path[0], path[2]);
            payloads?.Require();
            var result = await run(own.GetRequiredService<ISystemData>(), new(Names.Require("system", path[0]), Names.Require("name", path[2]), rights));
            payloads?.NoteRead(AuditContexts.ResourceOf(Routes.OfSystem(path[0], path[1..])));
            Note(problem: null);
            return result;
        }
        catch (BadHttpRequestException error) when (ApiProblems.Of(error) is { } problem)
        {
            Note(problem.Kind);
            throw new HubException($"{problem.Kind.Code}: {problem.Detail}");
        }

        void Note(ProblemKind? problem)
        {
            var status = problem?.Status;
            if (caller is not null && (level == AccessLevels.Write ? status != StatusCodes.Status400BadRequest : status == StatusCodes.Status403Forbidden))
            {
                var (address, resource) = (caller.AddressIn(Context.GetHttpContext()!), AuditContexts.ResourceOf(Routes.OfSystem(path[0], path[1..])));
                var context = new AuditContext(caller.Account, caller.SignedIn.Credential, address, "", level, operation, resource);
                gateway.GetRequiredService<IAuditReporter>().Note(context, problem?.Code ?? IAuditReporter.Done, null);
            }
        }
    }
}
