using System.Runtime.CompilerServices;
using Quorate.Core.StateMachine.Procedures;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The permissions that a procedure declares.</summary>
internal static class ProcedureGrants
{
    private const int MaxGrants = 32;

    private static readonly string[] Areas = [AccessAreas.Keys, AccessAreas.Counters, AccessAreas.Queues, AccessAreas.Locks, AccessAreas.Ledger];
    private static readonly ConditionalWeakTable<Procedure, Rights> Parsed = [];

    /// <exception cref="RefusedRequestException">The procedure declares grants, and none of them allows the access.</exception>
    public static void RequireAccess(Procedure procedure, string area, string level, string name)
    {
        if (!Allow(procedure, area, level, name))
        {
            throw new RefusedRequestException(new ProblemResult(
                AccessProblems.NotAllowed,
                $"The grants of procedure '{procedure.Name}' ({string.Join(", ", procedure.Grants)}) do not allow it to {level} '{name}' in {area}. "
                    + $"To allow it, store the procedure with a grant such as {Rights.Text(new(area, level, name))}.")
                .With("area", area).With("level", level));
        }
    }

    public static bool Allow(Procedure procedure, string area, string level, string name) =>
        procedure.Grants.Count == 0
            || Parsed.GetValue(procedure, static each => new Rights(null, [], ViewOf(each))).Allows(area, level, name);

    public static AccessGrant[] ViewOf(Procedure procedure) => [.. procedure.Grants.Select(Rights.Parse)];

    /// <returns>The grants as the replicated state stores them.</returns>
    /// <exception cref="InvalidArgumentException">A grant is not valid.</exception>
    /// <exception cref="RefusedRequestException">The author does not hold a grant.</exception>
    public static string[] Require(IReadOnlyList<AccessGrant>? grants, Rights author) => grants?.Count > MaxGrants
        ? throw new InvalidArgumentException("grants", $"'grants' must have at most {MaxGrants} items, but has {grants.Count}.")
        : [.. (grants ?? []).Select((grant, index) => Require(grant, $"grants[{index}]", author))];

    private static string Require(AccessGrant? grant, string field, Rights author)
    {
        if (grant is not { Area: not null, Level: not null, Prefix: not null })
        {
            throw new InvalidArgumentException(field, $"'{field}' must have an area, a level and, optionally, a prefix.");
        }

        if (!Areas.Contains(grant.Area))
        {
            throw new InvalidArgumentException($"{field}.area", $"'{field}.area' must be one of {string.Join(", ", Areas)}, but is '{grant.Area}'.");
        }

        if (grant.Level is not (AccessLevels.Read or AccessLevels.Write))
        {
            throw new InvalidArgumentException($"{field}.level", $"'{field}.level' must be read or write, but is '{grant.Level}'.");
        }

        Names.RequireText($"{field}.prefix", grant.Prefix, Names.MaxBytes);
        author.Require(grant.Area, grant.Level, grant.Prefix.Length == 0 ? null : grant.Prefix);
        return Rights.Text(grant);
    }
}
