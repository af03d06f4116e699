using System.Diagnostics;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Routing.Patterns;
using Quorate.Core.StateMachine.Audit;
using Quorate.Gateway.Api.OpenApi;

namespace Quorate.Gateway.Permissions;

/// <summary>What the audit says of a request: who sent it, from where, and what for.</summary>
internal static class AuditContexts
{
    private const string Root = "/api/v1/";

    /// <summary>Whether what the endpoint does stands in the log, with who asked for it.</summary>
    public static bool IsCommand(this Endpoint endpoint) => endpoint.Metadata.OfType<ParameterDoc>().Any(parameter => parameter.Name == Headers.IdempotencyKey);

    public static AuditContext Of(HttpContext context, Endpoint endpoint, Need need)
    {
        var (request, caller) = (context.Request, context.Caller());

        // Strangers can ask for anything, and who copies everything asks for each part: what it was is the operation then.
        var isOne = caller is not null && !(need.Area == AccessAreas.Everything && HttpMethods.IsGet(request.Method));
        return new AuditContext(
            caller?.Account ?? "",
            caller?.SignedIn.Credential ?? "",
            AddressOf(context, caller),
            TraceOf(request),
            need.LevelOf(request),
            endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName ?? "",
            isOne ? ResourceOf(PathOf(request, endpoint)) : "");
    }

    public static string ResourceOf(string path) => path.StartsWith(Root, StringComparison.Ordinal) ? path[Root.Length..] : path;

    /// <summary>Signing in or out, for which nobody needs to be allowed anything.</summary>
    /// <param name="shown">Null: nobody was let in.</param>
    public static AuditContext OfSignIn(HttpContext context, SignedIn? shown, string operation) =>
        new(shown?.Account ?? "", shown?.Credential ?? "", AddressOf(context, null), TraceOf(context.Request), "", operation, "");

    /// <summary>In one spelling, whichever the request had: the trail of an object is found by it.</summary>
    private static string PathOf(HttpRequest request, Endpoint endpoint)
    {
        var path = new DefaultInterpolatedStringHandler(0, 0, null, stackalloc char[128]);
        foreach (var segment in ((RouteEndpoint)endpoint).RoutePattern.PathSegments)
        {
            path.AppendLiteral("/");
            path.AppendLiteral(segment.Parts[0] is RoutePatternParameterPart part
                ? Uri.EscapeDataString(Uri.UnescapeDataString(request.RouteValues[part.Name] as string ?? ""))
                : ((RoutePatternLiteralPart)segment.Parts[0]).Content);
        }

        return path.ToStringAndClear();
    }

    private static string AddressOf(HttpContext context, Caller? caller) => caller?.AddressIn(context) ?? context.Connection.RemoteIpAddress?.ToString() ?? "";

    private static string TraceOf(HttpRequest request) => ActivityContext.TryParse(request.Headers.TraceParent, null, out var trace) ? trace.TraceId.ToHexString() : "";
}
