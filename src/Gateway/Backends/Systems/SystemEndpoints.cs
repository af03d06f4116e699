using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Core.StateMachine.Definitions;
using Quorate.Logs.Connections;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Backends.Systems;

/// <summary>Adds, tests and removes attached systems.</summary>
internal static class SystemEndpoints
{
    private const int MaxSystems = 64;
    private const int MaxConnectionBytes = 4096;
    private const string Field = "connectionString";

    private static readonly ParameterDoc ValidateOnly = new(
        "validateOnly", ParameterLocation.Query, "With `dryRun`: checks the connection string without connecting. Default false.")
    { Type = JsonSchemaType.Boolean };

    public static void Map(IEndpointRouteBuilder routes)
    {
        var systems = routes.MapGroup("")
            .WithTag("Systems", "Monitoring and administration of external Redis, Kafka and etcd clusters.")
            .NeedsPartOf(AccessAreas.Systems);

        // A connection string makes the gateway connect anywhere, and says what may be done there.
        var kept = systems.MapGroup("").Needs(AccessAreas.Everything, AccessLevels.Manage);
        kept.MapOperation(HttpMethods.Post, Routes.TestSystem, TestSystem, ApiProblems.InvalidArgument)
            .WithMetadata(new HasSecrets(), new ChangesNothing());
        kept.MapOperation(HttpMethods.Post, Routes.Systems + "/{name}/connection:test", TestSystemConnection, ApiProblems.InvalidArgument)
            .WithMetadata(new HasSecrets(), new ChangesNothing());
        kept.MapOperation(HttpMethods.Get, Routes.Systems + "/{name}/connection", GetSystemConnection,
            ApiProblems.InvalidArgument, ApiProblems.NoQuorum, ApiProblems.Overloaded, SystemProblems.NotFound);
        kept.MapCommand(HttpMethods.Put, Routes.Systems + "/{name}", PutSystem,
                SystemProblems.Unavailable, ApiProblems.LimitReached, ApiProblems.RevisionMismatch)
            .WithMetadata(new HasSecrets(WithoutSecrets), ValidateOnly)
            .AcceptsBack(typeof(SystemConnection));
        kept.MapCommand(HttpMethods.Delete, Routes.Systems + "/{name}", DeleteSystem, ApiProblems.RevisionMismatch);
    }

    /// <summary>Tests a connection to an attached system without saving it. Reports what the gateway could read and which requests were denied.</summary>
    private static async Task<Ok<SystemView>> TestSystem(PutSystemRequest request, SystemSet systems) =>
        TypedResults.Ok(await TestAsync("test", request.ConnectionString, systems));

    /// <summary>
    /// Tests an edited connection string of an attached system without saving it. Each <c>***</c> stands for the stored secret,
    /// as in an update with <c>If-Match</c>. The system does not have to exist.
    /// </summary>
    private static async Task<Ok<SystemView>> TestSystemConnection(
        SegmentName name, PutSystemRequest request, SystemSet systems, CancellationToken cancel)
    {
        var hasMask = request.ConnectionString?.Contains(SystemConnection.Mask, StringComparison.Ordinal) == true;
        var stored = hasMask ? await systems.ReadStoredAsync(name.Value, cancel) : null;
        return TypedResults.Ok(await TestAsync(name.Value, WithSecrets(request, stored), systems));
    }

    /// <summary>Returns the connection string of an attached system, with <c>***</c> for each secret, and its revision.</summary>
    private static async Task<Ok<SystemConnection>> GetSystemConnection(SegmentName name, SystemSet systems, CancellationToken cancel)
    {
        if (systems.Find(name.Value) is { View.IsKept: false, MaskedConnection: { } configured })
        {
            return TypedResults.Ok(new SystemConnection(name.Value, configured, 0) { Setting = $"{Secrets.Systems}:{name.Value}" });
        }

        var stored = await systems.ReadStoredAsync(name.Value, cancel)
            ?? throw new RefusedRequestException(new ProblemResult(SystemProblems.NotFound, $"There is no attached system '{name.Value}'."));
        return TypedResults.Ok(new SystemConnection(name.Value, ConnectionText.MaskSecrets(stored.Value), stored.Revision));
    }

