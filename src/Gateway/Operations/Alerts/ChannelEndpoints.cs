using Microsoft.AspNetCore.Http.HttpResults;
using Quorate.Gateway.Operations.Notifications;
using Quorate.Gateway.Operations.Views;
using Quorate.Node;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Permissions;
using static Quorate.Gateway.Operations.Alerts.AlertRequests;

namespace Quorate.Gateway.Operations.Alerts;

internal static class ChannelEndpoints
{
    private const int MaxChannels = 64;
    private const int MaxAddressBytes = 4096;

    public static void Map(IEndpointRouteBuilder routes)
    {
        var channels = routes.MapGroup("").WithTags("Alerts").Needs(AccessAreas.Cluster, byName: false);
        channels.MapOperation(HttpMethods.Get, Routes.AlertChannels, ListAlertChannels);
        channels.MapOperation(HttpMethods.Post, Routes.AlertChannels + "/{name}/test", TestAlertChannel, ApiProblems.InvalidArgument, AlertNotFound)
            .Needs(AccessAreas.Cluster, AccessLevels.Manage, byName: false);

        // An address makes the gateway connect to any host, and send it the names of all alerting objects.
        var stored = channels.MapGroup("").Needs(AccessAreas.Everything, AccessLevels.Manage, byName: false);
        stored.MapOperation(HttpMethods.Post, Routes.TestNewChannel, TestNewAlertChannel, ApiProblems.InvalidArgument)
            .WithMetadata(new HasSecrets());
        stored.MapCommand(HttpMethods.Put, Routes.AlertChannels + "/{name}", PutAlertChannel,
                ApiProblems.LimitReached, ApiProblems.RevisionMismatch)
            .KeepsOmitted(ChannelStore.Stored, cluster: services => services.GetRequiredService<ChannelStore>().Cluster)
            .WithMetadata(new HasSecrets());
        stored.MapCommand(HttpMethods.Delete, Routes.AlertChannels + "/{name}", DeleteAlertChannel,
            ApiProblems.RevisionMismatch);
    }

    /// <summary>
    /// Lists the alert notification channels, with the result of this gateway's last delivery to each. Omits a channel
    /// that is limited to a saved view which the caller cannot list.
    /// </summary>
    private static Ok<Page<AlertChannelView>> ListAlertChannels(
        ChannelRouting routing, SavedViewStore views, TimeProvider time, HttpContext context)
    {
        var hidden = views.Definitions.Where(view => !ViewAccess.Sees(context.Rights(), view)).ToList();
        var channels = routing.Refresh(time.GetUtcNow()).All.Select(channel => channel.View)
            .Where(channel => !hidden.Exists(view => view.Name == channel.View));
        return TypedResults.Ok(new Page<AlertChannelView>([.. channels], null));
    }

    /// <summary>Sends a test notification to an alert channel. If delivery fails, the response contains the error.</summary>
    private static async Task<Results<Ok<AlertChannelView>, ProblemResult>> TestAlertChannel(SegmentName name, ChannelStore store, HttpContext context) =>
        store.Refresh().Find(name.Value) is { } channel
            ? TypedResults.Ok(await TestAsync(channel, context))
            : new ProblemResult(AlertNotFound, "There is no notification channel with this name.");

    /// <summary>Sends a test notification to an address without saving it as a channel. If delivery fails, the response contains the error.</summary>
    private static async Task<Ok<AlertChannelView>> TestNewAlertChannel(PutAlertChannelRequest request, HttpContext context) =>
        TypedResults.Ok(await TestAsync(Parse("test", request), context));

