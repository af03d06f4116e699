namespace Quorate.Dashboard.Model;

/// <summary>Where in the console something is done about a problem.</summary>
public static class ProblemPlaces
{
    /// <summary>The page that counts it; <see cref="Addresses.Overview"/> for kinds that a newer gateway invented.</summary>
    public static string PageOf(string kind) => ProblemKindInfo.Of(kind).Page;

    /// <summary>The page, with the affected object open if the page has a panel for it.</summary>
    public static string AddressOf(HealthProblem problem) => AddressOf(problem, wave: null);

    /// <param name="wave">When the wave of failures of the problem's incident began.</param>
    internal static string AddressOf(HealthProblem problem, DateTimeOffset? wave) =>
        AddressOf(problem, problem.Target, problem.Info.Page, wave);

    /// <summary>Whether the server's page, with its memory, clients and persistence, explains a problem of a Redis.</summary>
    internal static bool IsOfServer(HealthProblem problem) =>
        problem.Kind == ProblemKinds.SystemDegraded && SystemCauses.IsOfServer(problem.Cause);

    /// <summary>The words of a link to the place of a problem, or to the list if there are many.</summary>
    internal static string ActionOf(this Text text, HealthProblem problem, bool isList = false) =>
        (PageOf(problem.Kind), isList) switch
    {
        (_, false) when IsOfServer(problem) => text["Board.ViewServer"],
        (Addresses.Leaders, _) when problem.Kind == ProblemKinds.SystemDegraded => text["Problems.Act.systems"],
        (Addresses.Queues, true) => text["Board.ViewQueues"],
        (Addresses.Locks, true) => text["Board.ViewLocks"],
        var (page, _) => text[$"Problems.Act.{page[1..]}"],
    };

    private static string AddressOf(HealthProblem problem, ProblemTarget target, string page, DateTimeOffset? wave) =>
        (problem.Info.About, page, target.Subject) switch
    {
        (ObjectKind.Conflict or ObjectKind.Reader, _, { } id) => SystemPlaces.Of(target.Facet!, open: id),
        (ObjectKind.System, Addresses.Systems, { } system) => SystemTabs.Home(system),
        (ObjectKind.System, _, not null) when IsOfServer(problem) =>
            KeyPlaces.Server(target.System, problem.Evidence.System?.Server),
        (ObjectKind.System, _, not null) => Addresses.With(page, ("filter", target.System)),
        (ObjectKind.JobQueue, _, { } id) when problem.Kind == ProblemKinds.JobsFailed =>
            JobPlaces.Of(id, problem, wave),
        (ObjectKind.JobQueue, _, { } id) when problem.Evidence.Jobs is { Ready: 0, Reserved: > 0 } =>
            Addresses.JobQueue(id, JobStates.Reserved),
        (ObjectKind.JobQueue, _, { } id) => Addresses.JobQueue(id, JobStates.Ready),
        (ObjectKind.Queue, _, { } queue) when problem.Kind == ProblemKinds.DeadLetters =>
            JobPlaces.InWave(Addresses.Queue(queue, MessageStates.Dead), wave ?? problem.Failures?.NewSince),
        (ObjectKind.Queue, _, { } queue) => Addresses.Queue(queue),
        (ObjectKind.Member, _, { } member) => Addresses.ConsensusMember(member),
        (ObjectKind.Node, _, { } node) => Addresses.Node(node),
        (ObjectKind.Lock, _, { } name) => Addresses.Lock(name),
        (ObjectKind.Link, _, { } link) => Addresses.With(page, ("link", link)),
        (ObjectKind.Region, Addresses.Replication, { } region) => Addresses.Regions(region),
        (_, Addresses.Conflicts, { } collection) when problem.Kind == ProblemKinds.DocumentsBlocked =>
            Addresses.With(page, ("status", ConflictStatuses.Open), ("collection", collection)),
        (_, Addresses.Conflicts, _) => Addresses.With(page, ("status", ConflictStatuses.Open)),
        (_, Addresses.TaskQueues, { } queue) => Addresses.TaskQueue(queue),
        (_, Addresses.Ledger, { } account) => Addresses.LedgerAccount(account),
        (_, Addresses.Elections, { } name) => Addresses.Election(name),
        _ when problem.Kind == ProblemKinds.RunsStuck => Addresses.With(page, ("status", RunStatuses.Stuck)),
        (_, Addresses.Workflows, { } name) => Addresses.With(page, ("status", RunStatuses.Failed), ("workflow", name)),
        _ when problem.Kind == ProblemKinds.ChannelFailing => Addresses.With(page, ("view", "channels")),
        _ => page,
    };
}
