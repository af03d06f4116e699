using Quorate.Core.StateMachine.Formats;
using Quorate.Soak.Network;
using Quorate.Tendermint.Founding;

namespace Quorate.Soak.Consortium;

/// <summary>Four members on loopback, and a fifth that can be admitted. Each knows one bootstrap address, and is reachable only through its relay.</summary>
internal sealed class MemberCluster : IDisposable
{
    private const int Founders = 4;

    /// <summary>Process starts and consensus rounds are slow on a loaded machine.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);

    private readonly string _genesisFile;
    private readonly Member[] _all;
    private readonly Dictionary<Member, Relay> _relays = [];

    // Former addresses stay bound and cut, because peers still dial them.
    private readonly List<Relay> _former = [];

    public MemberCluster(string directory)
    {
        _all = [.. Enumerable.Range(1, Founders + 1).Select(number => new Member($"m{number}", directory))];
        Members = [.. _all.Take(Founders)];
        _genesisFile = Path.Combine(directory, "genesis.json");
        var founders = Members.Select(member => new GenesisMember(member.Name, member.Name, member.Key));
        File.WriteAllText(_genesisFile, new Genesis("soak", DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), founders, format: FormatTable.Newest).ToJson());
        Array.ForEach(_all, AssignAddress);
    }

    /// <summary>The admitted members.</summary>
    public List<Member> Members { get; }

    /// <summary>The bootstrap node of all other members.</summary>
    public Member First => _all[0];

    public Member Newcomer => _all[^1];

    public Relay RelayOf(Member member) => _relays[member];

    public IEnumerable<Member> Except(params IEnumerable<Member> members) => Members.Except(members);

    /// <summary>The links between some members and the others, whichever side dials.</summary>
    public List<Link> LinksAround(params IReadOnlyList<Member> side) =>
        [.. from inside in side from outside in Except(side) from link in LinksBetween(inside, outside) select link];

    public Link[] LinksBetween(Member one, Member other) => [_relays[one].From(other), _relays[other].From(one)];

    /// <summary>Gives a stopped member new ports to listen on and to advertise.</summary>
    public void AssignAddress(Member member)
    {
        if (_relays.GetValueOrDefault(member) is { } former)
        {
            former.Links.ToList().ForEach(link => link.Cut());
            _former.Add(former);
        }

        _relays[member] = new Relay(member.Name, FreePort.Next(), _all.Where(caller => caller != member));
    }

    public void Start(Member member) => member.Start(_genesisFile, _relays[member], member == First ? null : _relays[First]);

    /// <summary>Ends every fault, and starts the members that are not running.</summary>
    public void Heal()
    {
        _relays.Values.SelectMany(relay => relay.Links).ToList().ForEach(link => link.Heal());
        Members.ForEach(member => member.Resume());
        Members.FindAll(member => member.ProcessId is null).ForEach(Start);
    }

    /// <exception cref="SoakFailure">The condition did not hold in time, or a process has ended by itself.</exception>
    public Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancel) => Deadline.UntilAsync(
        what,
        Limit,
        _ =>
        {
            Members.ForEach(member => member.EnsureRuns());
            return condition();
        },
        cancel);

    public void Dispose()
    {
        Array.ForEach(_all, member => member.Dispose());
        _relays.Values.Concat(_former).ToList().ForEach(relay => relay.Dispose());
    }
}
