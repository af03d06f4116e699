using Quorate.Core.StateMachine.Audit;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Reads the option <c>payloads</c> of the attached systems.</summary>
internal interface IPayloadPolicies
{
    /// <param name="otherwise">The result if the system does not exist, or this gateway cannot open it.</param>
    /// <returns>One of <see cref="PayloadPolicies"/>; null if it is <c>open</c>.</returns>
    string? PolicyOf(string system, string? otherwise);

    /// <summary>
    /// The policy for payloads that can outlive their system: its current one, or the last one before it was removed.
    /// </summary>
    /// <param name="recorded">The policy when the payloads were stored. It applies if the removed system has no last policy.</param>
    string? LastPolicyOf(string system, string? recorded);
}

/// <summary>
/// Decides whether a caller may read the payloads of one object in an attached system. REST, the hub and approvals share it.
/// </summary>
/// <param name="region">The services of the region that has the system.</param>
/// <param name="name">The topic, queue, key or channel; null if the payloads can belong to any object of the system.</param>
internal sealed class PayloadAccess(HttpContext context, IServiceProvider region, string system, string? name)
{
    /// <summary>
    /// All reads have one operation in the audit log, so that the reads of an object are coalesced across REST and the hub.
    /// </summary>
    public const string Operation = "readPayloads";

    /// <summary>Null if the payloads are open.</summary>
    public string? Policy { get; private init; } = region.GetService<IPayloadPolicies>()?.PolicyOf(system, null);

    /// <summary>Whether the response is limited to the objects that the caller may read.</summary>
    public bool IsOfReadableObjects { get; init; }

    public bool IsHidden => Policy is not null && !Reads(name) && !(IsOfReadableObjects && ReadsAllReadableObjects());

    /// <summary>For the payloads of one of the cluster's own objects, which always need the grant.</summary>
    public static PayloadAccess OfOwn(HttpContext context, string name) =>
        new(context, context.RequestServices, SystemView.Own, name) { Policy = PayloadPolicies.Granted };

    /// <summary>For payloads that the gateway has stored. <see cref="IPayloadPolicies.LastPolicyOf"/> applies to them.</summary>
    public static PayloadAccess OfStored(
        HttpContext context, IServiceProvider region, string system, string? name, string? recorded) =>
        new(context, region, system, name) { Policy = region.GetService<IPayloadPolicies>()?.LastPolicyOf(system, recorded) };

    /// <param name="what">What would reveal payloads, as the subject of a sentence.</param>
    /// <exception cref="RefusedRequestException">The payloads are hidden from the caller.</exception>
    public void Require(string what = "This request")
    {
        if (IsHidden)
        {
            throw Denial(what);
        }
    }

    /// <param name="what">As in <see cref="Require"/>.</param>
    public RefusedRequestException Denial(string what)
    {
        var scope = name is null ? system : $"{system}/{name}";
        var rule = Policy == PayloadPolicies.None
            ? "No account may read them."
            : $"Ask an administrator for a role that grants read on '{scope}' in {AccessAreas.Payloads}.";
        var problem = new ProblemResult(
            AccessProblems.NotAllowed, $"{what} would reveal payloads, and the system '{system}' has payloads={Policy}. {rule}");
        return new RefusedRequestException(problem.With("area", AccessAreas.Payloads).With("level", AccessLevels.Read));
    }

    /// <summary>Audits a read that needed a grant. The reporter coalesces equal reads.</summary>
    /// <param name="resource">The object's path below the API's root.</param>
    /// <param name="parts">The paths of the objects of a read across objects.</param>
    public void NoteRead(string resource, IEnumerable<string>? parts = null)
    {
        if (Policy is not null && context.Caller() is { } caller)
        {
            var read = new AuditContext(
                caller.Account, caller.SignedIn.Credential, caller.AddressIn(context), "",
                AccessLevels.Read, Operation, resource);
            region.GetRequiredService<IAuditReporter>().Note(read.WithParts(parts ?? []), IAuditReporter.Done, null);
        }
    }

    public bool Reads(string? other) => PayloadPolicies.Allows(Policy, context.Rights().View.Grants, system, other);

    private bool ReadsAllReadableObjects()
    {
        var grants = context.Rights().View.Grants.Where(grant => grant.AllowsPartOfSystem(AccessLevels.Read, system)).ToList();
        return grants.Count > 0 && grants.TrueForAll(grant => Reads(SystemRights.ObjectPrefixOf(grant)));
    }
}