    /// <summary>
    /// Adds or updates an attached system to monitor. Tests the connection, then stores the connection string, encrypted, for all gateways of the cluster.
    /// With <c>If-None-Match: *</c>, an existing system is not replaced. With <c>If-Match</c>, each <c>***</c> keeps the stored secret,
    /// unless the hosts, the TLS options or another destination of that secret have changed. A system that is down can
    /// be updated, unless its address changes.
    /// </summary>
    private static async Task<Execute<SystemView>> PutSystem(
        SegmentName name, PutSystemRequest request, Precondition precondition, DryRunQuery dryRun, SystemSet systems,
        HttpContext context)
    {
        RequireKept(name.Value, systems);
        var connects = QueryFilters.Word(context, ValidateOnly.Name, ["true", "false"]) != "true";
        ActionRequests.Require(connects || dryRun.Value, ValidateOnly.Name, "applies only with 'dryRun'");
        var connectionString = request.ConnectionString;
        if (precondition.Expected is { } expected)
        {
            var stored = await systems.ReadStoredAsync(name.Value, context.RequestAborted);
            var revision = stored?.Revision ?? 0;
            if (!DefinitionRevision.Matches(expected, revision))
            {
                throw new RefusedRequestException(DefinitionWrites.Mismatch(revision));
            }

            // The secrets come from this revision, also with If-Match: *.
            precondition = new Precondition(revision);
            connectionString = WithSecrets(request, stored);
        }

        if (dryRun.Value && await FindMatchAsync(name.Value, connectionString, systems, context.RequestAborted) is { } unchanged)
        {
            return Execute.Nothing(unchanged with { MatchesStored = true });
        }

        if (systems.Find(name.Value) is null && systems.All.Count > MaxSystems)
        {
            throw new RefusedRequestException(new ProblemResult(ApiProblems.LimitReached, $"There are already {MaxSystems} systems."));
        }

        var tested = await TestAsync(name.Value, connectionString, systems, connects);
        if (connects && tested.ReadAt is null
            && !await MayStayUnreadAsync(tested, connectionString, systems, context.RequestAborted))
        {
            throw SystemProblems.Of(tested.Gaps[0]);
        }

        return dryRun.Value
            ? Execute.Nothing(tested)
            : Keep(name.Value, systems.Protector.Protect(connectionString), systems, tested, precondition);
    }

    /// <summary>
    /// An outage must not prevent an edit, such as the withdrawal of an action. Other servers must pass the test, and so
    /// must any change of the connection to a system that works.
    /// </summary>
    private static async Task<bool> MayStayUnreadAsync(
        SystemView tested, string text, SystemSet systems, CancellationToken cancel)
    {
        if (await systems.ReadStoredAsync(tested.Name, cancel) is not { } stored)
        {
            return false;
        }

        if (ConnectionText.Canonical(ConnectionText.TargetOf(text)) == ConnectionText.Canonical(ConnectionText.TargetOf(stored.Value)))
        {
            return true;
        }

        return tested.Freshness == SystemFreshness.Down
            && systems.Find(tested.Name)?.View is { Freshness: SystemFreshness.Down } current
            && current.Address == tested.Address;
    }

    /// <summary>Returns the system if it has an equivalent connection string.</summary>
    private static async Task<SystemView?> FindMatchAsync(string name, string? text, SystemSet systems, CancellationToken cancel)
    {
        var stored = await systems.ReadStoredAsync(name, cancel);
        if (stored is null || string.IsNullOrWhiteSpace(text)
            || ConnectionText.Canonical(stored.Value) != ConnectionText.Canonical(text))
        {
            return null;
        }

        await systems.FollowAsync();
        return systems.Find(name)?.View;
    }

