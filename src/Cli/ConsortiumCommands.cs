using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Founding a cluster in Byzantine mode, and changing its members.</summary>
internal static class ConsortiumCommands
{
    public static readonly Argument<string> DataDirectory = Word("directory", "The member's data directory. Start its gateway with the same --data.");
    public static readonly Argument<string> GenesisFile = Word("file", "The genesis file.");
    public static readonly Option<string> ClusterName = new("--name") { Description = "The cluster's name.", Required = true };
    public static readonly Option<long?> Quota = Flag<long?>("--quota-bytes", "The state quota, which the members share. Default: 268435456.");
    public static readonly Option<string[]> Founders = new("--member")
    {
        Description = "NAME:ORGANIZATION:KEY[:WEIGHT]: an initial member, with the key from 'quorate consortium init'. Repeatable.", Required = true,
    };

    public static readonly Option<bool> ProofOfStake = Flag<bool>("--proof-of-stake", "Weights follow bonded credit. WEIGHT is then the initial bond.");
    public static readonly Option<long?> Credit = Flag<long?>("--credit", "With proof of stake, the free credit of each member. Default: 0.");
    public static readonly Option<TimeSpan?> EvidencePeriod = Duration("--evidence-period", "How long conflicting votes can be punished. Default: 14d.");
    public static readonly Option<TimeSpan?> UnbondingPeriod = Duration("--unbonding-period", "How long unbonded credit stays locked. Default: 21d.");
    public static readonly Option<string> FromBackup = Flag<string>(
        "--from-backup", "Begin with the state, policies, quota and stake in this backup file. A member that keeps its name keeps what it owns.");

    private static readonly Argument<string> Name = Word("name", "The member's permanent name.");
    private static readonly Option<long?> Weight = Flag<long?>("--weight", "The voting weight. A new member has 1 by default. Not with proof of stake.");
    private static readonly Option<string[]> GatewayKeys = Flag<string[]>(
        "--gateway-key", "The key of a further gateway, which submits and follows but does not vote. Repeatable. Replaces the member's list.");

    public static Command Create()
    {
        var bytes = new Argument<long>("bytes") { Description = "The new quota." };
        var format = new Argument<int>("format") { Description = "The new log format. Every member must support it." };
        return new Command("consortium", "Byzantine mode: shows the members and consensus, or proposes a change. Exits with 69 if there is no quorum.")
        {
            new Command("init", "Creates a member's data directory and key, and prints the public key. An existing key is kept.") { DataDirectory }
                .Runs(OfflineCommands.InitAsync),
            Admit(),
            Update(),
            new Command("remove", "Proposes to remove a member, or votes for that motion.") { Name, MotionCommands.Force }
                .Proposes(call => new(Remove: call.Get(Name))),
            new Command("quota", "Proposes a state quota, or votes for that motion.") { bytes }.Proposes(call => new(QuotaBytes: call.Get(bytes))),
            new Command("format", "Proposes to raise the log format, which cannot be undone, or votes for that motion.") { format, MotionCommands.Force }
                .Proposes(call => new(Format: call.Get(format))),
        }.Runs(async call => PrintStatus(call, await call.Client.GetConsortiumAsync(call.Stop)));
    }

    public static Command Genesis() => new("genesis", "Byzantine mode: the file that names a cluster's initial members.")
    {
        new Command("create", "Writes a new genesis file, and prints its hash.")
        {
            GenesisFile, ClusterName, Founders, Quota, ProofOfStake, Credit, EvidencePeriod, UnbondingPeriod, FromBackup,
        }.Runs(OfflineCommands.CreateGenesisAsync),
        new Command("show", "Validates a genesis file, and prints its hash, members and policies.") { GenesisFile }.Runs(OfflineCommands.ShowGenesisAsync),
        new Command("fetch", "Prints a gateway's genesis file. Compare its hash with one from a source that you trust.")
            .Runs(async call => Console.WriteLine(JsonText.Of(await call.Client.GetGenesisAsync(call.Stop)))),
    };

    public static void PrintStatus(Call call, ConsortiumView view, object? answer = null)
    {
        call.PrintTable(
            answer ?? view, ["MEMBER", "ORGANIZATION", "WEIGHT", "STATE", "HEIGHT", "MISSED_VOTES", "ADDRESS", "KEY"],
            view.Members.Select(it => new object?[]
            {
                it.Name, it.Organization, it.Weight, StateOf(it), it.Height, it.MissedVotes, it.Address?.Replace($"/p2p/{it.Key}", ""), it.Key,
            }),
            $"{Summary(view)} This gateway acts as {view.Member ?? "no member"}. {view.Problem}".TrimEnd());
        call.Exit = view.HasQuorum ? Exit.Done : Exit.Unavailable;

        string StateOf(ConsortiumMemberView member) =>
            view.Evidence.Any(each => each.Key == member.Key) ? "signed_twice"
            : view.Divergences.Any(each => each.Member == member.Name) ? MemberPhases.Diverged
            : member.InjectedFault ?? (member.IsHealthy ? "healthy" : !member.IsConnected ? "unreachable"
                : member.Phase == MemberPhases.Running ? "not_voting" : member.Phase ?? "unknown");
    }

    public static string Summary(ConsortiumView view) =>
        $"{view.Members.Count(member => member.IsHealthy)} of {view.Members.Count} members are healthy at height {view.Height}; "
        + (!view.HasQuorum ? "there is no quorum." : view.FaultTolerance is { } more ? $"{more} more can fail." : "the fault tolerance is unknown.");

    private static Command Admit()
    {
        var key = Word("key", "The voting key, from 'quorate consortium init'.");
        var organization = new Option<string>("--organization") { Description = "The organization that operates the member.", Required = true };
        const string Description = "Proposes to admit a member, or votes for that motion.";
        return new Command("admit", Description) { Name, key, organization, Weight, GatewayKeys, MotionCommands.Force }
            .Proposes(call => new(Admit: new(call.Get(Name), call.Get(organization)!, call.Get(key), call.Get(Weight), GivenKeys(call))));
    }

    private static Command Update()
    {
        var key = Flag<string>("--key", "The new voting key, from 'quorate consortium init' in a new directory.");
        var organization = Flag<string>("--organization", "The organization that operates the member.");
        var none = Flag<bool>("--no-gateway-keys", "Remove all further gateways.");
        const string Description = "Proposes to replace a member's keys, weight or organization, or votes for that motion.";
        return new Command("update", Description) { Name, key, organization, Weight, GatewayKeys, none, MotionCommands.Force }.Proposes(call =>
        {
            var gateways = !call.Get(none) ? GivenKeys(call)
                : GivenKeys(call) is null ? []
                : throw new ExitException(Exit.Usage, "--gateway-key and --no-gateway-keys cannot be combined.");
            var update = new MemberUpdate(call.Get(Name), call.Get(organization), call.Get(key), call.Get(Weight), gateways);
            return update == new MemberUpdate(update.Name)
                ? throw new ExitException(Exit.Usage, "Specify a change: --key, --organization, --weight, --gateway-key or --no-gateway-keys.")
                : new MotionRequest(Update: update);
        });
    }

    private static string[]? GivenKeys(Call call) => call.Get(GatewayKeys) is { Length: > 0 } keys ? keys : null;
}
