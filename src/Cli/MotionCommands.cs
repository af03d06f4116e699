using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Motions and policies in Byzantine mode.</summary>
internal static class MotionCommands
{
    public static readonly Option<bool> Force = Flag<bool>("--force", "Proceed even if the healthy members would not be a quorum after the change.");

    private static readonly Argument<long> Id = new("id") { Description = "The motion's id." };
    private static readonly Argument<string> Area = Word("area", "The area, such as keys or locks. '*' means every area.");
    private static readonly Argument<string> Prefix = Word("prefix", "The beginning of the names. '' means the entire area.");
    private static readonly Option<string> As = Flag<string>(
        "--as", "Vote as this member, which must run in the gateway's process. Default: the gateway's own.");
    private static readonly Option<TimeSpan?> Ttl = Duration("--ttl", "When the motion expires, 1s to 30d. Default: 7d.");

    public static Command Motion() => new("motion", "Byzantine mode: changes that are applied when enough members have voted for them.")
    {
        new Command("list", "Lists the open motions.").Runs(ListAsync),
        new Command("show", "Shows everything that a motion changes, and who has voted.") { Id }.Runs(ShowAsync),
        new Command("approve", "Votes for a motion.") { Id, As, Force }.Runs(call => VoteAsync(call, agrees: true)),
        new Command("reject", "Votes against a motion, replacing any earlier vote.") { Id, As }.Runs(call => VoteAsync(call, agrees: false)),
    };

    public static Command Policy()
    {
        var members = Flag<string[]>("--member", "A member that may write. Repeatable. Default for a new policy: all members.");
        var all = Flag<bool>("--all-members", "Let all members write, including later ones.");
        var required = Flag<int?>("--required", "The number of those members that must agree to each write. Default for a new policy: 1.");
        return new("policy", "Byzantine mode: which members may write under a prefix, and how many must agree.")
        {
            new Command("list", "Lists the policies.").Runs(ListPoliciesAsync),
            new Command("set", "Proposes to create a policy or to change the given settings, or votes for that motion.")
            {
                Area, Prefix, members, all, required,
            }.ProposesAfterReading(async call =>
            {
                var (area, prefix, dropsMembers) = (call.Get(Area), call.Get(Prefix), call.Resets(all, members));
                var existing = (await call.Client.ListPoliciesAsync(call.Stop).IfReadableAsync())?.Items
                    .FirstOrDefault(it => it.Area == area && it.Prefix == prefix);
                var writers = dropsMembers || call.Has(members) ? call.Get(members) : existing?.Members;
                call.ReportKept((members, string.Join(' ', writers ?? [])), (required, existing?.Required));
                return new(SetPolicy: new(area, writers ?? [], prefix, call.Get(required) ?? existing?.Required ?? 1));
            }),
            new Command("delete", "Proposes to delete a policy, or votes for that motion.") { Area, Prefix }
                .Proposes(call => new(DeletePolicy: new(call.Get(Area), call.Get(Prefix)))),
        };
    }

    public static Command Proposes(this Command command, Func<Call, MotionRequest> change) =>
        command.ProposesAfterReading(call => Task.FromResult(change(call)));

    public static Command ProposesAfterReading(this Command command, Func<Call, Task<MotionRequest>> change)
    {
        command.Add(As);
        command.Add(Ttl);
        return command.Runs(async call =>
        {
            var request = await change(call) with { Member = call.Get(As), TtlMs = (long?)call.Get(Ttl)?.TotalMilliseconds, Force = IsForced(call) };

            // The command has added the stored settings, so a null resets one.
            var client = call.Client.Replacing();
            Print(call, await client.ProposeMotionAsync(request, call.Reason, call.Stop), agrees: true);
        });
    }

    public static bool IsForced(Call call) => call.Get(Force);

    /// <summary>What a motion would replace; null if there is nothing. The permission to vote does not include reading it.</summary>
    public static async Task<T?> IfReadableAsync<T>(this Task<T> read)
        where T : class
    {
        try
        {
            return await read.OrNullAsync();
        }
        catch (QuorateException error) when (error.Code == ErrorCodes.Forbidden)
        {
            Call.Complain($"The current settings cannot be read, so the motion has defaults for those that are not given. {error.Message}");
            return null;
        }
    }

    public static string WritersOf(IReadOnlyList<string> members) => Names(members) ?? "all members";

    private static string? Names(IReadOnlyList<string> members) => members.Count == 0 ? null : string.Join(',', members);

    private static async Task VoteAsync(Call call, bool agrees) =>
        Print(call, await call.Client.VoteOnMotionAsync(call.Get(Id), new(agrees, call.Get(As)) { Force = IsForced(call) }, call.Reason, call.Stop), agrees);

    private static async Task ListAsync(Call call)
    {
        var motions = await Answers.AllAsync(cursor => call.Client.ListMotionsAsync(Answers.PageSize, cursor, call.Stop));
        call.PrintTable(
            motions, ["ID", "PROPOSER", "AGREED", "MISSING", "EXPIRES", "CHANGE"],
            motions.Select(each => new object?[] { each.Id, each.Proposer, Names(each.Agreed), each.Missing, each.ExpiresAt, each.Summary }));
    }

    private static async Task ShowAsync(Call call)
    {
        var motion = await call.Client.GetMotionAsync(call.Get(Id), call.Stop);
        call.PrintFields(
            motion, motion.Summary, ("change", motion.Change), ("status", motion.Status), ("error", motion.Error), ("proposer", motion.Proposer),
            ("reason", motion.Reason), ("agreed", Names(motion.Agreed)), ("rejected", Names(motion.Refused)), ("awaited", Names(motion.Awaited)),
            ("missing", motion.Missing), ("expires", motion.ExpiresAt));
    }

    private static async Task ListPoliciesAsync(Call call)
    {
        var policies = (await call.Client.ListPoliciesAsync(call.Stop)).Items;
        call.PrintTable(
            policies, ["AREA", "PREFIX", "MEMBERS", "REQUIRED"],
            policies.Select(it => new object?[] { it.Area, it.Prefix, WritersOf(it.Members), it.Required }));
    }

    /// <summary>Standard output has only the id, for the next command of a script.</summary>
    private static void Print(Call call, MotionResponse motion, bool agrees)
    {
        call.Print(motion, $"{motion.Id}");
        Call.Complain(motion.Status switch
        {
            MotionStatuses.Pending => $"Motion {motion.Id} needs more votes (missing: {motion.Missing}). Members run 'quorate motion approve {motion.Id}'.",
            MotionStatuses.Passed => $"Motion {motion.Id} has passed.",
            var status => $"Motion {motion.Id} has ended without a change: {status}. {motion.Error}".TrimEnd(),
        });

        // The motion has ended, and not as this member voted.
        call.Exit = motion.Status != MotionStatuses.Pending && agrees != (motion.Status == MotionStatuses.Passed) ? Exit.Conflict : Exit.Done;
    }
}
