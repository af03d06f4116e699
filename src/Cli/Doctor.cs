using System.IO.Compression;
using Quorate.Core.StateMachine.Formats;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Checks the way to the cluster, and adds what the gateway's own rules have found.</summary>
internal sealed class Doctor(Call call)
{
    private const string Ok = "ok";

    private static readonly Option<string> Bundle = Flag<string>(
        "--bundle", "Also write a support bundle to this zip file. It contains names, but no values or secrets.");

    private readonly List<Finding> _findings = [];
    private readonly Dictionary<string, object> _read = [];

    public static Command Create() =>
        new Command("doctor", "Checks the cluster and suggests fixes. Exits with 1 if a problem is critical.") { Bundle }
            .Runs(call => new Doctor(call).RunAsync());

    private async Task RunAsync()
    {
        var (client, stop) = (call.Client, call.Stop);
        if (await ReadAsync("sign-in", client.GetIdentityAsync(stop)) is { } identity)
        {
            Note(
                "sign-in", identity.Account is not null, ProblemSeverities.Warning,
                identity.Account is { } account ? $"Authenticated as {account}." : "Authentication is disabled: every caller has full access.",
                "Remove Auth:Mode=None.");
            await CheckClusterAsync(client, stop);
        }

        call.PrintTable(_findings, ["CHECK", "RESULT", "FINDING", "WHAT TO DO"], _findings.Select(each => new object?[] { each.Check, each.Result, each.Message, each.Advice }));
        call.Exit = _findings.Exists(each => each.Result == ProblemSeverities.Critical) ? Exit.Failed : Exit.Done;
        if (call.Get(Bundle) is { } path)
        {
            await PrivateFile.ReplaceAsync(path, WriteBundleAsync);
        }
    }

    private async Task WriteBundleAsync(Stream file)
    {
        await using var zip = new ZipArchive(file, ZipArchiveMode.Create, leaveOpen: true);
        foreach (var (name, answer) in _read.Append(new("findings", _findings)))
        {
            await using var entry = new StreamWriter(zip.CreateEntry($"{name}.json").Open());
            await entry.WriteAsync(JsonText.Of(answer));
        }
    }

    private static string QuorumAdvice(Topology cluster) => cluster switch
    {
        { IsStalled: true } => "Follow the advice of the problem 'no_quorum'.",
        { Consortium: not null } =>
            "Contact the members that are not healthy ('quorate status'), or admit more ('quorate consortium admit').",
        _ => "Start the nodes that are down, and repair the others and their links ('quorate status'), "
            + "or add nodes ('quorate members add').",
    };

    private async Task CheckClusterAsync(QuorateClient client, CancellationToken stop)
    {
        if (await ReadAsync("cluster", client.GetClusterAsync(stop)) is not { } cluster)
        {
            return;
        }

        var skew = (DateTimeOffset.UtcNow - cluster.At).Duration();
        Note(
            "quorum", cluster is { HasQuorum: true, FaultTolerance: > 0 }, cluster.HasQuorum ? ProblemSeverities.Warning : ProblemSeverities.Critical, ClusterCommands.Summary(cluster),
            QuorumAdvice(cluster));
        Note(
            "clock", skew.TotalSeconds < 5, ProblemSeverities.Warning,
            $"The clocks of this machine and the gateway differ by {skew.TotalSeconds:0} s.", "Run NTP on both.");
        if (cluster.HasQuorum && await ReadAsync("consistency", client.CheckConsistencyAsync(stop)) is { } report)
        {
            Note(
                "consistency", report.Consistent is not false, ProblemSeverities.Critical,
                $"Compared the state of {report.Nodes.Count(node => node.Hash is not null)} nodes at index {report.Index}.",
                "The states differ. Take a backup, then restart the divergent node with an empty data directory.");
        }

        var settings = await ReadAsync("settings", client.GetSettingsAsync(stop));
        if (int.TryParse(settings?.Items.FirstOrDefault(setting => setting.Key == "format")?.Value, out var format))
        {
            Note(
                "upgrade", format >= FormatTable.Newest, ProblemSeverities.Info, $"The log format is {format}; this version supports {FormatTable.Newest}.",
                cluster.Consortium is null
                    ? "Upgrade all nodes and gateways. When you no longer need to downgrade, remove --format."
                    : $"When all members are upgraded, vote with 'quorate consortium format {FormatTable.Newest}'.");
        }

        AddProblems(await ReadAsync("problems", client.GetProblemsAsync(stop)) ?? ProblemsView.None);
        var dormant = await CountDormantAsync(SystemFacets.Queues) + await CountDormantAsync(SystemFacets.Lag);
        if (dormant > 0)
        {
            var message = dormant == 1 ? "1 problem is dormant." : $"{dormant} problems are dormant.";
            _findings.Add(new("dormant", ProblemSeverities.Info, message, "Review Queues and Lag in the console."));
        }

        if (call.Get(Bundle) is not null)
        {
            await ReadAsync("beliefs", client.GetBeliefsAsync(stop));
            await ReadAsync("timeline", client.GetTimelineAsync(cancellation: stop));
        }
    }

    /// <summary>The further items include the new problems that the longest-lasting of their kind would hide.</summary>
    private void AddProblems(ProblemsView problems)
    {
        List<HealthProblem> listed = [.. problems.Items, .. problems.FurtherItems ?? []];
        _findings.AddRange(listed.Select(each => new Finding(each.Kind, each.Severity, each.Message, each.Advice)));
        var omitted = problems.Counts.Sum(each => each.Count) - listed.Count;
        if (omitted > 0)
        {
            var message = omitted == 1 ? "1 similar problem is not listed." : $"{omitted} similar problems are not listed.";
            _findings.Add(new("omitted", ProblemSeverities.Info, message, "Review Incidents in the console."));
        }
    }

    /// <summary>Dormant problems never change the exit code, so neither does a failure to count them.</summary>
    private async Task<int> CountDormantAsync(string facet)
    {
        try
        {
            return (await call.Client.GetFacetSummaryAsync(facet, cancellation: call.Stop)).Dormant?.Problems ?? 0;
        }
        catch (Exception error) when (ExitException.CodeOf(error) is not null)
        {
            return 0;
        }
    }

    private void Note(string check, bool holds, string severity, string message, string advice) => _findings.Add(new(check, holds ? Ok : severity, message, holds ? null : advice));

    private async Task<T?> ReadAsync<T>(string check, Task<T> answer)
        where T : class
    {
        try
        {
            return (T)(_read[check] = await answer);
        }
        catch (Exception error) when (ExitException.CodeOf(error) is { } code)
        {
            Note(check, holds: false, ProblemSeverities.Critical, error.Message, code == Exit.Denied
                ? "Get a token with read access to the cluster, then run 'quorate login'."
                : "Check the address ('quorate context') and that the gateway is running. 'quorate dev' starts a local one.");
            return null;
        }
    }

    private sealed record Finding(string Check, string Result, string Message, string? Advice);
}
