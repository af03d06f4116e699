namespace Quorate.Dashboard.Model;

/// <param name="Title">The resource key of its name.</param>
/// <param name="Problems">The number of its objects that have a problem.</param>
internal sealed record SystemTab(string Id, string Title, string Address, int Problems = 0);

/// <param name="Tab">The id of a <see cref="SystemTab"/>.</param>
/// <param name="Item">The object whose own page is open; null on a list.</param>
internal sealed record SystemPlace(string System, string Tab, string? Item);

/// <summary>The home of an attached system, its tabs, and the pages that belong to each tab.</summary>
internal static class SystemTabs
{
    public const string Summary = "summary";
    public const string Queues = "queues";
    public const string Streams = "streams";
    public const string Keys = "keys";
    public const string Servers = "servers";
    public const string Topics = "topics";
    public const string Groups = "groups";
    public const string Brokers = "brokers";
    public const string Locks = "locks";
    public const string Members = "members";

    public const string EnableField = "enable";
    public const string BackField = "back";

    public static string Home(string system) => $"{Addresses.Systems}/{Uri.EscapeDataString(system)}";

    public static string Tab(string system, string tab) => tab switch
    {
        Summary => Home(system),
        Keys => KeyPlaces.Keys(system),
        JobPlaces.Schedules or JobPlaces.Workers => JobPlaces.OfSystem(system, tab),
        _ => $"{Home(system)}/{tab}",
    };

    /// <summary>Opens the system's settings at one value of the option <c>allow</c>.</summary>
    /// <param name="back">The page to return to after saving.</param>
    public static string Enable(string system, string operation, string? back) =>
        Addresses.With(Home(system), (EnableField, operation), (BackField, back));

    public static IReadOnlyList<SystemTab> Of(SystemView system, ProblemsView? problems)
    {
        var objects = (problems.Of(system.Name)?.Items ?? []).DistinctBy(problem => problem.Subject);
        var tabs = objects.Select(problem => TabOf(problem, system.Kind)).ToList();
        return [.. IdsOf(system).Select(id => new SystemTab(id, $"SystemTab.{id}", Tab(system.Name, id), tabs.Count(tab => tab == id)))];
    }

    /// <param name="address">From the root, with its query.</param>
    /// <returns>Null if the page does not belong to an attached system.</returns>
    public static SystemPlace? At(string address)
    {
        var path = address.Split('?', '#')[0].TrimEnd('/');
        var system = Parameter(SystemPlaces.SystemField);
        var view = Parameter("view");
        return (system, path.ToLowerInvariant()) switch
        {
            ({ }, JobPlaces.SystemPage) => new(system, view is JobPlaces.Schedules or JobPlaces.Workers ? view : Queues, null),
            ({ }, KeyPlaces.KeysPage) => new(system, Keys, null),
            ({ }, KeyPlaces.ServerPage) => new(system, Servers, null),
            ({ }, KeyPlaces.StreamPage) => new(system, Streams, Parameter("stream")),
            ({ }, Addresses.JobQueues) => new(system, Queues, Parameter("queue")),
            ({ }, TopicPlaces.TopicPath) => new(system, Topics, Parameter("topic")),
            ({ }, TopicPlaces.GroupPath) => new(system, Groups, Parameter("group")),
            _ => path.Split('/') switch
            {
                ["", "systems", var name] when name != SystemView.Own => new(Uri.UnescapeDataString(name), Summary, null),
                ["", "systems", var name, var tab] when name != SystemView.Own => new(Uri.UnescapeDataString(name), tab, null),
                _ => null,
            },
        };

        string? Parameter(string name) => ObjectAddresses.Parameter(address, name);
    }

    /// <summary>An account with a part of the system is not sent its address, and cannot read its servers.</summary>
    private static IEnumerable<string> IdsOf(SystemView system)
    {
        string[] ids = system.Kind switch
        {
            "redis" => [Summary, Queues, JobPlaces.Schedules, JobPlaces.Workers, Streams, Keys, Servers],
            "kafka" => [Summary, Topics, Groups, Brokers],
            "etcd" => [Summary, Keys, Locks, Members],
            _ => [Summary],
        };
        return system.Address == "" ? ids.Except([Servers, Brokers, Members]) : ids;
    }

    private static string? TabOf(HealthProblem problem, string kind) => (problem.Kind, kind) switch
    {
        _ when ProblemKindInfo.Of(problem.Kind).About == ObjectKind.JobQueue => Queues,
        (ProblemKinds.ReaderStuck or ProblemKinds.ReaderBehind, "kafka") => Groups,
        _ => null,
    };
}
