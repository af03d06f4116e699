using Quorate.Common.Hosting;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>Links to other clusters in Byzantine mode.</summary>
internal static class LinkCommands
{
    public static readonly Argument<string> Name = Word("link", "The link's name, which is the same in both clusters.");

    private static readonly Option<string> Genesis = new("--genesis")
    {
        Description = "The peer's genesis file, from a source that you trust.", HelpName = "file", Required = true,
    };

    public static Command Create()
    {
        var force = Flag<bool>("--force", "Return all pending messages and credit without a proof. Whatever the peer has already received then exists twice.");
        return new("link", "Byzantine mode: links that carry messages and credit to another cluster, the peer.")
        {
            new Command("list", "Lists the links with their lag.").Runs(ListAsync),
            new Command("show", "Shows this cluster's end of a link.") { Name }.Runs(ShowAsync),
            Open(),
            new Command("resume", "Proposes to unfreeze a frozen link or to renew an expired one, or votes for that motion.") { Name }
                .Proposes(call => new(ResumeLink: call.Get(Name))),
            new Command("close", "Proposes to close a link permanently, or votes for that motion.") { Name, force }
                .Proposes(call => new(CloseLink: new(call.Get(Name), call.Get(force)))),
            Transfer(),
            Report(),
        };
    }

    private static Command Open()
    {
        var source = Flag<string>("--source", "The queue whose messages are sent to the peer. Default: none.");
        var target = Flag<string>("--target", "The queue that receives the peer's messages; '' removes it. Default: none.");
        var timeout = Duration("--timeout", "The time within which a message or transfer must reach the peer, 1s to 30d. Default: 1d.");
        var trust = Duration("--trust", "How long the peer is trusted after a proof. Default: 14d, but at most two thirds of its unbonding period.");
        var limit = Flag<long?>("--credit-limit", "How much more credit may arrive than was sent. Default: 0.");
        const string Description = "Proposes to open this cluster's end of a link or to change only the given settings, or votes for that motion.";
        return new Command("open", Description) { Name, Genesis, source, target, timeout, trust, limit }.ProposesAfterReading(async call =>
        {
            var genesis = ReadJson(call.Get(Genesis)!);
            var open = await call.Client.GetClusterLinkAsync(call.Get(Name), cancellation: call.Stop).IfReadableAsync() is { IsClosed: false } it ? it : null;
            call.ReportKept(
                (source, open?.SourceQueue), (target, open?.TargetQueue), (timeout, DurationOf(open?.TimeoutMs)),
                (trust, DurationOf(open?.TrustMs)), (limit, open?.CreditLimit));
            return new(OpenLink: new(
                call.Get(Name), genesis, call.Get(source) ?? open?.SourceQueue, call.Get(target) is "" ? null : call.Get(target) ?? open?.TargetQueue,
                (long?)call.Get(timeout)?.TotalMilliseconds ?? open?.TimeoutMs, (long?)call.Get(trust)?.TotalMilliseconds ?? open?.TrustMs,
                call.Get(limit) ?? open?.CreditLimit));
        });
    }

    private static string? DurationOf(long? ms) => ms is null ? null : FormattableString.Invariant($"{ms}ms");

    private static Command Transfer()
    {
        var (from, to) = (Word("from", "The account in this cluster to debit."), Word("to", "The account in the peer to credit."));
        var amount = Word("amount", "A positive 64-bit integer.");
        var id = Flag<string>("--id", "The transfer's id. Repeating it sends nothing more. Default: generated.");
        const string Description = "Moves credit into escrow for an account in the peer, and prints the transfer's id.";
        return new Command("transfer", Description) { Name, from, to, amount, id }.Runs(async call =>
        {
            var request = new ClusterLinkTransferRequest(
                call.Get(id) ?? Guid.NewGuid().ToString("N"), call.Get(from), call.Get(to), LedgerCommands.AmountOf(call.Get(amount)));
            var sent = await call.Client.TransferOverClusterLinkAsync(call.Get(Name), request, call.Reason, call.Stop);
            call.Print(sent, sent.Id);
            if (sent.Sequence is null)
            {
                Call.Complain($"The transfer '{sent.Id}' was already sent.");
            }
        });
    }

    private static Command Report()
    {
        var (first, second) = (Word("first", "A receipt file from the peer."), Word("second", "A receipt file with a different header of the same height."));
        return new Command("report", "Freezes a link with two conflicting receipts from the peer.") { Name, first, second, Genesis }.Runs(async call =>
        {
            var request = new ClusterLinkConflictRequest(ReadJson(call.Get(Genesis)!), ReadJson(call.Get(first)), ReadJson(call.Get(second)));
            var conflict = await call.Client.ReportClusterLinkConflictAsync(call.Get(Name), request, call.Reason, call.Stop);
            call.Print(conflict, $"The link is frozen: the peer signed two headers at height {conflict.Height}.");
        });
    }

    private static async Task ListAsync(Call call)
    {
        var links = (await call.Client.ListClusterLinksAsync(cancellation: call.Stop)).Items;
        call.PrintTable(
            links, ["LINK", "PEER", "STATE", "LAG", "BACKLOG", "PENDING", "RETURNED", "RECEIVED", "ESCROW", "VERIFIED"],
            links.Select(it => new object?[]
            {
                it.Name, it.PeerName, it.State, LagOf(it), it.Backlog, it.Sent - it.Settled, it.Returned, it.Received, it.Escrow, it.VerifiedAt,
            }));
    }

    private static async Task ShowAsync(Call call)
    {
        var it = await call.Client.GetClusterLinkAsync(call.Get(Name), cancellation: call.Stop);
        call.PrintFields(
            it, $"Link '{it.Name}' to the cluster '{it.PeerName}'{(it.IsClosed ? " (closed)" : "")}", ("state", it.State), ("blocked by", it.BlockedBy),
            ("conflict", it.Conflict is { } conflict ? $"height {conflict.Height}: {conflict.First} and {conflict.Second}" : null),
            ("peer", it.Peer), ("source", it.SourceQueue), ("target", it.TargetQueue), ("lag", LagOf(it)), ("backlog", it.Backlog),
            ("pending", $"{it.Sent - it.Settled} (at most {it.Limits.Messages} messages or {it.Limits.Bytes} bytes, and {it.Limits.Transfers} transfers)"),
            ("sent", it.Sent), ("returned", it.Returned), ("last return", it.LastReturn), ("received", it.Received), ("rejected", it.Rejected),
            ("escrow", it.Escrow), ("credit limit", it.CreditLimit), ("timeout", $"{it.TimeoutMs} ms"), ("peer height", it.PeerHeight),
            ("verified", it.VerifiedAt ?? (object)"never"), ("trusted until", it.TrustedUntil));
    }

    private static string LagOf(ClusterLinkView link) => link.LagMs is { } ms ? FormattableString.Invariant($"{ms / 1000.0:0.0}s") : "unknown";

    private static JsonElement ReadJson(string path)
    {
        try
        {
            return JsonElement.Parse(SavedText.Read(path));
        }
        catch (JsonException error)
        {
            throw new ExitException(Exit.Usage, $"{path}: Invalid JSON at {JsonText.PositionOf(error)}. {JsonText.CauseOf(error)}");
        }
    }
}
