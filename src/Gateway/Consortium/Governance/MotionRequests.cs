using System.Diagnostics.CodeAnalysis;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.Quotas;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Converts the body of a motion to its command. The state validates the command again; these checks provide the messages.</summary>
internal static class MotionRequests
{
    public const string NameRule = "must be 1 to 64 letters, digits, '.', '_' or '-', beginning with no symbol";

    private const string Changes = "admit, update, remove, setPolicy, deletePolicy, quotaBytes, format, openLink, resumeLink, closeLink";

    /// <exception cref="InvalidArgumentException">The request is not valid.</exception>
    /// <exception cref="RefusedRequestException">The change conflicts with the current members or policies.</exception>
    public static Command ToCommand(MotionRequest request, ClusterState state, IConsortium keys, DateTimeOffset now)
    {
        object?[] changes =
        [
            request.Admit, request.Update, request.Remove, request.SetPolicy, request.DeletePolicy, request.QuotaBytes, request.Format,
            request.OpenLink, request.ResumeLink, request.CloseLink,
        ];
        Require(changes.Count(change => change is not null) == 1, "body", $"must have exactly one of {Changes}");
        var roster = state.Consortium.Roster;
        return request switch
        {
            { Admit: { } spec } => ForStake(Admit(spec, roster, keys), "admit", spec.Weight, state),
            { Update: { } update } => ForStake(Update(update, roster, keys), "update", update.Weight, state),
            { Remove: { } name } => roster.Members.Count > 1
                ? new MemberRemove(Member(roster, name, "remove").Name)
                : throw Conflict("remove", "The last member cannot be removed."),
            { SetPolicy: { } policy } => SetPolicy(policy, roster),
            { DeletePolicy: { } scope } => state.Consortium.Policies.Any(policy => (policy.Area, policy.Prefix) == (scope.Area, scope.Prefix))
                ? new PolicyDelete(scope.Area, scope.Prefix)
                : throw Conflict("deletePolicy", $"There is no policy for area '{scope.Area}' and prefix '{scope.Prefix}'."),
            { QuotaBytes: { } bytes } => new QuotaSet(InRange(bytes, QuotaSet.MinVotedBytes, QuotaSet.MaxVotedBytes, "quotaBytes")),
            { OpenLink: { } link } => ClusterLinkMotions.Open(link, state, ClusterLinkProofs.GenesisHashOf(keys.Cluster)),
            { ResumeLink: { } link } => ClusterLinkMotions.Resume(link, state, now),
            { CloseLink: { } link } => ClusterLinkMotions.Close(link, state),
            _ => request.Format > state.Formats.Version && request.Format <= FormatTable.Newest
                ? new FormatRaise(request.Format.Value)
                : throw Conflict(
                    "format", $"The log has format {state.Formats.Version}, which can only be raised, and this gateway supports up to {FormatTable.Newest}."),
        };
    }

    /// <summary>The same command as from <see cref="ToCommand"/>, without the checks that fail once it has been applied.</summary>
    public static Command ToRetriedCommand(MotionRequest request, ClusterState state, IConsortium keys, DateTimeOffset now) =>
        request switch
        {
            { Admit: { } spec } => ForStake(Put("admit", spec, state.Consortium.Roster, keys), "admit", spec.Weight, state),
            { Remove: { } name } => new MemberRemove(Names.Require("remove", name)),
            { DeletePolicy: { Area: { } area, Prefix: { } prefix } } => new PolicyDelete(area, prefix),
            { ResumeLink: { } link } => new ClusterLinkResume(link),
            { Format: int format } when format > 0 => new FormatRaise(format),
            _ => ToCommand(request, state, keys, now),
        };

    private static MemberPut Admit(MemberSpec spec, Roster roster, IConsortium keys)
    {
        Require(spec.Name is not null && Roster.IsName(spec.Name), "admit.name", NameRule);
        return roster.Get(spec.Name) is null
            ? Put("admit", spec, roster, keys)
            : throw Conflict("admit.name", $"'{spec.Name}' is already a member. Use 'update' to change it.");
    }

