using Microsoft.AspNetCore.Routing;
using Quorate.Core.StateMachine.Approvals;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Proposals;

namespace Quorate.Server.Security.Approvals;

/// <summary>Which operations need more than one person.</summary>
internal sealed class ApprovalRules(IConfiguration configuration, TimeProvider time)
{
    /// <summary>With these one could make a second person of oneself: they are held up as soon as anything is.</summary>
    private static readonly string[] MakePeople = ["putAccount", "putRole", "issueToken", "invite"];

    /// <summary>Attaching a system again with another <c>allow</c> would permit data operations that do what an action does.</summary>
    private static readonly string[] AttachSystems = ["putSystem"];

    /// <summary>By their ids in the description of the API.</summary>
    public IReadOnlySet<string> Operations { get; } =
        GatewaySettings.ApprovalOperations.Read(configuration) is [_, ..] named
            ? named.Concat(MakePeople).Concat(named.Contains("actOnSystem") ? AttachSystems : []).ToHashSet(StringComparer.Ordinal)
            : [];

    /// <summary>Who may agree, as <see cref="Caller.Person"/> has them; empty: everybody else who may do it himself.</summary>
    public IReadOnlyList<string> Voters { get; } = GatewaySettings.ApprovalVoters.Read(configuration);

    public int Quorum { get; } = (int)GatewaySettings.ApprovalQuorum.Read(configuration);

    public static TimeSpan Patience { get; } = TimeSpan.FromMinutes(15);

    /// <summary>By the wall clock: the time of leases, which removes an approval, stands still while there is no quorum.</summary>
    public static DateTimeOffset EndOf(Approval approval) => Times.Of(approval.CreatedAt) + Patience;

    public bool IsOver(Approval approval) => EndOf(approval) <= time.GetUtcNow();
}

internal static class ApprovalFeature
{
    public static WebApplicationBuilder AddApprovals(this WebApplicationBuilder builder)
    {
        builder.Services.AddSingleton<ApprovalRules>().AddRoutes(ApprovalEndpoints.Map).AddResults(ApprovalEndpoints.ProblemOf, ApprovalEndpoints.OutcomeOf);
        builder.Services.AddSingleton<EndedApprovals>()
            .AddSingleton<IMirrorObserver>(provider => provider.GetRequiredService<EndedApprovals>());
        builder.Services.AddRoutes(ProposalEndpoints.Map).AddResults(ProposalEndpoints.ProblemOf, ProposalEndpoints.OutcomeOf);
        return builder;
    }

    /// <summary>Puts the gate before the handlers that the configuration names. Call it before what finds their region, which then comes first.</summary>
    public static TBuilder WaitsForApprovals<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            var rules = endpoint.ApplicationServices.GetRequiredService<ApprovalRules>();
            if (endpoint.Metadata.OfType<IEndpointNameMetadata>().Any(name => rules.Operations.Contains(name.EndpointName)))
            {
                endpoint.RequestDelegate = new ApprovalGate(endpoint.RequestDelegate!, rules).InvokeAsync;
            }
        });
        return endpoints;
    }

    /// <summary>Call it once all routes are there.</summary>
    /// <exception cref="StartupException">The configuration names what is no operation, or what nobody could agree to.</exception>
    public static void CheckApprovals(this WebApplication app)
    {
        var (rules, errors) = (app.Services.GetRequiredService<ApprovalRules>(), new List<string>());
        var known = rules.Operations.Count == 0 ? [] : ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints)
            .Where(CanBeHeld)
            .Select(endpoint => endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName).ToHashSet();
        errors.AddRange(rules.Operations.Where(operation => !known.Contains(operation)).Select(operation =>
            $"{GatewaySettings.ApprovalOperations.Key} contains '{operation}', which cannot require approval. "
            + $"Supported operations: {string.Join(", ", known.Order(StringComparer.Ordinal))}."));
        if (rules.Voters.Count > 0 && rules.Voters.Count < rules.Quorum)
        {
            errors.Add($"{GatewaySettings.ApprovalQuorum.Key} must be from 1 to the number of {GatewaySettings.ApprovalVoters.Key}, but is {rules.Quorum}.");
        }

        if (rules.Operations.Count > 0 && !GatewayConfiguration.AsksWhoItIs(app.Configuration))
        {
            errors.Add($"{GatewaySettings.ApprovalOperations.Key} requires authentication: "
                + $"with {GatewayConfiguration.ModeKey}={GatewayConfiguration.None}, the requester and the approver cannot be distinguished.");
        }

        if (rules.Operations.Count > 0)
        {
            errors.AddRange(ProviderConfiguration.AmbiguousSubjects(app.Configuration).Select(key =>
                $"{GatewaySettings.ApprovalOperations.Key} requires {key}=oid with Entra ID. "
                + "Otherwise one person can count as both the requester and an approver."));
        }

        if (errors.Count > 0)
        {
            throw new StartupException(errors);
        }
    }

    /// <summary>Ordinary writes cannot: a transaction or a batch does the same.</summary>
    private static bool CanBeHeld(Endpoint endpoint) => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods.Contains(HttpMethods.Get) == false && endpoint.Metadata.GetMetadata<HasSecrets>() is not { Summarize: null }
        && (endpoint.Metadata.GetMetadata<Need>() is { Level: AccessLevels.Manage } or { Area: AccessAreas.Access } || endpoint.Metadata.GetMetadata<RevisionOf>() is not null);
}
