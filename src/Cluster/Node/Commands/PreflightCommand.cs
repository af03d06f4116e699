using System.CommandLine;
using System.Security.Cryptography;
using Quorate.Contracts;
using Quorate.Node.Access;
using Quorate.Node.Health;
using Quorate.Node.Transport;
using Command = System.CommandLine.Command;

namespace Quorate.Node.Commands;

/// <summary>
/// The hook that the Helm chart runs before an upgrade or a rollback. It runs in the image that is about to be deployed, so it
/// also proves that this version accepts the options and can read the cluster's state.
/// </summary>
internal sealed class PreflightCommand
{
    private const string NoLeader = "no leader was found. Nothing was changed. If nodes are ready, they do not accept the secret "
        + "or the CA of this revision: rotate those in the secret that the nodes use. If no node is ready, use "
        + "'helm upgrade --install' with the wanted values, which then skips this check.";

    /// <summary>Long enough for an election, or for a node that is restarting.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <summary>The command loads the whole state, as a gateway does.</summary>
    private static readonly TimeSpan LoadLimit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    private readonly RunOptions _node = new();
    private readonly Option<bool> _lead = new("--lead") { Description = "Afterwards, transfers leadership to the node in --id." };
    private readonly Option<bool> _noRestart = new("--no-restart") { Description = "The change restarts no node." };
    private readonly Option<bool> _offline = new("--offline") { Description = "Checks only the options and --unchanged." };
    private readonly Option<string> _advice = new("--advice") { Description = "Text to print if a check fails.", HelpName = "TEXT" };
    private readonly Option<string[]> _unchanged = new("--unchanged")
    {
        Description = "Fails if the file exists and has another SHA-256. Can be repeated.", HelpName = "FILE=SHA256",
    };

    private readonly Option<string> _samePods = new("--same-pods")
    {
        Description = "If the file has this SHA-256, the change restarts no node, and passes without a leader.", HelpName = "FILE=SHA256",
    };

    public static Command Create()
    {
        var options = new PreflightCommand();
        var command = new Command(
            "preflight",
            "Checks that the rollout of a StatefulSet keeps the quorum. It also takes the options of the StatefulSet's first node.")
        {
            options._lead, options._noRestart, options._offline, options._unchanged, options._samePods, options._advice,
        };
        options._node.AddTo(command);
        command.SetAction(parsed => options.RunAsync(parsed).GetAwaiter().GetResult());
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed)
    {
        var code = await CheckAsync(parsed);
        if (code != ExitCode.Fine && parsed.GetValue(_advice) is { } advice)
        {
            NodeCommandLine.Complain(code, advice);
        }

        return code;
    }

    private async Task<int> CheckAsync(ParseResult parsed)
    {
        var errors = new List<string>();
        var settings = _node.Read(parsed, errors);
        var expected = (parsed.GetValue(_unchanged) ?? []).Select(text => Compare(_unchanged, text, errors));
        var changed = expected.Where(file => file.IsSame == false).Select(file => file.Name).ToList();
        var hasSamePods = parsed.GetValue(_samePods) is { } checksum && Compare(_samePods, checksum, errors).IsSame == true;
        if (errors.Count > 0)
        {
            return NodeCommandLine.Complain(ExitCode.Configuration, errors);
        }

        if (changed.Count > 0)
        {
            return NodeCommandLine.Complain(
                ExitCode.Fault,
                $"a rollback to this revision would undo the change of {string.Join(", ", changed)}. Nothing was changed. "
                + "Use 'helm upgrade' to set the earlier image or values. 'helm get values --revision' lists them.");
        }

        if (parsed.GetValue(_offline))
        {
            return ExitCode.Fine;
        }

        var peers = string.Join(',', settings.Peers.Select(peer => $"{peer.Key}={Addresses.Show(peer.Value)}"));
        await using var cluster = ClusterClient.Connect(peers, link: new() { Secret = settings.Node.Secret, Tls = settings.Node.Tls });
        if (!await UntilAsync(() => cluster.HasLeader, Patience))
        {
            // Then the change cannot make the outage worse, and it may start nodes that were stopped.
            return hasSamePods ? ExitCode.Fine : NodeCommandLine.Complain(ExitCode.Fault, NoLeader);
        }

        // Ordinals have no leading zeros, so a longer name comes later.
        var pods = settings.Peers.Keys.Select(peer => peer.Value).OrderBy(pod => pod.Length).ThenBy(pod => pod, StringComparer.Ordinal);
        var electionTimeout = TimeSpan.FromMilliseconds(settings.Node.ElectionTimeoutMaxMs);
        var objection = await ObjectionAsync(cluster, [.. pods], restartsNodes: !hasSamePods && !parsed.GetValue(_noRestart), electionTimeout);
        if (objection is not null)
        {
            return NodeCommandLine.Complain(ExitCode.Fault, $"{objection} Nothing was changed.");
        }

        Console.WriteLine("the rollout keeps the quorum");
        if (hasSamePods || !parsed.GetValue(_lead))
        {
            return ExitCode.Fine;
        }

        return await LeadCommand.RunAsync(new NodeId(settings.Node.Id), cluster);
    }

