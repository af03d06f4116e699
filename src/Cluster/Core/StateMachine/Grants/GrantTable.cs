using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Core.StateMachine.Grants;

/// <summary>
/// Who shares what was granted or is waited for, so that it can be taken back by the id of the request alone. What somebody shares who
/// was not withdrawn stays: that request's answer may have arrived.
/// </summary>
/// <remarks>
/// Nothing in the log says that a request was answered. Instead the table keeps the last <see cref="Kept"/> requests and those that still
/// wait: whatever a withdrawal concerns is younger, because it is sent within moments, and nothing is granted while there is no leader.
/// A withdrawal that comes before its request is kept in the same way.
/// </remarks>
public sealed class GrantTable(ElectionTable elections) : StateTable
{
    public const int Kept = 16_384;

    /// <summary>Grants looked at for each that comes, so that many that wait do not hold up one entry.</summary>
    private const int MaxDropped = 2;

    /// <summary>An upper estimate for a command that takes back one lock, or a few messages.</summary>
    private const int UndoBytes = 2048;

    private const int ReceiptBytes = 16;
    private const long MaxLongBytes = 32 << 20;

    // In the order in which they came or were changed.
    private readonly CowTree<long, Grant> _grants = new(Comparer<long>.Default);

    // Places in the tree. Derived from the grants; looked up, never enumerated.
    private readonly Dictionary<RequestId, long> _byRequest = [];
    private readonly Dictionary<long, long> _byIndex = [];
    private readonly Dictionary<(string Election, string Candidate), long> _candidacies = [];
    private long _lastPlace;

    // The grants of several locks or many messages, by place. Built on first use, so that only a Byzantine cluster maintains it.
    private CowTree<long, Grant>? _long;

    /// <summary>Requests that could be withdrawn, or were before they came.</summary>
    public int Count => _byRequest.Count;

    /// <summary>Further requests share a grant without being noted. Only a Byzantine cluster sets a limit.</summary>
    internal int MaxSharers { get; set; } = int.MaxValue;

    internal override StateFormat? Format => GrantFormat.Declare;

    internal override IEnumerable<SnapshotRecord> Freeze() => SnapshotRecord.Of(GrantFormat.GrantTag, _grants.Freeze(), GrantFormat.Write);

    internal override bool Restore(byte tag, ref ByteReader reader)
    {
        if (tag != GrantFormat.GrantTag)
        {
            return false;
        }

        Store(GrantFormat.ReadGrant(ref reader));
        return true;
    }

    /// <summary>Whether the request was withdrawn before it came. It is forgotten: a request comes once.</summary>
    internal bool TakeWithdrawn(RequestId request)
    {
        if (Find(_byRequest, request) is not { Grant.Undo.Count: 0 } early)
        {
            return false;
        }

        Remove(early.Place, early.Grant);
        return true;
    }

    /// <summary>A request was carried out.</summary>
    /// <param name="joins">It is for what its caller waited or stood for already.</param>
    internal void Add(Sharer sharer, Command command, CommandResult result, bool joins)
    {
        Command[] undo = [.. command.Undo(result)];
        if (undo.Length == 0 || _byRequest.ContainsKey(sharer.Request))
        {
            return;
        }

        if (joins)
        {
            var shared = undo[0] is ElectionResign standing
                ? Find(_candidacies, (standing.Name, standing.Candidate))
                : Find(_byIndex, ((IQueuedResult)result).Ticket);
            Share(shared, sharer);
            return;
        }

        if (undo[0] is ElectionResign candidacy && Find(_candidacies, (candidacy.Name, candidacy.Candidate)) is var (place, former))
        {
            // Of a candidacy that is over.
            Remove(place, former);
        }

        Store(new Grant(sharer.Reply, undo, [sharer]));
        Trim();
    }

    /// <summary>A request was given the answer that another one got.</summary>
    internal void Repeat(Sharer sharer) => Share(Find(_byIndex, sharer.Reply), sharer);

    /// <summary>A request that waited got its answer.</summary>
    internal void Revise(long ticket, CommandResult result)
    {
        if (Find(_byIndex, ticket) is var (place, grant) && grant.Ticket == ticket)
        {
            Remove(place, grant);
            if (grant.Undo[0].Undo(result).ToArray() is { Length: > 0 } undo)
            {
                Store(grant with { Undo = undo });
            }
        }
    }

    /// <summary>A lock was released by its owner: whatever request got it, there is nothing left to take back.</summary>
    internal void Release(LockRelease release)
    {
        // The token of a lock that was free is the index of its request. Others stay until they are the oldest, and do no harm.
        if (Find(_byIndex, release.Token) is var (place, grant)
            && grant.Undo is [LockGiveBack held] && (held.Name, held.Owner, held.Token) == (release.Name, release.Owner, release.Token))
        {
            Remove(place, grant);
        }
    }