    /// <summary>Stops monitoring an attached system that was added through the API. The attached system itself is not changed.</summary>
    private static Execute<DeletedResponse> DeleteSystem(SegmentName name, Precondition precondition, SystemSet systems)
    {
        RequireKept(name.Value, systems);
        var response = new DeletedResponse(name.Value, systems.Find(name.Value) is not null);
        return Keep(name.Value, null, systems, response, precondition);
    }

    private static Execute<T> Keep<T>(
        string name, string? encrypted, SystemSet systems, T answer, Precondition precondition)
        where T : class => Execute.By(
            async (cluster, headers, context) =>
            {
                var put = SystemSet.Kept.Put(name, encrypted);
                var result = await precondition.ExecuteAsync(put, cluster, headers, context);
                await systems.FollowAsync();
                await systems.RecordPoliciesAsync(CancellationToken.None);
                return result;
            },
            (CommandResult.Done _, LeaseCalendar _) => answer);

    private static string WithSecrets(PutSystemRequest request, Shared<string>? stored)
    {
        Names.RequireText(Field, request.ConnectionString ?? "", MaxConnectionBytes);
        try
        {
            return StoredSecrets.Restore(request.ConnectionString ?? "", stored?.Value ?? "");
        }
        catch (FormatException error)
        {
            throw new InvalidArgumentException(Field, $"'{Field}' {error.Message}.");
        }
    }

    /// <summary>An approver sees the address and what the connection string permits. Other options can contain credentials.</summary>
    private static string WithoutSecrets(string body)
    {
        try
        {
            var address = ConnectionString.Parse(JsonSerializer.Deserialize<PutSystemRequest>(body, ContractJson.Options)?.ConnectionString ?? "");
            var payloads = address["payloads"] ?? PayloadPolicies.Default;
            var shown = $"{address}?allow={string.Join(',', address.List("allow"))}&payloads={payloads}";
            return JsonSerializer.Serialize(new PutSystemRequest(shown), ContractJson.Options);
        }
        catch (Exception error) when (error is FormatException or JsonException)
        {
            throw new InvalidArgumentException("connectionString", "'connectionString' is missing or not valid. Test it to see the reason.");
        }
    }

    private static void RequireKept(string name, SystemSet systems)
    {
        if (!SystemSet.IsName(name))
        {
            throw new InvalidArgumentException("name", $"'name' must have {SystemSet.NameRule}.");
        }

        if (systems.Find(name) is { View.IsKept: false })
        {
            throw new InvalidArgumentException(
                "name", $"'name' must not be a system in the gateway's configuration. Change 'Systems:{name}' there.");
        }
    }

    /// <summary>A second attachment must not reveal what the configuration hides. Another name of the same host is not detected.</summary>
    /// <exception cref="FormatException">The configuration has a stricter policy for one of the hosts.</exception>
    private static void RequireConfiguredPolicy(SystemView added, SystemSet systems)
    {
        string?[] byStrictness = [null, PayloadPolicies.Granted, PayloadPolicies.None];
        var stricter = systems.All.Select(watch => watch.View).FirstOrDefault(view =>
            !view.IsKept && Array.IndexOf(byStrictness, view.Payloads) > Array.IndexOf(byStrictness, added.Payloads)
            && HostsOf(view).Intersect(HostsOf(added), StringComparer.OrdinalIgnoreCase).Any());
        if (stricter is not null)
        {
            throw new FormatException($"must set payloads={stricter.Payloads}, as the configured system '{stricter.Name}' does for the same host");
        }

        static string[] HostsOf(SystemView view) => view.Address.Split('/')[2].Split(',');
    }

    private static async Task<SystemView> TestAsync(string name, string? connectionString, SystemSet systems, bool connects = true)
    {
        Names.RequireText(Field, connectionString ?? "", MaxConnectionBytes);
        try
        {
            await using var watch = systems.Create(name, connectionString ?? "", isKept: true);
            RequireConfiguredPolicy(watch.View, systems);
            if (connects)
            {
                await watch.ReadAsync();
            }

            return watch.View;
        }
        catch (FormatException error)
        {
            throw new InvalidArgumentException(Field, $"'{Field}' {error.Message}.");
        }
    }
}
