using Quorate.Byzantine;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Builds proofs and reads the files of a peer. It is called only in Byzantine mode, whose assemblies it loads.</summary>
internal static class ClusterLinkProofs
{
    public static string GenesisHashOf(ClusterClient cluster) => ByzantineMember.Of(cluster)!.Genesis.Hash.ToString();

    /// <param name="request">The number of the request that returned <paramref name="statement"/>.</param>
    public static async Task<byte[]> ProveAsync(
        ClusterClient cluster, long request, ClusterLinkResult.Statement statement, long afterHeight, CancellationToken cancel)
    {
        var member = ByzantineMember.Of(cluster)!;
        return member.Locate(request) is { } id && await member.ReceiptAsync(id, cancel) is { } receipt
            ? ClusterLinkProof.OfStatement(member.Genesis, receipt, statement, afterHeight)
            : throw new RefusedRequestException(ApiProblems.Overload("The statement's block was trimmed before it could be proved. Repeat the request."));
    }

    /// <exception cref="InvalidArgumentException">A file is not valid, or the receipts do not conflict.</exception>
    public static byte[] OfConflict(ClusterLinkConflictRequest request, string peer, long afterHeight)
    {
        var genesis = Parse("genesis", request.Genesis, Genesis.Parse);
        var (first, second) = (Parse("first", request.First, Receipt.Parse), Parse("second", request.Second, Receipt.Parse));
        var (one, other) = (first.Result.Header.Header, second.Result.Header.Header);
        var (field, rule) = genesis.Hash.ToString() != peer ? ("genesis", $"must be that of the link's peer, which has the hash {peer}")
            : one.Cluster != genesis.Hash ? ("first", "must be a receipt from the link's peer")
            : other.Cluster != genesis.Hash ? ("second", "must be a receipt from the link's peer")
            : one.Height != other.Height ? ("second", $"must have the height of 'first', {one.Height}, but has {other.Height}")
            : one == other ? ("second", "has the same header as 'first', so there is no conflict")
            : ("", "");
        return field == "" ? ClusterLinkProof.OfConflict(genesis, first, second, afterHeight) : throw new InvalidArgumentException(field, $"'{field}' {rule}.");
    }

    /// <returns>The text is canonical, so that members who propose the same link vote for the same bytes.</returns>
    /// <exception cref="InvalidArgumentException">It is not a genesis file.</exception>
    public static (string Text, string Hash, long? UnbondingMs, int Format) ReadGenesis(string field, JsonElement file)
    {
        var genesis = Parse(field, file, Genesis.Parse);
        return (genesis.ToJson(), genesis.Hash.ToString(), genesis.Stake?.UnbondingMs, genesis.Format);
    }

    /// <param name="json">From a motion, which the state has validated.</param>
    public static string DescribeGenesis(string json)
    {
        var genesis = Genesis.Parse(json);
        return $"'{genesis.Name}' with the genesis hash {genesis.Hash}";
    }

    private static T Parse<T>(string field, JsonElement file, Func<string, T> parse)
    {
        try
        {
            return parse(file.ValueKind == JsonValueKind.Object ? file.GetRawText() : throw new FormatException("It must be a JSON object."));
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            throw new InvalidArgumentException(field, $"'{field}' is not a valid file. {error.Message}");
        }
    }
}