    /// <summary>Takes a request out.</summary>
    /// <returns>What it was; null when it is not known, and will be refused should it come. With the commands that take back what nobody shares any more.</returns>
    internal (Sharer Sharer, IReadOnlyList<Command> Undo, bool Forget)? Withdraw(RequestId request)
    {
        if (Find(_byRequest, request) is not var (place, grant))
        {
            Store(new Grant(0, [], [new Sharer(request, 0, null)]));
            Trim();
            return null;
        }

        if (grant.Undo.Count == 0)
        {
            return null;
        }

        Remove(place, grant);
        var withdrawn = grant.Sharers.First(sharer => sharer.Request == request);
        Sharer[] left = [.. grant.Sharers.Where(sharer => sharer.Request != request)];
        if (left.Length > 0)
        {
            Store(grant with { Sharers = left });
        }

        return (withdrawn, left.Length > 0 ? [] : grant.Undo, Forget: !left.Any(sharer => sharer.Reply == withdrawn.Reply));
    }

    /// <summary>Evicts the oldest long grants. No member is charged for a grant, and that of a batch can have megabytes.</summary>
    internal void EvictLong()
    {
        if (_long is null)
        {
            _long = new(Comparer<long>.Default, SizeOf);
            foreach (var (place, grant) in _grants.All().Where(pair => IsLong(pair.Value)))
            {
                _long.Set(place, grant);
            }
        }

        while (_long.Bytes > MaxLongBytes)
        {
            var (place, oldest) = _long.First;
            Remove(place, oldest);
        }
    }

    private static long SizeOf(Grant grant) => grant.Undo.Sum(undo => UndoBytes + (undo is QueueGiveBack back ? (long)ReceiptBytes * back.Receipts.Count : 0));

    private static bool IsLong(Grant grant) => grant.Undo is { Count: > 1 } or [QueueGiveBack { Receipts.Count: > UndoBytes / ReceiptBytes }];

    private void Share((long Place, Grant Grant)? shared, Sharer sharer)
    {
        if (shared is var (place, grant) && grant.Sharers.Count < MaxSharers && !_byRequest.ContainsKey(sharer.Request))
        {
            Remove(place, grant);
            Store(grant with { Sharers = [.. grant.Sharers, sharer] });
            Trim();
        }
    }

    private void Trim()
    {
        for (var looked = 0; looked < MaxDropped && Count > Kept; looked++)
        {
            var (place, oldest) = _grants.All().First();
            Remove(place, oldest);
            if (Waits(oldest))
            {
                Store(oldest);
            }
        }
    }

    private bool Waits(Grant grant) => grant.Undo is [{ EndsWaiting: true }, ..]
        || (grant.Undo is [ElectionResign candidacy, ..] && elections.Standing(candidacy.Name, candidacy.Candidate) is { Token: null });

    private (long Place, Grant Grant)? Find<TKey>(Dictionary<TKey, long> places, TKey key)
        where TKey : notnull =>
        places.TryGetValue(key, out var place) && _grants.TryGet(place, out var grant) ? (place, grant) : null;

    // Sharers by their positions: an enumerator would be allocated for each request.
    private void Store(Grant grant)
    {
        var place = ++_lastPlace;
        _grants.Set(place, grant);
        if (_long is not null && IsLong(grant))
        {
            _long.Set(place, grant);
        }

        for (var i = 0; i < grant.Sharers.Count; i++)
        {
            var sharer = grant.Sharers[i];
            _byRequest[sharer.Request] = place;
            if (grant.Undo.Count > 0)
            {
                _byIndex[sharer.Reply] = place;
            }
        }

        if (grant.Undo.Count > 0)
        {
            _byIndex[grant.Ticket] = place;
        }

        if (grant.Undo is [ElectionResign candidacy, ..])
        {
            _candidacies[(candidacy.Name, candidacy.Candidate)] = place;
        }
    }

    private void Remove(long place, Grant grant)
    {
        _grants.Remove(place);
        _long?.Remove(place);
        _byIndex.Remove(grant.Ticket);
        for (var i = 0; i < grant.Sharers.Count; i++)
        {
            _byRequest.Remove(grant.Sharers[i].Request);
            _byIndex.Remove(grant.Sharers[i].Reply);
        }

        if (grant.Undo is [ElectionResign candidacy, ..])
        {
            _candidacies.Remove((candidacy.Name, candidacy.Candidate));
        }
    }
}
