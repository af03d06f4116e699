using System.Globalization;
using System.Text;
using Quorate.Byzantine;
using Quorate.Byzantine.Storage;
using Quorate.Common.Hosting;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Formats;
using Quorate.Node.Storage;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Cli;

/// <summary>The commands of Byzantine mode that work on local files. Ed25519 needs libsodium, which only the full program contains.</summary>
internal static class OfflineCommands
{
    public static Task InitAsync(Call call)
    {
        var directory = Path.GetFullPath(call.Get(ConsortiumCommands.DataDirectory));
        try
        {
            var existing = MemberDirectory.KeyOf(directory);
            var key = existing ?? MemberDirectory.Initialize(directory);
            call.Print(new { Key = key, Directory = directory, Created = existing is null }, key);
            if (existing is not null)
            {
                Call.Complain($"{directory} already has this key. Nothing was changed.");
            }

            return Task.CompletedTask;
        }
        catch (MemberStartException error)
        {
            throw new ExitException(Exit.Failed, error.Message);
        }
    }

    public static async Task CreateGenesisAsync(Call call)
    {
        var (stake, credit) = (StakeOf(call), call.Get(ConsortiumCommands.Credit) ?? 0);
        var members = call.Get(ConsortiumCommands.Founders)!.Select(MemberOf)
            .Select(member => stake is null ? member : member with { Weight = 1, Stake = member.Weight, Credit = credit });
        var genesis = call.Get(ConsortiumCommands.FromBackup) is { } backup ? GenesisFrom(backup, call, [.. members]) : new Genesis(
            call.Get(ConsortiumCommands.ClusterName)!, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), members,
            quotaBytes: call.Get(ConsortiumCommands.Quota) ?? Genesis.DefaultQuotaBytes, format: FormatTable.Newest, stake: stake);
        await using (var file = PrivateFile.CreateNew(call.Get(ConsortiumCommands.GenesisFile), isPrivate: false))
        {
            await file.WriteAsync(Encoding.UTF8.GetBytes(genesis.ToJson()));
            Disk.Sync(file);
        }