    /// <returns><c>IsSame</c> is null if the file does not exist.</returns>
    private static (string Name, bool? IsSame) Compare(Option option, string text, List<string> errors)
    {
        if (text.Split('=') is not [var file, { Length: 2 * SHA256.HashSizeInBytes } hash])
        {
            errors.Add($"{option.Name}: '{text}' is not of the form FILE=SHA256");
            return (text, null);
        }

        if (!File.Exists(file))
        {
            return (text, null);
        }

        var actual = Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)));
        return (Path.GetFileName(file), actual.Equals(hash, StringComparison.OrdinalIgnoreCase));
    }

    private static async Task<string?> ObjectionAsync(
        ClusterClient cluster, string[] pods, bool restartsNodes, TimeSpan electionTimeout)
    {
        if (!await UntilAsync(() => cluster.HasCaughtUp, LoadLimit))
        {
            return "this version cannot load the cluster's state. After the log format is raised, "
                + "only a backup leads back to an earlier version.";
        }

        var assessed = ClusterAssessment.None;
        if (await UntilAsync(() => Evaluate() is null, Patience))
        {
            return null;
        }

        return Evaluate();

        string? Evaluate()
        {
            if (cluster.Leader?.Link.Status is not { Role: RaftRole.Leader } leader)
            {
                return "the cluster has lost its leader.";
            }

            assessed = assessed.Next([.. cluster.Links.Select(NodeReport.Of)], electionTimeout, BootClock.Now);
            var outlook = assessed.Outlook();
            var healthy = outlook.Able.Select(node => new NodeId(node)).ToList();
            var voters = leader.Membership.All().Where(leader.Membership.IsVoter).ToList();
            var wanted = cluster.Peek(state => state.Nodes.All().Where(node => node is { Voter: true, Retired: false }).ToList());

            // A node that replaces a voter has its name, but not yet its vote.
            var working = healthy.Where(voters.Contains).Select(node => node.Name.Value).ToHashSet();
            var check = new RolloutCheck(pods, voters.Select(node => node.Name.Value).ToHashSet(), working)
            {
                Joining = wanted.Select(node => node.Id).ToHashSet(),
            };
            var objection = check.Objection(restartsNodes);
            if (objection is null && restartsNodes && outlook.Margin == 0 && outlook.Able.Count > outlook.Needed)
            {
                return $"restarting {leader.Id} would lose the quorum, because the other voters lack working links to each other.";
            }

            return objection;
        }
    }

    private static async Task<bool> UntilAsync(Func<bool> condition, TimeSpan limit)
    {
        using var deadline = new CancellationTokenSource(limit);
        while (!condition())
        {
            if (deadline.IsCancellationRequested)
            {
                return false;
            }

            await Task.Delay(Pause);
        }

        return true;
    }
}
