namespace Quorate.Dashboard.Model;

/// <summary>The position of a consumer group in one partition.</summary>
/// <param name="Member">The member that the partition is assigned to; null if there is none or it is unknown.</param>
public sealed record GroupPartition(string Topic, SystemPosition Part, SystemGroupMember? Member)
{
    internal string Id => IdOf(Topic, Part.Partition);

    internal static string IdOf(string topic, int partition) => $"{topic}:{Format.Id(partition)}";

    internal static List<GroupPartition> Of(SystemGroup group)
    {
        var owners = (
            from member in @group.Members ?? []
            from assigned in member.Assignment
            from partition in assigned.Partitions
            select (Key: (assigned.Topic, partition), Member: member)).ToLookup(each => each.Key, each => each.Member);
        return
        [
            .. from row in @group.Topics
               from part in row.Parts
               select new GroupPartition(row.Reads, part, owners[(row.Reads, part.Partition)].FirstOrDefault()),
        ];
    }
}
