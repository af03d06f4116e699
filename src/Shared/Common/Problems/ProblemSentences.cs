namespace Quorate.Common.Problems;

/// <summary>Produces the English message of a problem from its kind, its object and its evidence.</summary>
internal static partial class ProblemSentences
{
    /// <param name="now">Adds the age of the last failure. A sentence in the past has no time to count it from.</param>
    public static string Of(HealthProblem problem, Tense tense, DateTimeOffset? now = null)
    {
        if (problem.Evidence.Recorded is { } recorded)
        {
            return tense[recorded.Present, recorded.Past];
        }

        // A later release can add a kind, or a family of evidence.
        if (OfEvidence(problem, tense) is not { } sentence)
        {
            return problem.Message;
        }

        if (problem.Failures is null || RetryWave.IsIn(problem))
        {
            return sentence;
        }

        return FailureSentences.Continue(sentence, problem, now);
    }

    private static string? OfEvidence(HealthProblem problem, Tense tense)
    {
        var kind = problem.Kind;
        var name = problem.Object.Name;
        var evidence = problem.Evidence;
        return evidence switch
        {
            { Quorum: { } quorum } => OfQuorum(kind, quorum, tense),
            { Node: { } node } => OfNode(kind, name, node, tense),
            { Cluster: { } cluster } => OfCluster(kind, cluster, tense),
            { Consensus: { } consensus } => OfConsensus(kind, consensus, tense),
            { Member: { } member } => OfMember(kind, name, member, tense),
            { Link: { } link } => OfLink(kind, name, link, tense),
            { Queue: { } queue } => OfQueue(kind, name, queue, tense),
            { Lock: { } held } => OfLock(name, held, tense),
            { Replication: { } replication } => OfReplication(kind, name, replication, tense),
            { Application: { } application } => OfApplication(kind, name, application, tense),
            { Gateway: { } gateway } => OfGateway(kind, name, gateway, tense),
            { System: { } system } => OfSystem(kind, problem.Object, system, tense),
            { Lag: { HasNeverCommitted: true, OpenTransactionAt: null } lag } => OfUncommitted(problem.Object, lag, tense),
            { Lag: { } lag } => OfLag(kind, problem.Object, lag, tense),
            { Jobs: { } jobs } => OfJobs(kind, problem.Object, jobs, tense),
            { Series: { } series } => OfSeries(problem.Object, series, tense),
            _ => null,
        };
    }
}