    /// <summary>
    /// Adds or changes a notification channel. The address is stored encrypted, for all gateways of the cluster. The channel receives the alerts of every
    /// region that the gateway serves, or only those of a saved view.
    /// </summary>
    private static async Task<Execute<AlertChannelView>> PutAlertChannel(
        SegmentName name, PutAlertChannelRequest request, Precondition precondition, DryRunQuery dryRun,
        ChannelStore store, SavedViewStore views, CancellationToken cancel)
    {
        Require("name", NodeOptions.IsName(name.Value, 64), "must be 1 to 64 letters, digits, '.', '_' or '-'");
        var existing = await FindStoredAsync(name.Value, store, cancel);
        var storedAddress = store.FindAddress(name.Value);
        request = WithStored(request, existing?.View, storedAddress);
        var view = Parse(name.Value, request).View with
        {
            View = request.View is "" ? null : request.View ?? existing?.View.View,
            ErrorTexts = request.ErrorTexts ?? existing?.View.ErrorTexts,
        };
        Require("view", string.IsNullOrEmpty(request.View) || views.Find(request.View) is not null, "must be the name of a saved view");
        if (existing is null && store.Refresh().All.Count(channel => channel.View.IsStored) >= MaxChannels)
        {
            throw new RefusedRequestException(
                new ProblemResult(ApiProblems.LimitReached, $"There are already {MaxChannels} channels. Remove one first."));
        }

        var put = store.Put(view, request.Address!);
        var stored = view with { IsStored = true };
        if (dryRun.Value)
        {
            var matches = storedAddress?.Trim() == request.Address!.Trim();
            return precondition.DryRun(put, store.Cluster, stored with { MatchesStored = matches });
        }

        return precondition.Write(
            put, (CommandResult.Done _) => stored with { Revision = put.RevisionAfter(store.Cluster) }, store.Cluster);
    }

    /// <summary>An address belongs to its kind, so a channel of another kind does not inherit it.</summary>
    private static PutAlertChannelRequest WithStored(
        PutAlertChannelRequest request, AlertChannelView? stored, string? address)
    {
        var kind = request.Kind ?? stored?.Kind;
        var kept = kind == stored?.Kind ? address : null;
        return request with
        {
            Kind = kind,
            Address = request.Address ?? kept,
            Severity = request.Severity ?? stored?.Severity,
        };
    }

    /// <summary>Removes a notification channel that was added through the API.</summary>
    private static async Task<Execute<DeletedResponse>> DeleteAlertChannel(
        SegmentName name, Precondition precondition, ChannelStore store, CancellationToken cancel)
    {
        var response = new DeletedResponse(name.Value, await FindStoredAsync(name.Value, store, cancel) is not null);
        return precondition.Write(ChannelStore.Delete(name.Value), (CommandResult.Done _) => response, store.Cluster);
    }

    private static async Task<AlertChannel?> FindStoredAsync(string name, ChannelStore store, CancellationToken cancel)
    {
        await store.Cluster.ReadAsync(_ => true, cancel);
        var channel = store.Refresh().Find(name);
        Require("name", channel is not { View.IsStored: false }, $"belongs to a channel in {Secrets.AlertChannels}. Change it in the gateway's configuration");
        return channel;
    }

    private static AlertChannel Parse(string name, PutAlertChannelRequest request)
    {
        var severity = request.Severity ?? ProblemSeverities.Warning;
        var kind = request.Kind ?? "";
        Require("kind", ChannelAddress.IsKind(kind), ChannelAddress.KindRule);
        Require("severity", AlertChannels.IsSeverity(severity), SeverityRule);
        Names.RequireText("address", request.Address ?? "", MaxAddressBytes);
        try
        {
            var address = ChannelAddress.Parse(kind, request.Address ?? "");
            address.RejectUnknownOptions();
            return new AlertChannel(new AlertChannelView(name, kind, address.Url.Host, severity), () => address);
        }
        catch (FormatException error)
        {
            throw new InvalidArgumentException("address", $"'address' {error.Message}.");
        }
    }

    private static async Task<AlertChannelView> TestAsync(AlertChannel channel, HttpContext context)
    {
        var services = context.RequestServices;
        var time = services.GetRequiredService<TimeProvider>();
        var now = time.GetUtcNow();
        var region = services.GetRequiredService<Region>().Id;
        var notification = GroupedNotification.Test(NameOf(context), region, services.GetRequiredService<AlertOrigin>(), now);
        await channel.SendAsync(notification, time, context.RequestAborted);
        return channel.View;
    }
}