    private static MemberPut Update(MemberUpdate update, Roster roster, IConsortium keys)
    {
        var old = MotionViews.SpecOf(Member(roster, update.Name, "update.name"), keys);
        Require(update != new MemberUpdate(update.Name), "update", "must have at least one of organization, key, weight, gatewayKeys");
        MemberSpec spec = new(
            old.Name, update.Organization ?? old.Organization, update.Key ?? old.Key, update.Weight ?? old.Weight, update.GatewayKeys ?? old.GatewayKeys);
        return Put("update", spec, roster, keys);
    }

    private static MemberPut Put(string at, MemberSpec spec, Roster roster, IConsortium keys)
    {
        var member = new ConsortiumMember(
            spec.Name,
            Names.Require($"{at}.organization", spec.Organization),
            InRange(spec.Weight ?? 1, 1, Roster.MaxWeight, $"{at}.weight"),
            KeyOf(spec.Key, $"{at}.key"),
            [.. (spec.GatewayKeys ?? []).Select(key => KeyOf(key, $"{at}.gatewayKeys")).Order(StringComparer.Ordinal)]);
        return new Roster(roster.Members.Where(other => other.Name != member.Name).Append(member)).InvalidField switch
        {
            null => new MemberPut(member),
            "members" => throw Conflict(at, $"A cluster can have at most {Roster.MaxMembers} members."),
            "key" => throw Conflict($"{at}.key", "A key can be used only once, by one member."),
            "gatewayKeys" => throw Invalid($"{at}.gatewayKeys", $"must have at most {Roster.MaxGatewayKeys} keys"),
            var field => throw Invalid($"{at}.{field}", "is too long or contains a control character"),
        };

        string KeyOf(string? peerId, string field) => keys.KeyOf(peerId ?? "") ?? throw Invalid(field, $"must be a peer id (12D3KooW…), but has '{peerId}'");
    }

    /// <summary>With proof of stake, a motion sets no weight, and cannot bring back a slashed key.</summary>
    private static MemberPut ForStake(MemberPut put, string at, long? weight, ClusterState state)
    {
        if (state.Consortium.Stake is not { } stake)
        {
            return put;
        }

        Require(weight is null, $"{at}.weight", "cannot be set with proof of stake, where the member's bond determines the weight");
        return stake.Slashings.Any(slashing => slashing.Keys.Intersect(put.Member.Keys).Any())
            ? throw Conflict($"{at}.key", "A slashed key cannot be admitted again. The member must create a new one.")
            : new(put.Member with { Weight = MemberPut.WeightFromStake });
    }

    private static PolicyPut SetPolicy(PolicySpec policy, Roster roster)
    {
        Require(MemberPolicy.Areas.Contains(policy.Area), "setPolicy.area", $"must be one of {string.Join(", ", MemberPolicy.Areas)}, but is '{policy.Area}'");
        Require(policy.Prefix is not null, "setPolicy.prefix", "must be a string");
        Names.RequireText("setPolicy.prefix", policy.Prefix, Names.MaxBytes);
        Require(policy.Members is not null, "setPolicy.members", "must list members, or be empty for all members");

        // In one order, so that members who propose the same policy vote for the same bytes.
        string[] members = [.. policy.Members.Select(name => Member(roster, name, "setPolicy.members").Name).Order(StringComparer.Ordinal)];
        Require(members.Distinct().Count() == members.Length, "setPolicy.members", "lists a member twice");
        InRange(policy.Required, 1, members is [] ? roster.Members.Count : members.Length, "setPolicy.required");
        return new(new MemberPolicy(policy.Area, policy.Prefix, members, policy.Required));
    }

    private static ConsortiumMember Member(Roster roster, string? name, string field) => roster.Get(Names.Require(field, name))
        ?? throw Conflict(field, $"'{name}' is not a member. The members are {string.Join(", ", roster.Members.Select(member => member.Name))}.");

    public static long InRange(long value, long min, long max, string field) =>
        value >= min && value <= max ? value : throw Invalid(field, FormattableString.Invariant($"must be {min:N0} to {max:N0}, but is {value:N0}"));

    public static void Require([DoesNotReturnIf(false)] bool holds, string field, string rule)
    {
        if (!holds)
        {
            throw Invalid(field, rule);
        }
    }

    private static InvalidArgumentException Invalid(string field, string rule) => new(field, $"'{field}' {rule}.");

    public static RefusedRequestException Conflict(string field, string detail) =>
        new(new ProblemResult(ConsortiumRoutes.MotionConflict, detail) { Field = field });
}
