using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Quorate.Byzantine.Engine;
using Quorate.Byzantine.Storage;
using Quorate.Node.Access;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Byzantine;

/// <summary>One process of a member in Byzantine mode. It votes if its key is the member's voting key. Otherwise it only submits and follows.</summary>
public sealed class ByzantineMember : IAsyncDisposable
{
    private static readonly ConditionalWeakTable<ClusterClient, ByzantineMember> Members = [];

    private ByzantineMember(Genesis genesis, BlockEngine engine, PeerHost host)
    {
        (Genesis, Engine, Host) = (genesis, engine, host);
        Members.Add(Cluster, this);
    }

    /// <summary>Disposing of it stops the member.</summary>
    public ClusterClient Cluster => Engine.Link.Cluster;

    public Genesis Genesis { get; }

    /// <summary>The peer id of this process.</summary>
    public string Key => Host.Id.ToString();

    /// <summary>The addresses that peers dial, each with the peer id.</summary>
    public IReadOnlyList<string> Addresses => [.. Host.Addresses.Select(address => address.ToString())];

    /// <summary>An immutable snapshot, replaced about every 100 ms.</summary>
    public MemberStatus Status => Engine.Status;

    public Misbehavior Misbehavior
    {
        get => Engine.Misbehavior;
        set => Engine.Misbehavior = value;
    }

    internal BlockEngine Engine { get; }

    internal PeerHost Host { get; }

    /// <summary>Opens the data directory, initializing it if it is empty, and binds the port. The member joins its peers in the background.</summary>
    /// <exception cref="MemberStartException">An option is invalid, or the directory or the port cannot be used.</exception>
    public static ByzantineMember Start(Genesis genesis, MemberOptions options)
    {
        var resources = MemberDirectory.Guarded(options.DataDirectory, () => new MemberResources(genesis, options));
        try
        {
            return new ByzantineMember(genesis, new BlockEngine(genesis, options, resources), resources.Host);
        }
        catch (SocketException error)
        {
            resources.DisposeAsync().AsTask().GetAwaiter().GetResult();
            throw new MemberStartException($"Cannot listen for peers at {options.Listen}: {error.Message.TrimEnd('.')}. Choose another address.", error);
        }
    }

    /// <returns>Null if the cluster is not in Byzantine mode.</returns>
    public static ByzantineMember? Of(ClusterClient cluster) => Members.TryGetValue(cluster, out var member) ? member : null;

    /// <summary>Where one of the last 65,536 requests of <see cref="Cluster"/> got its result. If it waited, that is the end of the wait.</summary>
    /// <param name="request">As <see cref="ClusterClient.RequestAsync"/> returned it.</param>
    public ReceiptId? Locate(long request) => Engine.Receipts.Locate(request);

    /// <returns>Null if the block is not committed yet, or was trimmed.</returns>
    public Hash? HeaderHash(long height) => Engine.HeaderHash(height);

    /// <summary>Proves a result of any member. If no header holds the result yet, this adds a block and waits for it.</summary>
    /// <returns>Null if there is no such result, or if its block was trimmed (see <see cref="MemberStatus.OldestReceiptIndex"/>).</returns>
    /// <exception cref="NoQuorumException">The next block was not committed in time.</exception>
    public Task<Receipt?> ReceiptAsync(ReceiptId id, CancellationToken cancel) => Engine.Receipts.CreateAsync(id, cancel);

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();

        // Another caller may have begun the disposal. This waits until the directory is released.
        await Engine.DisposeAsync();
    }
}
