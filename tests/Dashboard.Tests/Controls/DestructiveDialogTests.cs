using System.Text.RegularExpressions;
using Quorate.Dashboard.Tests.Hosting;

namespace Quorate.Dashboard.Tests.Controls;

/// <summary>Finds every confirmation dialog in the sources. <see cref="ConfirmButtonTests"/> tests what they have in common.</summary>
public partial class DestructiveDialogTests
{
    /// <summary>These calls end a state or reject a request, and lose no data.</summary>
    private static readonly string[] Harmless = ["gateway-remove", "glass-end", "override-remove", "silence-end"];

    /// <summary>These need several nodes, regions or members, so the tests of those areas change their targets.</summary>
    private static readonly string[] TestedWithTheirArea =
        ["DeletionGuardNotice", "MemberFaults", "NodeFaultButton", "RemoveMemberDialog"];

    private static readonly Dialog[] Dialogs =
    [
        .. from path in Directory.EnumerateFiles(Path.Combine(TextTests.Source, "Components"), "*.razor", SearchOption.AllDirectories)
           from match in Markup().Matches(File.ReadAllText(path))
           let id = TestId().Match(match.Groups["attributes"].Value)
           select new Dialog(id.Success ? id.Groups["id"].Value : Path.GetFileNameWithoutExtension(path), match.Value),
    ];

    [Fact]
    public void DestructiveDialogs_AreThese() => Assert.Equal(
        [
            "BulkAct", "DeletionGuardNotice", "MemberFaults", "MessageActDialog", "NodeFaultButton", "RegionLinks", "RemoveMemberDialog",
            "SystemActionButton", "account-delete", "barrier-break", "barrier-delete", "blob-abort", "blob-delete", "bulk-resolve",
            "cache-delete", "channel-delete", "collection-drop", "counter-delete", "document-delete", "election-resign",
            "follower-remove", "glass-break", "invitation-revoke",
            "kv-delete", "ledger-account-delete", "ledger-meter-delete", "limit-delete",
            "lock-force-release", "passkey-delete", "password-delete", "procedure-delete", "proposal-withdraw", "queue-delete",
            "role-delete", "rule-delete", "run-cancel", "session-close", "stake-evidence", "system-remove", "token-revoke",
            "view-delete", "workflow-delete",
        ],
        Dialogs.Where(dialog => dialog.IsDestructive).Select(dialog => dialog.Id).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public void DestructiveDialog_StatesTheLoss_AndEndsWithAResult() => Assert.Empty(
        from dialog in Dialogs
        where dialog.IsDestructive && !(dialog.Has("<Consequence ") && dialog.Has(" Result="))
        select dialog.Id);

    /// <summary>Only the client of <c>OnSave</c> sends the revision that the dialog has shown.</summary>
    [Fact]
    public void DestructiveDialog_IsBoundToATarget() => Assert.Empty(
        from dialog in Dialogs
        where dialog.IsDestructive && !(dialog.Has(" Target=") && dialog.Has(" OnSave=") && !dialog.Has(" OnConfirm="))
        select dialog.Id);

    /// <summary>A new dialog fails here until <c>BoundDialogTests</c> changes its object.</summary>
    [Fact]
    public void DestructiveDialog_WhoseTargetCanChange_HasACase()
    {
        var cases = File.ReadAllText(
            Path.Combine(TextTests.Source, "..", "..", "tests", "ConsoleActions.Tests", "BoundDialogTests.cs"));

        Assert.Empty(
            from dialog in Dialogs
            where dialog.IsDestructive && !dialog.Has("Targets.Immutable(") && !dialog.Has("Targets.Messages(")
            where !TestedWithTheirArea.Contains(dialog.Id)
            where !cases.Contains($"\"{dialog.Id}\"", StringComparison.Ordinal)
            select dialog.Id);
    }

    [Fact]
    public void Dialog_ThatSendsADelete_IsDestructive() => Assert.Empty(
        Dialogs.Where(dialog => dialog.Has("\"DELETE\"") && !dialog.IsDestructive).Select(dialog => dialog.Id).Except(Harmless));

    [Fact]
    public void DestructiveActionsOnAttachedSystems_AreThese() => Assert.Equal(
        [
            "ack-entries", "add-partitions", "configure-topic", "delete-group", "delete-jobs", "delete-key",
            "delete-offsets", "delete-records", "delete-topic", "edit-key", "expire-key",
            "failover", "release-lock", "remove-queue", "remove-schedule", "replay",
            "reset-offsets", "revoke-jobs", "set-retention",
        ],
        SystemActions.All.Where(action => ActionInfo.Of(action).IsDestructive).Order(StringComparer.Ordinal));

    /// <summary>A tag ends after a quotation mark at the end of a line, which no lambda inside it does.</summary>
    [GeneratedRegex("""<ConfirmButton(?<attributes>.*?")(\s*/>\n|>\n.*?</ConfirmButton>)""", RegexOptions.Singleline)]
    private static partial Regex Markup();

    [GeneratedRegex("data-testid=\"(?<id>[a-z-]+)\"")]
    private static partial Regex TestId();

    private sealed record Dialog(string Id, string Source)
    {
        public bool IsDestructive => Has(" TypeToConfirm=");

        public bool Has(string text) => Source.Contains(text, StringComparison.Ordinal);
    }
}
