using System.Diagnostics;
using Quorate.Core.StateMachine.Audit;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Metadata of ordinary writes that are no entry of the log: the audit is told of them.</summary>
internal sealed class ChangesBesideTheLog;

/// <summary>What the audit says of a request: who sent it, from where, and what for.</summary>
internal static class AuditContexts
{
    private const string Root = "/api/v1/";

    /// <summary>Whether what the endpoint does stands in the log, with who asked for it.</summary>
    public static bool IsCommand(this Endpoint endpoint) => endpoint.Metadata.OfType<ParameterDoc>().Any(parameter => parameter.Name == Headers.Sequence);

    public static AuditContext Of(HttpContext context, Endpoint endpoint, Need need) => Of(context, new Guarded(endpoint), context.Caller(), need.LevelOf(context.Request));

    public static AuditContext Of(HttpContext context, Guarded route, Caller? caller, string level)
    {
        var request = context.Request;

        // Strangers can ask for anything, and who copies everything asks for each part: what it was is the operation then.
        var isOne = caller is not null && !(route.Need!.Area == AccessAreas.Everything && HttpMethods.IsGet(request.Method));
        return new AuditContext(
            caller?.Account ?? "",
            caller?.SignedIn.Credential ?? "",
            AddressOf(context, caller),
            TraceOf(request),
            level,
            route.Operation,
            isOne ? route.ResourceOf(request) : "");
    }

    /// <summary>In Byzantine mode, an account's name is unique only within its member.</summary>
    /// <remarks>Another member can send a name of any length, and the timeline keeps thousands of names in memory.</remarks>
    public static string ActorOf(string? member, string account) =>
        member is null ? account : $"{member}::{string.Concat(account.EnumerateRunes().Take(Names.MaxBytes))}";

    public static string ResourceOf(string path) => path.StartsWith(Root, StringComparison.Ordinal) ? path[Root.Length..] : path;

    /// <summary>Signing in or out, for which nobody needs to be allowed anything.</summary>
    /// <param name="shown">Null: nobody was let in.</param>
    public static AuditContext OfSignIn(HttpContext context, SignedIn? shown, string operation) =>
        new(shown?.Account ?? "", shown?.Credential ?? "", AddressOf(context, null), TraceOf(context.Request), "", operation, "");

    private static string AddressOf(HttpContext context, Caller? caller) => caller?.AddressIn(context) ?? context.Connection.RemoteIpAddress?.ToString() ?? "";

    private static string TraceOf(HttpRequest request) => ActivityContext.TryParse(request.Headers.TraceParent, null, out var trace) ? trace.TraceId.ToHexString() : "";
}
