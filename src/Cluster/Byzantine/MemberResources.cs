using Quorate.Byzantine.Storage;
using Quorate.Core.StateMachine.Formats;
using Quorate.Tendermint.Founding;

namespace Quorate.Byzantine;

/// <summary>The open files of a data directory, and the peer host that uses its key.</summary>
internal sealed class MemberResources : IAsyncDisposable
{
    /// <summary>Blocks are trimmed by whole files, so the retained bytes are spread over about this many.</summary>
    private const int Segments = 16;
    private const long MinSegmentBytes = 16 << 10;
    private const long MaxSegmentBytes = 16 << 20;

    private readonly Stack<IDisposable?> _open = [];
    private LoadedSnapshot? _snapshot;

    /// <exception cref="MemberStartException">An option is invalid, or the directory cannot be used.</exception>
    public MemberResources(Genesis genesis, MemberOptions options)
    {
        var isOldWindows = OperatingSystem.IsWindows() && !OperatingSystem.IsWindowsVersionAtLeast(10, 0, 20348);
        if (isOldWindows || OperatingSystem.IsMacOS())
        {
            throw new MemberStartException("Byzantine mode needs a TLS 1.3 server, which .NET lacks on this system. "
                + "Run the member on Linux, Windows 11 or Windows Server 2022.");
        }

        var directory = options.DataDirectory;
        var hostOptions = HostOptions(genesis, options);
        try
        {
            Own(MemberDirectory.Lock(directory));
            var key = Own(MemberDirectory.OpenKey(directory));
            Signer = new Ed25519(key);
            Host = new PeerHost(key, hostOptions);
            RefuseOldFounding(genesis, directory, key.Id.ToString());
            MemberDirectory.Bind(directory, genesis.ClusterId.Value);
            Signing = Own(SigningRecord.Open(Path.Combine(directory, MemberDirectory.SigningFolder), Signer.Key));
            Evidence = new EvidenceFile(Path.Combine(directory, "evidence"));
            Snapshots = new SnapshotFiles(Path.Combine(directory, MemberDirectory.SnapshotsFolder), genesis, Signer);
            Initial = new InitialState(directory, genesis);
            _snapshot = Snapshots.Open();
            var segmentBytes = Math.Clamp(options.RetainedBytes / Segments, MinSegmentBytes, MaxSegmentBytes);
            Blocks = Own(new BlockStore(Path.Combine(directory, MemberDirectory.BlocksFolder), _snapshot?.Chain.Height ?? 1, segmentBytes));
        }
        catch (Exception error)
        {
            Close();
            if (error is ArgumentException)
            {
                throw new MemberStartException(error.Message, error);
            }

            throw;
        }
    }

    public Ed25519 Signer { get; }

    /// <summary>Admits no key until the member has replayed its blocks, and so knows the current members.</summary>
    public PeerHost Host { get; }

    /// <summary>Null if the record of this key is lost.</summary>
    public SigningRecord? Signing { get; }

    public EvidenceFile Evidence { get; }

    public SnapshotFiles Snapshots { get; }

    public InitialState Initial { get; }

    public BlockStore Blocks { get; }

    /// <summary>A new instance of the certified snapshot; null if there is none.</summary>
    public LoadedSnapshot? TakeSnapshot() => Interlocked.Exchange(ref _snapshot, null) ?? Snapshots.Open();

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        Close();
    }

    /// <summary>
    /// An old genesis stays valid for its running cluster. A later member has a key that the genesis does not list, and
    /// a member that has lost its disk has no signing record.
    /// </summary>
    private static void RefuseOldFounding(Genesis genesis, string directory, string key)
    {
        var isFounding = MemberDirectory.ClusterOf(directory) is null
            && genesis.Members.Any(member => member.Key == key)
            && Directory.Exists(Path.Combine(directory, MemberDirectory.SigningFolder));
        if (isFounding && genesis.Format < FormatTable.Floor)
        {
            throw new MemberStartException(
                $"'format' of the genesis is {genesis.Format}, but a new cluster needs at least {FormatTable.Floor}. "
                + $"Set \"format\": {FormatTable.Newest} in every member's genesis file, and delete 'hash'. "
                + "If the cluster already runs, have its members admit a new key for this member.");
        }
    }

    private static PeerHostOptions HostOptions(Genesis genesis, MemberOptions options)
    {
        var logger = options.Loggers.CreateLogger<ByzantineMember>();
        return new PeerHostOptions
        {
            Listen = Parse(nameof(options.Listen), options.Listen),
            Advertise = [.. options.Advertise.Select(address => Parse(nameof(options.Advertise), address))],
            BootstrapNodes = [.. options.BootstrapNodes.Select(address => Parse(nameof(options.BootstrapNodes), address))],
            DiscoveryInterval = options.DiscoveryInterval,
            Network = genesis.ClusterId.Value,
            AddressFile = options.KeepsAddresses ? Path.Combine(options.DataDirectory, "addresses") : null,
            Log = line => MemberLog.Network(logger, line),
        };

        static Multiaddress Parse(string option, string address)
        {
            try
            {
                return Multiaddress.Parse(address);
            }
            catch (FormatException error)
            {
                throw new MemberStartException($"{option}: {error.Message}", error);
            }
        }
    }

    private T Own<T>(T resource)
        where T : IDisposable?
    {
        _open.Push(resource);
        return resource;
    }

    private void Close()
    {
        while (_open.TryPop(out var resource))
        {
            resource?.Dispose();
        }
    }
}
