using System.Reflection;
using System.Text.Json;

namespace Quorate.Common.Actions;

/// <summary>Values of the option <c>allow</c> that serve one purpose.</summary>
internal sealed record OperationGroup(string Id, IReadOnlyList<string> Operations);

/// <summary>The values of the option <c>allow</c>, as their <see cref="AllowAttribute"/> declares them.</summary>
internal static class OperationGroups
{
    private static readonly FieldInfo[] Constants =
        [.. typeof(SystemActions).GetFields(), .. typeof(SystemCapabilities).GetFields()];

    /// <summary>All values that a kind of system accepts.</summary>
    public static string[] Allowable(string kind) => [.. Of(kind).SelectMany(group => group.Operations)];

    public static IReadOnlyList<OperationGroup> Of(string kind) =>
    [
        .. Constants.GroupBy(constant => constant.GetCustomAttribute<AllowAttribute>()?.GroupIn(kind) ?? AllowGroup.None)
            .Where(group => group.Key != AllowGroup.None).OrderBy(group => group.Key).Select(GroupOf),
    ];

    private static OperationGroup GroupOf(IGrouping<AllowGroup, FieldInfo> group) => new(
        JsonNamingPolicy.KebabCaseLower.ConvertName(group.Key.ToString()),
        [.. group.Select(constant => (string)constant.GetRawConstantValue()!)]);
}
