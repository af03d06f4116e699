using System.Text;

namespace Quorate.Core.StateMachine.Consortium;

/// <summary>Which members may write the names with a prefix. The longest prefix applies. Without a policy, every member may write.</summary>
/// <param name="Area">One of <see cref="Areas"/>.</param>
/// <param name="Members">Empty: all members.</param>
/// <param name="Required">How many of them must agree to each write. With 1, each of them writes alone.</param>
public sealed record MemberPolicy(string Area, string Prefix, IReadOnlyList<string> Members, int Required)
{
    public const string AllAreas = "*";
    public const int MaxCount = 256;

    public static IReadOnlyList<string> Areas => field ??= ListAreas();

    internal bool IsFor(string area, string prefix) => Area == area && Prefix == prefix;

    internal bool IsIn(string area) => Area == area || Area == AllAreas;

    internal bool Lists(string member) => Members.Count == 0 || Members.Contains(member);

    internal bool IsMetBy(IEnumerable<string> voters) => voters.Count(Lists) >= Required;

    internal string? InvalidField(Roster roster) =>
        !Areas.Contains(Area) ? "area"
        : Encoding.UTF8.GetByteCount(Prefix) > Footprint.MaxNameBytes ? "prefix"
        : Members.Distinct().Count() < Members.Count || Members.Any(member => roster.Get(member) is null) ? "members"
        : Required < 1 || Required > (Members.Count == 0 ? roster.Members.Count : Members.Count) ? "required"
        : null;

    /// <summary>Sessions have no names.</summary>
    private static string[] ListAreas()
    {
        var state = new ClusterState();
        var areas = state.Tables.ToArray().Where(table => table != state.Sessions).Select(table => table.Area).OfType<string>();
        return [AllAreas, .. areas.Order(StringComparer.Ordinal)];
    }
}
