using Quorate.Byzantine;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Logs.Links;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Hosting.Settings;
using Quorate.Tendermint.Chain;
using Quorate.Tendermint.Founding;
using Quorate.Tendermint.Receipts;

namespace Quorate.Gateway.Consortium.Governance;

/// <summary>Runs one member from a genesis file, or all members of a cluster in this process. The API acts as the first of them.</summary>
internal sealed class ConsortiumHost : IConsortium, IAsyncDisposable
{
    private readonly ByzantineMember _own;

    /// <exception cref="StartupException">The genesis file, the data directory or an address cannot be used.</exception>
    public ConsortiumHost(ClusterOptions cluster, GatewayId id, IHostApplicationLifetime lifetime, ILoggerFactory loggers)
    {
        var settings = cluster.Consortium!;
        var genesis = settings.GenesisFile is { } file ? ReadGenesis(file) : null;
        if (genesis is not null && settings.HasStake == (genesis.Stake is null))
        {
            var (has, algorithm) = genesis.Stake is null ? ("has no stake", "Byzantine") : ("has stake", "PoS");
            throw new StartupException($"{GatewaySettings.Algorithm.Key} must be {algorithm} or unset, because the genesis file {settings.GenesisFile} {has}.");
        }

        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lifetime.ApplicationStarted.Register(started.SetResult);
        var options = new MemberOptions(cluster.DataDirectory)
        {
            DiscoveryInterval = settings.DiscoveryInterval,
            RetainedBytes = settings.RetainedBytes,
            Link = new LogLinkOptions(id.Value) { Start = started.Task },
            Loggers = loggers,
        };
        try
        {
            Local = genesis is null ? LocalConsortium.Start(options, settings.Members, settings.HasStake is true ? new StakePeriods() : null) : null;
            _own = Local?.First ?? ByzantineMember.Start(
                genesis!, options with { Listen = settings.Listen, Advertise = settings.Advertise, BootstrapNodes = settings.BootstrapNodes });
        }
        catch (MemberStartException error)
        {
            throw new StartupException(error.Message);
        }
    }

    /// <summary>Null if this process runs one member.</summary>
    public LocalConsortium? Local { get; }

    public ClusterClient Cluster => _own.Cluster;

    public ByzantineMember Own => _own;

    /// <summary>Published by the anchoring service; null if there is none.</summary>
    public AnchoringView? Anchoring { get; set; }

    public ConsortiumView View => ConsortiumViews.Of(_own, Local) with
    {
        Anchoring = Anchoring,
        Stake = _own.Genesis.Stake is null ? null : Cluster.Peek(state => StakeViews.Of(state, this, _ => false)) ?? StakeViews.Of(_own.Genesis.State, this),
    };

    public string GenesisJson => _own.Genesis.ToJson();

    public List<ClusterLinkView> LinksAt(DateTimeOffset now) => Cluster.Peek(state => ClusterLinkViews.All(state, now));

    public ClusterClient? ClusterOf(string member) => member == _own.Status.Member ? Cluster : Local?.Find(member)?.Cluster;

    public string? ReceiptIdOf(long request) => _own.Locate(request) is { } id ? TextOf(id) : null;

    public async Task<IssuedReceipt?> ReceiptAsync(long index, long? ticket, CancellationToken cancel)
    {
        var id = new ReceiptId(index, ticket);
        if (await _own.ReceiptAsync(id, cancel) is not { } receipt)
        {
            return null;
        }

        var request = ResultLeaf.Decode((receipt.Request ?? receipt.Result).Leaf) as CommandLeaf;
        return new(new ReceiptView(TextOf(id), Receipt.Version, Convert.ToBase64String(receipt.Encode())), request?.Member, receipt.Command);
    }

    public Task<CommandResult> SeekAgreementAsync(Command command, ConsortiumResult result, WriteOptions options, HttpContext context) =>
        MotionWrites.ProposeAsync(Cluster, command, result, options, context);

    public string? KeyOf(string peerId) => PeerIdText.KeyOf(peerId)?.ToString();

    public string PeerIdOf(string key) => PeerIdText.Of(new PublicKey(Convert.FromHexString(key)));

    public ValueTask DisposeAsync() => Local?.DisposeAsync() ?? _own.DisposeAsync();

    private static string TextOf(ReceiptId id) => FormattableString.Invariant($"{id.Index}{(id.Ticket is null ? "" : "-")}{id.Ticket}");

    private static Genesis ReadGenesis(string file)
    {
        try
        {
            return Genesis.Parse(SavedText.Read(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException or ArgumentException)
        {
            throw new StartupException($"{GatewaySettings.Genesis.Key} {file} cannot be used: {error.Message}");
        }
    }
}
