using Quorate.Core.StateMachine.Elections;
using Quorate.Gateway.Operations.Health.Resting;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Primitives.Elections;

namespace Quorate.Gateway.Operations.Health.Rules;

/// <summary>An election that has lost its leader.</summary>
internal sealed record Vacancy(string Name, string LastLeader, DateTimeOffset Since);

/// <summary>The elections of applications.</summary>
internal sealed class ElectionRules(ClusterClient cluster) : IRuleArea
{
    private readonly StateIndex<ElectionState, Vacancy> _vacant =
        new(cluster, ObjectTables.Elections, each => each.Name);

    public AreaFacts? Read(DateTimeOffset now) =>
        cluster.IsReplaying ? null : new Facts(_vacant.Read((election, _) => VacancyOf(election)));

    [Finds(ProblemKinds.ElectionVacant)]
    public static IEnumerable<Finding> Vacant(Facts facts) =>
        from vacancy in facts.Judged
        let evidence = new ProblemEvidence { Application = new() { LastLeader = vacancy.LastLeader } }
        let hours = (facts.Now - vacancy.Since).TotalHours
        select new Finding(ProblemTarget.Named(vacancy.Name), evidence, Since: vacancy.Since, Measure: hours);

    /// <summary>
    /// A leader that resigned has ended its work deliberately. An internal election has a rule for its own work.
    /// </summary>
    private static Vacancy? VacancyOf(ElectionState election)
    {
        if (election is not { Leader: null, Past: [.., { Cause: not TermEnd.Resigned } last] }
            || ElectionViews.IsInternal(election))
        {
            return null;
        }

        return new(election.Name, last.Leader, DateTimeOffset.FromUnixTimeMilliseconds(last.To.UnixMs));
    }

    public sealed record Facts(SortedByName<Vacancy> All) : ObjectFacts<Vacancy>(All)
    {
        public override string Facet => SystemFacets.Leaders;

        /// <summary>The threshold counts the hours of the vacancy.</summary>
        public override DateTimeOffset DueAt(string name, bool hasVerdict, DateTimeOffset now)
        {
            var since = All.Find(name)!.Since;
            return since.AddHours(Math.Floor((now - since).TotalHours) + 1).AddSeconds(1);
        }
    }
}
