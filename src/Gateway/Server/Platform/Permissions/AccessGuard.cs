using System.Collections.Concurrent;
using System.Security.Claims;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Lets a request through when its caller may do what the endpoint needs. Who calls is said by a bearer token or, in browsers, by the cookie that signing in left. An endpoint of the API that
/// does not say what it needs answers nobody.
/// </summary>
internal sealed class AccessGuard(
    RequestDelegate next, AccessDirectory directory, CallerLookup callers, RequestLimits limits, OwnToken own,
    OpenRequests open, RejectionLog rejections)
{
    private const string Bearer = "Bearer ";

    private readonly ConcurrentDictionary<Endpoint, Guarded> _endpoints = new();

    public Task InvokeAsync(HttpContext context)
    {
        // What routing makes up, as for a method that is not allowed, has no route, and is not kept.
        var endpoint = context.GetEndpoint();
        var route = endpoint is RouteEndpoint ? _endpoints.GetOrAdd(endpoint, static each => new Guarded(each)) : endpoint is null ? null : new Guarded(endpoint);
        if (route is null)
        {
            // The console shows its page for unknown addresses only to a valid session.
            if (SignedIn.Of(context.User) is { } session && directory.Find(session) is null)
            {
                context.User = new ClaimsPrincipal();
            }

            return VisitAsync(context);
        }

        // Signing in has its own limits, and a flood is not to fail the probes or keep somebody from signing out.
        if (route is { Need.Area: null })
        {
            return next(context);
        }

        var isApi = route.IsApi || Guarded.IsOfApi(context.Request.Path);
        var isHub = route.IsHub || (!isApi && context.Request.Path.StartsWithSegments("/_blazor"));

        // A tab whose session has ended must still release its circuit. The request has the circuit's secret id.
        if (isHub && context.Request.Path.StartsWithSegments("/_blazor/disconnect"))
        {
            return VisitAsync(context);
        }

        // Most requests show a token of the cluster, and need not wait for anything.
        return !(isApi || isHub || route.IsPage) ? VisitAsync(context)
            : !isHub && directory.Find(TokenOf(context.Request)) is { } known ? AdmitAsync(context, route, known, isApi, isHub)
            : IdentifyAndAdmitAsync(context, route, isApi, isHub);
    }

    private Task VisitAsync(HttpContext context) => limits.Visits(context)?.ExecuteAsync(context) ?? next(context);

    private async Task IdentifyAndAdmitAsync(HttpContext context, Guarded route, bool isApi, bool isHub)
    {
        var request = context.Request;
        if (isHub && request.Query["access_token"].ToString() is { Length: > 0 } given)
        {
            // Scripts in a page cannot give a WebSocket headers.
            request.Headers.Authorization = Bearer + given;
        }

        // Decided before the lookup, since the gateway may catch up between a failed lookup and the response.
        var wasEmpty = directory.IsEmpty;
        var lags = !wasEmpty && !await directory.CatchUpForAsync(TokenOf(request).ToString(), context.RequestAborted);
        var hasCredential = request.Headers.Authorization.Count > 0 || request.Headers.Cookie.Count > 0;
        var found = await callers.IdentifyAsync(context, TokenOf(request).ToString());
        if (found.Caller is { } caller)
        {
            await AdmitAsync(context, route, caller, isApi, isHub);
            return;
        }

        lags |= found.Lags;
        var undecided = MemberProblem(context) ?? (hasCredential ? WhyUnchecked(context, wasEmpty, lags) : null);
        var limited = undecided is null ? CountFailure(context, found, route) : null;
        if (found.Cause is not null && undecided is not null)
        {
            // This is not counted as a failure, so the line must not vary with the caller's input.
            rejections.Write(context, $"The credential could not be checked. {undecided.Detail}");
        }
        else if (found.Cause is not null && limited is null)
        {
            rejections.Write(context, found.Cause);
        }

        if (route.IsPage)
        {
            var isUnchecked = undecided is not null && found.Cause is not null;
            await Results.LocalRedirect(SignInAddress(context, isUnchecked)).ExecuteAsync(context);
            return;
        }

        await (undecided ?? limited ?? AccessProblems.SignIn).ExecuteAsync(context);
    }

    /// <summary>Why a credential that was not found may still be valid; null if it is not.</summary>
    private ProblemResult? WhyUnchecked(HttpContext context, bool wasEmpty, bool lags)
    {
        if (wasEmpty || directory.IsEmpty)
        {
            return AccessProblems.NotKnownYet;
        }

        if (context.Features.Get<UnavailableKey>() is { } key)
        {
            return AccessProblems.Unchecked(key.Detail);
        }

        return lags ? AccessProblems.Lagging : null;
    }

    /// <summary>After a sign-out, each open tab tries to reconnect. That must not block the next sign-in.</summary>
    private ProblemResult? CountFailure(HttpContext context, Identification found, Guarded route)
    {
        var isConsole = route.IsPage || context.Request.Path.StartsWithSegments("/_blazor");
        var isOfTab = found.IsAuthentic || (isConsole && context.Request.Headers.Authorization.Count == 0);
        return isOfTab ? limits.Visits(context) : limits.Failed(context);
    }

    /// <summary>If the gateways behind a proxy do not share their keys, signing in again does not help, so the page must name that cause.</summary>
    private string SignInAddress(HttpContext context, bool isUnchecked)
    {
        var address = $"{Routes.SignIn}?to={Uri.EscapeDataString(context.Request.Path + context.Request.QueryString)}";
        if (isUnchecked)
        {
            return $"{address}&wrong={SignInProblems.Unchecked}";
        }

        if (callers.HasUnreadableCookie(context))
        {
            return $"{address}&wrong={SignInProblems.Keys}";
        }

        return address;
    }

    /// <summary>Why no token can be valid at this member of a Byzantine cluster; null if one can.</summary>
    private ProblemResult? MemberProblem(HttpContext context) =>
        context.RequestServices.GetService<IConsortium>() is not { Cluster: var cluster } ? null
        : !directory.IsEmpty && cluster.Peek(state => state.Consortium.Roster.Get(state.LocalMember ?? "")) is null ? AccessProblems.MemberRemoved
        : own.IsAwaited ? AccessProblems.MemberNotReady
        : null;

    public static ReadOnlySpan<char> TokenOf(HttpRequest request) =>
        request.Headers.Authorization.ToString() is var header && header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? header.AsSpan(Bearer.Length).Trim() : [];

    private Task AdmitAsync(HttpContext context, Guarded route, Caller caller, bool isApi, bool isHub)
    {
        if (context.Request.Headers[CallerElsewhere.MarkHeader] == own.Mark)
        {
            caller = caller.For(CallerElsewhere.Read(context.Request.Headers[CallerElsewhere.Header].ToString()));
        }
        else if (route.IsPage)
        {
            // A page is rendered with the permissions that admitted it, whether by a token or by a session.
            var address = context.Connection.RemoteIpAddress?.ToString();
            context.User = (caller.SignedIn with { Address = address }).ToPrincipal();
        }

        if (directory.AsOf is { } heard)
        {
            TellAge(context.Response, heard);
        }

        // Whoever only reads, as followers do, also writes down how far he came.
        var level = route.Need?.LevelOf(context.Request);
        var admitted = new Admitted(caller, route, level is null or AccessLevels.Read ? null : AuditContexts.Of(context, route, caller, level));
        admitted.AttachTo(context, isHub);

        // What is refused counts too: each refusal is a note for the audit.
        if ((limits.Asked(caller) ?? (isApi ? Refuse(context, route.Endpoint, route.Need, level!, caller.Rights) ?? Refuse(context.Request.Headers, caller.Rights) : null)) is { } refused)
        {
            // He will have his own rights once the state is heard: programs are to try again, or elsewhere.
            return (caller.IsRecalled || directory.IsEmpty ? AccessProblems.NotKnownYet : refused).ExecuteAsync(context);
        }

        // What needs an account alone goes by his name, also in another region, and he may have lost that.
        if (caller.IsRecalled && isApi && (admitted.Audit is not null || (route.Need is { Area: "" } && context.Request.Path != Routes.Identity)))
        {
            return AccessProblems.NotKnownYet.ExecuteAsync(context);
        }

        open.Add(context, admitted, isHub || route.IsStream);
        return next(context);
    }

    /// <summary>At the last moment: the answer to an exception begins anew.</summary>
    private static void TellAge(HttpResponse response, DateTimeOffset heard) => response.OnStarting(() =>
    {
        response.Headers[Headers.PermissionsAsOf] = heard.ToString("O", CultureInfo.InvariantCulture);
        return Task.CompletedTask;
    });

    /// <summary>Why the caller may not do this; null when he may. A list of which he may see a part is narrowed to that.</summary>
    public static ProblemResult? Refuse(HttpContext context, Endpoint endpoint, Need? need, string level, Rights rights)
    {
        // Routing creates an endpoint that only reports a wrong method or content type.
        if (endpoint is not RouteEndpoint)
        {
            return null;
        }

        if (need is null or { Area: "" })
        {
            return need is null ? AccessProblems.Forbidden(AccessAreas.Everything, AccessLevels.Manage, null) : null;
        }

        var name = need.NameOf(context, endpoint);
        if (rights.Allows(need.Area!, level, name) || (need.AdmitsSystemReaders && level == AccessLevels.Read && rights.HasSystemGrant()))
        {
            return null;
        }

        if (need.Area == AccessAreas.Systems && name is not null)
        {
            return RefuseInSystem(context, need, level, name, rights);
        }

        if (need.IsInPart && need.Alternatives.Prepend(need.Area!).Any(area => rights.PartsOf(area, level).Count > 0))
        {
            return null;
        }

        var asked = context.Request.Query[PrefixQuery.Field].ToString();
        if (name is null && endpoint.HasPrefix() && rights.PartsOf(need.Area!, level, asked) is { Count: > 0 } parts)
        {
            context.Items[typeof(PrefixQuery)] = new PrefixQuery(asked, parts);
            return null;
        }

        // A list of the cluster's objects and external ones does not need access to external systems, so the error names the cluster's area.
        var lacking = need is { Area: AccessAreas.Systems, Alternatives: [var own, ..] } ? own : need.Area!;

        // A grant on the prefix that the request names would be enough.
        var prefix = endpoint.HasPrefix() && asked.Length is > 0 and <= Names.MaxBytes ? asked : null;
        return AccessProblems.Forbidden(lacking, level, name ?? prefix);
    }

    /// <summary>A route below an attached system needs the whole system, unless it declares its objects.</summary>
    private static ProblemResult? RefuseInSystem(HttpContext context, Need need, string level, string system, Rights rights)
    {
        if (need is { IsInPart: true, ObjectParameter: null } && rights.AllowsPartOf(level, system))
        {
            return null;
        }

        var name = need.ObjectParameter is { } parameter && context.Request.RouteValues[parameter] is string segment
            ? SegmentName.Decode(segment, "path")
            : SystemRights.Whole;
        return rights.AllowsIn(level, system, name) ? null : SystemRights.Forbidden(level, system, name);
    }

    /// <summary>The headers of a write can use a session, and tell how a lock stands.</summary>
    private static ProblemResult? Refuse(IHeaderDictionary headers, Rights rights) =>
        headers.ContainsKey(Headers.SessionId) && rights.PartsOf(AccessAreas.Sessions, AccessLevels.Write).Count == 0 ? AccessProblems.Forbidden(AccessAreas.Sessions, AccessLevels.Write, null)
        : FencingHeader.Read(headers) is { } fence && !MayUseFence(rights, fence.Lock) ? AccessProblems.Forbidden(AccessAreas.Locks, AccessLevels.Read, fence.Lock)
        : null;

    /// <summary>A fence does not specify whether it names a lock or an election.</summary>
    private static bool MayUseFence(Rights rights, string name) =>
        rights.Reads(AccessAreas.Locks, name) || rights.Reads(AccessAreas.Elections, name);
}