        call.Print(JsonElement.Parse(genesis.ToJson()), genesis.Hash.ToString());
        WarnOfConcentration(genesis);
    }

    public static Task ShowGenesisAsync(Call call)
    {
        var genesis = ReadGenesis(call.Get(ConsortiumCommands.GenesisFile));
        call.PrintFields(JsonElement.Parse(genesis.ToJson()), $"Genesis of the cluster '{genesis.Name}'.",
        [
            ("hash", genesis.Hash), ("created", DateTimeOffset.FromUnixTimeMilliseconds(genesis.State.CreatedAtMs)),
            ("quota", $"{genesis.QuotaBytes} bytes"), ("format", genesis.Format), ("lease slack", $"{genesis.State.SlackMs} ms"),
            ("backup", genesis.Backup?.Sha256),
            ("evidence period", genesis.Stake is null ? null : $"{genesis.Stake.EvidenceMs} ms"),
            ("unbonding period", genesis.Stake is null ? null : $"{genesis.Stake.UnbondingMs} ms"),
            .. genesis.Members.SelectMany(member => member.GatewayKeys.Select(key => ("gateway", (object?)$"{key} {member.Name}"))
                .Prepend(("member", $"{member.Key} {member.Name}, weight {member.Weight}, {HoldingsOf(member)}{member.Organization}"))),
            .. genesis.State.Policies.Select(it => ("policy", (object?)$"{it.Area} '{it.Prefix}': {it.Required} of {MotionCommands.WritersOf(it.Members)}")),
        ]);
        WarnOfConcentration(genesis);
        return Task.CompletedTask;

        string HoldingsOf(GenesisMember member) => genesis.Stake is null ? "" : $"stake {member.Stake}, credit {member.Credit}, ";
    }

    public static async Task VerifyAsync(Call call)
    {
        var anchors = AnchorCheck.Of(call);
        var genesis = ReadGenesis(call.Get(ReceiptCommands.Genesis)!);
        var path = call.Get(ReceiptCommands.ReceiptFile);
        var input = path is null or "-" ? await StandardStreams.ReadAllAsync(call.Stop) : null;
        var receipt = Named(input is null ? path! : "Standard input", () => Receipt.Parse(input ??= SavedText.Read(path!)));
        try
        {
            var proved = receipt.Verify(genesis, new Ed25519Verifier());
            var anchor = anchors is null ? null : await anchors.RunAsync(proved.Header, JsonElement.Parse(input!));
            ReceiptReport.Print(call, genesis, receipt.Changes.Count, proved, anchor);
        }
        catch (InvalidReceiptException error)
        {
            throw new ExitException(Exit.Failed, $"The receipt is not valid. {error.Message}");
        }
    }

    public static Genesis ReadGenesis(string path) => Named(path, () => Genesis.Parse(SavedText.Read(path)));

    private static Genesis GenesisFrom(string backup, Call call, GenesisMember[] members)
    {
        if (call.Get(ConsortiumCommands.ProofOfStake))
        {
            throw new ExitException(Exit.Usage, "--proof-of-stake cannot be combined with --from-backup, which takes any stake from the backup.");
        }

        var (genesis, removed) = MemberBackup.CreateGenesis(
            backup, call.Get(ConsortiumCommands.ClusterName)!, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), members, call.Get(ConsortiumCommands.Quota));
        if (removed.Length > 0)
        {
            Call.Complain($"The genesis removes these members of the backup: {string.Join(", ", removed)}.");
        }

        return genesis;
    }

    private static T Named<T>(string source, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException error)
        {
            throw new ExitException(Exit.Usage, $"{source}: {error.Message}");
        }
    }

    private static StakePeriods? StakeOf(Call call)
    {
        var (evidence, unbonding) = (call.Get(ConsortiumCommands.EvidencePeriod), call.Get(ConsortiumCommands.UnbondingPeriod));
        return call.Get(ConsortiumCommands.ProofOfStake)
            ? new((long?)evidence?.TotalMilliseconds ?? StakePeriods.DefaultEvidenceMs, (long?)unbonding?.TotalMilliseconds ?? StakePeriods.DefaultUnbondingMs)
            : (evidence ?? unbonding) is null && call.Get(ConsortiumCommands.Credit) is null ? null
            : throw new ExitException(Exit.Usage, "--credit, --evidence-period and --unbonding-period require --proof-of-stake.");
    }

    /// <summary>Parses from both ends, because an organization may contain a colon.</summary>
    private static GenesisMember MemberOf(string text) => text.Split(':') switch
    {
        [var name, .. { Length: > 0 } organization, var key, var last]
            when long.TryParse(last, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var weight) =>
            new(name, string.Join(':', organization), key.Trim(), weight),
        [var name, .. { Length: > 0 } organization, var key] => new(name, string.Join(':', organization), key.Trim()),
        _ => throw new ExitException(Exit.Usage, $"--member must be NAME:ORGANIZATION:KEY or NAME:ORGANIZATION:KEY:WEIGHT, but is '{text}'."),
    };

    private static void WarnOfConcentration(Genesis genesis)
    {
        var (total, shares) = (genesis.Validators.TotalWeight, genesis.Members.GroupBy(member => member.Organization, member => member.Weight));
        if (shares.MaxBy(share => share.Sum()) is { } largest && !genesis.Validators.IsQuorum(total - largest.Sum()))
        {
            Call.Complain($"'{largest.Key}' has a third of the weight or more, so it can stop the cluster alone. Use at least four organizations.");
        }
    }

    private sealed class Ed25519Verifier : IVerifier
    {
        public bool Verify(PublicKey key, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature) =>
            PeerId.FromPublicKey(key.ToArray()).Verify(message, signature);
    }
}
