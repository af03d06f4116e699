using System.Collections.Concurrent;
using System.Text;
using Quorate.Byzantine.Storage;
using Quorate.Common.Hosting;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Peers.Keys;
using Quorate.Tendermint.Founding;

namespace Quorate.Byzantine;

/// <summary>Several members in one process, connected over loopback libp2p, for development and fault injection. The process holds all their keys.</summary>
public sealed class LocalConsortium : IAsyncDisposable
{
    public const string GenesisFileName = "genesis.json";

    /// <summary>Conflicting votes of a few more heights may be in flight when an injected equivocation ends.</summary>
    private const int PardonMargin = 2;

    /// <summary>The first member's bond. Each further member has <see cref="StakeStep"/> less, so the first four are below a third without a cap.</summary>
    private const long FirstStake = 1300;
    private const long StakeStep = 100;
    private const long InitialCredit = 10_000;

    private readonly MemberOptions _options;
    private readonly DirectoryLock _lock;
    private readonly ConcurrentDictionary<string, ByzantineMember> _running = new();
    private readonly Dictionary<PeerId, long> _pardons = [];
    private readonly SemaphoreSlim _turn = new(1);
    private bool _isDisposed;

    private LocalConsortium(MemberOptions options, Genesis genesis, DirectoryLock held) =>
        (_options, Genesis, _lock, Names) = (options, genesis, held, [.. genesis.Members.Select(member => member.Name)]);

    public Genesis Genesis { get; }

    public IReadOnlyList<string> Names { get; }

    /// <summary>The member that serves the process's API. It runs until the consortium is disposed of.</summary>
    public ByzantineMember First => _running[Names[0]];

    /// <summary>Creates the keys and the genesis file if they are absent. Each member has a folder of its name in the data directory.</summary>
    /// <param name="options">The name and the start signal in <see cref="MemberOptions.Link"/> apply to the first member only.</param>
    /// <param name="stake">Gives a new genesis proof of stake. An existing genesis keeps its periods.</param>
    /// <exception cref="MemberStartException">The directory cannot be used, or its genesis disagrees about proof of stake.</exception>
    public static LocalConsortium Start(MemberOptions options, int members = 4, StakePeriods? stake = null)
    {
        var held = MemberDirectory.Guarded(options.DataDirectory, () => MemberDirectory.Lock(options.DataDirectory));
        LocalConsortium? consortium = null;
        try
        {
            consortium = new LocalConsortium(options, MemberDirectory.Guarded(options.DataDirectory, () => OpenGenesis(options, members, stake)), held);
            foreach (var name in consortium.Names)
            {
                consortium.Launch(name);
            }

            return consortium;
        }
        catch
        {
            consortium?.DisposeAsync().AsTask().GetAwaiter().GetResult();
            held.Dispose();
            throw;
        }
    }

    /// <returns>Null while the member is stopped.</returns>
    public ByzantineMember? Find(string name) => _running.GetValueOrDefault(name);

    public bool IsStopped(string name) => Find(name) is null or { Misbehavior: Misbehavior.Abstain };

    /// <summary>Stops a member. The first member only stops voting and proposing, so that the API stays available.</summary>
    public Task StopAsync(string name) => ChangeAsync(name, async () =>
    {
        if (name == Names[0])
        {
            First.Misbehavior = Misbehavior.Abstain;
        }
        else if (_running.TryRemove(name, out var member))
        {
            await member.DisposeAsync();
        }
    });

    /// <summary>Starts a stopped member, ends its misbehavior, and deletes the evidence against it.</summary>
    public Task StartAsync(string name) => ChangeAsync(name, () =>
    {
        var member = Find(name) ?? Launch(name);
        var isAccused = member.Misbehavior == Misbehavior.Equivocate || _running.Values.Any(each => each.Status.Evidence.Any(it => it.Member == name));
        member.Misbehavior = Misbehavior.None;
        member.Engine.ReloadIfDiverged();
        if (isAccused)
        {
            _pardons[member.Host.Id] = _running.Values.Max(each => each.Engine.NextHeight) + PardonMargin;
            foreach (var each in _running.Values)
            {
                each.Engine.Pardon(member.Host.Id, _pardons[member.Host.Id]);
            }
        }

        return Task.CompletedTask;
    });

    public async ValueTask DisposeAsync()
    {
        await _turn.WaitAsync();
        try
        {
            _isDisposed = true;
            await Task.WhenAll(_running.Values.Select(member => member.DisposeAsync().AsTask()));
            _lock.Dispose();
        }
        finally
        {
            _turn.Release();
        }
    }

    private static Genesis OpenGenesis(MemberOptions options, int count, StakePeriods? stake)
    {
        var path = Path.Combine(options.DataDirectory, GenesisFileName);
        if (MemberDirectory.KeyOf(options.DataDirectory) is not null)
        {
            throw new MemberStartException(
                $"{Path.GetFullPath(options.DataDirectory)} is the data directory of a single member. Specify its cluster's genesis file.");
        }

        try
        {
            if (!File.Exists(path))
            {
                var members = Enumerable.Range(1, count).Select(
                    number => new GenesisMember($"m{number}", $"org{number}", MemberDirectory.Initialize(Path.Combine(options.DataDirectory, $"m{number}")))
                    {
                        Stake = stake is null ? 0 : Math.Max(FirstStake - ((number - 1) * StakeStep), StakeStep),
                        Credit = stake is null ? 0 : InitialCredit,
                    });
                var genesis = new Genesis(
                    "local", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), members, [], options.Link.QuotaBytes, options.Link.Format, stake: stake);
                DurableFile.Replace(path, Encoding.UTF8.GetBytes(genesis.ToJson()));
            }

            var stored = Genesis.Parse(SavedText.Read(path));
            return (stored.Stake is null) == (stake is null) ? stored : throw new MemberStartException(
                $"{Path.GetFullPath(path)} is the genesis of a cluster {(stake is null ? "with" : "without")} proof of stake. "
                + $"Set Consensus:Algorithm to {(stake is null ? "PoS" : "Byzantine")}, or use another data directory.");
        }
        catch (FormatException error)
        {
            throw new MemberStartException($"{Path.GetFullPath(path)}: {error.Message}", error);
        }
    }

    private ByzantineMember Launch(string name)
    {
        var member = ByzantineMember.Start(Genesis, _options with
        {
            DataDirectory = Path.Combine(_options.DataDirectory, name),
            Listen = name == Names[0] ? _options.Listen : "127.0.0.1:0",
            Advertise = name == Names[0] ? _options.Advertise : [],
            Link = name == Names[0] ? _options.Link : _options.Link with { Name = name, Start = Task.CompletedTask },

            // The others would repeat every message of the first.
            Loggers = name == Names[0] ? _options.Loggers : Microsoft.Extensions.Logging.Abstractions.NullLoggerFactory.Instance,
            KeepsAddresses = false,
        });
        foreach (var (key, height) in _pardons)
        {
            member.Engine.Pardon(key, height);
        }

        foreach (var other in _running.Values)
        {
            member.Host.AddAddress(other.Host.Addresses[0]);
            other.Host.AddAddress(member.Host.Addresses[0]);
        }

        return _running[name] = member;
    }

    private async Task ChangeAsync(string name, Func<Task> change)
    {
        if (!Names.Contains(name))
        {
            throw new ArgumentException($"There is no member '{name}' in this process.", nameof(name));
        }

        await _turn.WaitAsync();
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            await change();
        }
        finally
        {
            _turn.Release();
        }
    }
}
