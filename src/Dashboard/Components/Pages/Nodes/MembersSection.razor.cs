using Quorate.Dashboard.Components.Controls;

namespace Quorate.Dashboard.Components.Pages.Nodes;

/// <summary>Who belongs to the cluster and who is on the way in or out; read again when the topology changed.</summary>
public partial class MembersSection
{
    private DataTable<MemberRow> _members = default!;

    protected override IReadOnlyCollection<string> Follows { get; } = [Topics.Topology];

    /// <summary>The members with what the topology knows of the same nodes.</summary>
    private async Task<Page<MemberRow>> ReadAsync()
    {
        var members = await Client.ListMembersAsync();
        return new Page<MemberRow>([.. members.Items.Select(member => MemberRow.Of(member, Store.Topology?.Nodes.FirstOrDefault(node => node.Id == member.Id)))], null);
    }

    private string ProgressWords(MemberRow row) =>
        row.State == MemberStates.Leaving ? Text["Members.Leaving"]
        : row.LagEntries is { } lag ? Text.Count("Members.CatchingUp", lag)
        : Text["Members.NotHeard"];
}
