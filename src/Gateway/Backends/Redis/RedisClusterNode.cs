using System.Text;

namespace Quorate.Gateway.Backends.Redis;

/// <summary>One line of CLUSTER NODES: <c>id ip:port@bus flags primary ping pong epoch link slot…</c>.</summary>
/// <param name="Address">Null if the node has none.</param>
internal sealed record RedisClusterNode(string? Address, string[] Flags, long Epoch, (int First, int Last)[] Slots)
{
    private const int SlotCount = 16384;

    /// <summary>Whether the node is importing a hash slot. Only a node's own line shows that.</summary>
    public bool IsImporting { get; init; }

    public static List<RedisClusterNode> Parse(string reply) =>
    [
        .. reply.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')).Select(node => new RedisClusterNode(
            node[1].Split('@')[0] is [not ':', ..] host ? RedisServers.AddressOf(host[..host.LastIndexOf(':')], host.Split(':')[^1]) : null,
            node[2].Split(','),
            long.Parse(node[6], CultureInfo.InvariantCulture),
            [.. node[8..].Where(range => range[0] != '[').Select(range => Array.ConvertAll(range.Split('-'), int.Parse)).Select(ends => (ends[0], ends[^1]))])
        {
            IsImporting = node.Any(word => word.Contains("-<-", StringComparison.Ordinal)),
        }),
    ];

    /// <summary>Why a node with this view of the cluster rejects writes, to all slots or to some; null if it does not.</summary>
    public static string? FaultOf(List<RedisClusterNode> view)
    {
        var owners = view.FindAll(node => node.Slots is not []);
        var working = owners.FindAll(node => !node.Flags.Contains("fail"));
        var uncovered = SlotCount - working.SelectMany(node => node.Slots).Sum(range => range.Last - range.First + 1);
        return uncovered > 0 ? FormattableString.Invariant($"{uncovered:N0} of {SlotCount:N0} hash slots have no working primary")
            : working.Count(node => !node.Flags.Contains("fail?")) <= owners.Count / 2 ? "it cannot reach a majority of the primaries"
            : null;
    }

    /// <summary>The CRC-16 (XMODEM) of a key, or of its hash tag.</summary>
    public static int SlotOf(string key)
    {
        var (open, crc) = (key.IndexOf('{'), 0);
        foreach (var each in Encoding.UTF8.GetBytes(open >= 0 && key.IndexOf('}', open) is var close && close > open + 1 ? key[(open + 1)..close] : key))
        {
            crc ^= each << 8;
            for (var bit = 0; bit < 8; bit++)
            {
                crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : 0x11021);
            }
        }

        return crc % SlotCount;
    }
}
