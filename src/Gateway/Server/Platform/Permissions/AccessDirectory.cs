using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Quorate.Core.StateMachine.Access;
using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Server.Platform.Permissions;

/// <summary>
/// Finds out who calls and what he may do, from this gateway's own copy of the state: that needs no quorum. What was found is remembered until anything about access changes.
/// A token is <c>qrt_</c>, its id, and a secret, of which the state has the SHA-256 alone.
/// </summary>
internal sealed class AccessDirectory : IDisposable
{
    private const string Token = "qrt";
    private const string Invitation = "qri";
    private const int IdDigits = 16;

    /// <summary>160 bits, in few characters: HTTP/2 never compresses this header, so each request has it decoded anew.</summary>
    private const int SecretLength = 32;
    private const string SecretAlphabet = "abcdefghijklmnopqrstuvwxyz234567";

    private static readonly AccessTable Nobody = new();

    private readonly ClusterClient _cluster;
    private readonly TimeProvider _time;
    private readonly EndedSessions? _ended;
    private readonly GroupRoles? _groups;
    private ConcurrentDictionary<(AccessKind, string), Known> _known = new();
    private bool _hadCaughtUp;

    /// <summary>Tokens that were found valid, so that not every request costs a SHA-256. By their seeded hash, so that the time of a lookup tells nothing of them.</summary>
    private ConcurrentDictionary<int, (string Token, Caller Caller)> _verified = new();

    /// <summary>Read and written with the mirror locked.</summary>
    private Recalled? _recalled;

    public AccessDirectory(
        ClusterClient cluster, TimeProvider time, EndedSessions? ended = null, GroupRoles? groups = null)
    {
        (_cluster, _time) = (cluster, time);
        _ended = ended;
        _groups = groups;
        ended?.Changed += () => Changed?.Invoke();
        cluster.Changed += OnChanged;
    }

    /// <summary>Somebody may do more or less than before.</summary>
    public event Action? Changed;

    /// <summary>The time of the last entry that this gateway heard, while it reaches no leader; null while it does.</summary>
    public DateTimeOffset? AsOf => _cluster.HasLeader ? null : _cluster.Peek(state => _recalled?.AsOf ?? Times.Of(state.Time));

    /// <summary>Whether this gateway has not caught up with the cluster since it started, and so cannot tell a good token from a bad one.</summary>
    public bool IsEmpty => !_cluster.HasCaughtUp;

    /// <summary>Whether this gateway has accounts to authenticate against, from the cluster or from its cache.</summary>
    public bool KnowsAccounts => !IsEmpty || _recalled is not null;

    /// <summary>
    /// Goes by what was known before the start, for as long as <see cref="IsEmpty"/>. Anything in it may have been revoked since, so it lets callers see how the cluster is and no more.
    /// </summary>
    public void Recall(AccessTable table, DateTimeOffset asOf) => _cluster.Peek(_ => _recalled = IsEmpty ? new(table, asOf) : null);

    /// <summary>The command that makes a token from <see cref="Issue(string, string, long?)"/> valid, without expiry; null if it is not a token.</summary>
    public static AccessPut? CommandFor(string token, string account, string purpose) =>
        token.Split('_') is [Token, var id, var secret] ? new AccessPut(AccessKind.Token, id, [account, HashOf(secret), purpose], null) : null;

    /// <summary>The name of a token's entry; null if the text is not a token.</summary>
    public static string? IdOf(string? token) => token?.Split('_') is [Token, var id, _] ? id : null;

    /// <summary>Reads the table by which callers are let in.</summary>
    public T Peek<T>(Func<AccessTable, T> query) => _cluster.Peek(state => query(IsEmpty ? _recalled?.Table ?? Nobody : state.Access));

    /// <summary>A new token, and the command that makes it valid.</summary>
    /// <param name="purpose">For people.</param>
    public (string Token, AccessPut Command) Issue(string account, string purpose, long? ttlMs) => Issue(Token, AccessKind.Token, account, purpose, ttlMs);

    /// <summary>What somebody shows to choose, once, how he will sign in.</summary>
    public (string Code, AccessPut Command) Invite(string account, long ttlMs) => Issue(Invitation, AccessKind.Invitation, account, "", ttlMs);

    /// <summary>
    /// When a token or an invitation ends, by the wall clock: the time of leases, which removes its entry, stands still while there is no quorum. Null: never, or an earlier version has made it.
    /// </summary>
    public static DateTimeOffset? EndOf(IReadOnlyList<string> values) => values is [_, _, _, var end] ? DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(end, CultureInfo.InvariantCulture)) : null;

    private (string, AccessPut) Issue(string prefix, AccessKind kind, string account, string purpose, long? ttlMs)
    {
        var (id, secret) = (RandomNumberGenerator.GetHexString(IdDigits, lowercase: true), RandomNumberGenerator.GetString(SecretAlphabet, SecretLength));
        string[] end = ttlMs is { } ttl ? [(_time.GetUtcNow().ToUnixTimeMilliseconds() + ttl).ToString(CultureInfo.InvariantCulture)] : [];
        return ($"{prefix}_{id}_{secret}", new AccessPut(kind, id, [account, HashOf(secret), purpose, .. end], ttlMs));
    }

    /// <returns>Null when the token is not valid, or not any more.</returns>
    public Caller? Find(ReadOnlySpan<char> token)
    {
        var (verified, hash) = (Volatile.Read(ref _verified), string.GetHashCode(token));
        return Raised(
            verified.TryGetValue(hash, out var seen) && token.SequenceEqual(seen.Token) && !IsOver(seen.Caller.SignedIn) ? seen.Caller
            : Find(token.ToString(), Token, AccessKind.Token) is { } known ? (verified[hash] = (token.ToString(), known.Caller)).Caller
            : null);
    }

    /// <summary>Waits until the mirror is current if the token's id is unknown: another gateway may have issued the token a moment ago.</summary>
    /// <returns>False if no leader confirms that the mirror is current, so that the token cannot be rejected yet.</returns>
    public async Task<bool> CatchUpForAsync(string token, CancellationToken cancel)
    {
        if (token.Split('_') is not [Token, { Length: IdDigits } id, { Length: SecretLength }] || Get(AccessKind.Token, id) is not null)
        {
            return true;
        }

        return await CatchUpAsync(cancel);
    }

    /// <summary>For a session that was not found: waits until the mirror is current, if that can matter.</summary>
    /// <returns>False if the session cannot be rejected yet.</returns>
    public async Task<bool> CatchUpForAsync(SignedIn session, CancellationToken cancel)
    {
        if (session.Roles is not null || IsOver(session))
        {
            return true;
        }

        return !IsEmpty && await CatchUpAsync(cancel);
    }

    /// <returns>False if no leader confirms that the mirror is current.</returns>
    public async Task<bool> CatchUpAsync(CancellationToken cancel)
    {
        try
        {
            return _cluster.HasLeader && await _cluster.ReadAsync(_ => true, cancel);
        }
        catch (Exception error) when (error is NoQuorumException or OverloadedException)
        {
            return false;
        }
    }

    /// <returns>The invitation's id, and whom it is for; null when it is not valid, or was used.</returns>
    public (string Id, string Account)? FindInvited(string? code)
    {
        if (Find(code, Invitation, AccessKind.Invitation) is not { Caller: var invited })
        {
            return null;
        }

        var isPending = _cluster.Peek(state => PendingInvitation(state, invited.Account)?.Name == invited.Proof);
        return isPending ? (invited.Proof, invited.Account) : null;
    }

    /// <summary>The one invitation of an account that can be used. An older log format can store others too.</summary>
    public static AccessEntry? PendingInvitation(ClusterState state, string account) => state.Access
        .OwnedBy(account, AccessKind.Invitation)
        .Where(invitation => state.Formats.Rules.EndsStaleAccess
            || !state.Access.IsSuperseded(invitation, state.Time))
        .MinBy(invitation => invitation.CreatedAt);

    /// <summary>Somebody who has just signed in with his passkey or password.</summary>
    /// <param name="name">That of its entry in the state.</param>
    public Caller? Find(AccessKind credential, string name) => Get(credential, name)?.Caller;

    /// <summary>Somebody who has just shown his password; null when another has taken its place while it was looked at.</summary>
    /// <param name="hashes">Those that it is known to have.</param>
    public Caller? FindByPassword(string account, params string[] hashes) => Get(AccessKind.Password, account) is { } known && hashes.Contains(known.Secret) ? known.Caller : null;

    /// <summary>Somebody who has shown before who he is, with what he may do now; null when he has to show it again.</summary>
    public Caller? Find(SignedIn shown) =>
        IsOver(shown) ? null
        : shown.Roles is { } roles ? Raised(OfProvider(shown, roles))
        : shown.Proof.Split(':') switch
        {
            [SignedIn.Passkey, var id] => Get(AccessKind.Passkey, id)?.Caller,
            [SignedIn.Password, _] => Get(AccessKind.Password, shown.Account)?.Caller is { } caller && caller.Proof == shown.Proof ? caller : null,
            _ => Get(AccessKind.Token, shown.Proof)?.Caller,
        } is { } found ? Raised(found with { SignedIn = shown })
        : null;

    /// <summary>Whether somebody may still do what he could when he came, no more and no less.</summary>
    public bool IsAsBefore(Caller caller) => caller.Via is { } gateway ? IsAsBefore(gateway)
        : FindAgain(caller, caller.SignedIn) is { } now && now.Rights.View.Grants.SequenceEqual(caller.Rights.View.Grants);

    /// <summary>Whether somebody has lost none of the rights with which he came. What a provider has signed is short-lived and never revoked, so its end does not count: a wait or a download may be longer.</summary>
    public bool HasLostNothing(Caller caller) => caller.Via is { } gateway ? HasLostNothing(gateway)
        : FindAgain(caller, caller.SignedIn.Roles is null ? caller.SignedIn : caller.SignedIn with { Until = null }) is { } now
            && caller.Rights.View.Grants.All(had => now.Rights.View.Grants.Any(grant => grant.Includes(had)));

    /// <summary>What somebody may do now who does not ask himself; null when only his provider could say.</summary>
    /// <param name="person">See <see cref="Caller.Person"/>.</param>
    public Rights? RightsOf(string person) => person.Contains('/', StringComparison.Ordinal) ? null : _cluster.Peek(state =>
        state.Access.Get(AccessKind.Account, Uri.UnescapeDataString(person)) is { } account ? Rights.Of(account, state.Access) : Rights.None);

    /// <summary>Explains for the log why a token was not found. A token's id is not secret.</summary>
    public string WhyInvalid(string token)
    {
        if (IdOf(token) is not { Length: IdDigits } id)
        {
            return "The credential does not have the form of a Quorate token.";
        }

        return Get(AccessKind.Token, id) switch
        {
            null => $"Token {id} does not exist. It was revoked, has expired, or belongs to another cluster.",
            var known when HasExpired(known.Caller.SignedIn) => $"Token {id} has expired.",
            _ => $"The secret of token {id} is wrong.",
        };
    }

    public string WhyInvalid(SignedIn session) => session switch
    {
        _ when HasExpired(session) => $"The session of '{session.Account}' has expired.",
        _ when IsOver(session) => $"The session of '{session.Account}' was signed out.",
        { Roles: not null } => $"No group of '{session.Account}' has a role with the current Auth settings.",
        _ => $"The token, password or passkey with which '{session.Account}' signed in no longer exists.",
    };

    public void Dispose() => _cluster.Changed -= OnChanged;

    /// <summary>
    /// An admitted caller with its current rights. While the mirror reloads, a missing account is no revocation: the caller keeps its unexpired rights,
    /// and <see cref="Changed"/> prompts another check when the mirror has caught up.
    /// </summary>
    private Caller? FindAgain(Caller admitted, SignedIn shown)
    {
        // Checked on both sides of the lookup, since a reload can begin or end during it.
        var knewAccounts = KnowsAccounts;
        var found = Find(shown);
        return knewAccounts && KnowsAccounts ? found : IsOver(shown) || admitted.BreakGlassUntil <= _time.GetUtcNow() ? null : admitted;
    }

    private bool IsOver(SignedIn shown) => HasExpired(shown) || _ended?.Contains(shown) == true;

    private bool HasExpired(SignedIn shown) => shown.Until is { } until && until <= _time.GetUtcNow();

    private Caller? OfProvider(SignedIn shown, IReadOnlyList<string> roles)
    {
        if (shown.Proof == SignedIn.Oidc && _groups is not null)
        {
            roles = _groups.RolesOf(shown);
            if (roles.Count == 0)
            {
                return null;
            }
        }

        return _cluster.Peek(state => new Caller(shown, Rights.Of(shown.Account, roles, state.Access)));
    }

    /// <summary>Whoever has broken the glass is an administrator, as long as he has the role for it.</summary>
    private Caller? Raised(Caller? caller) => caller is { Rights.MayBreakGlass: true } ? InEmergency(caller) : caller;

    private Caller InEmergency(Caller caller) => _cluster.Peek(state =>
        Emergency.All(state.Access, _time.GetUtcNow()).Find(each => each.Person == caller.Person) is { } emergency
            ? new Caller(caller.SignedIn, Rights.Of(caller.Account, Emergency.Raise(caller.Rights.View.Roles), state.Access)) { BreakGlassUntil = emergency.Until }
            : caller);

    private Known? Find(string? shown, string prefix, AccessKind kind) =>
        shown?.Split('_') is [var first, var id, var secret] && first == prefix && Get(kind, id) is { } known && !IsOver(known.Caller.SignedIn)
        && CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(HashOf(secret)), Encoding.ASCII.GetBytes(known.Secret))
            ? known
            : null;

    private Known? Get(AccessKind kind, string name)
    {
        var all = Volatile.Read(ref _known);

        // Only what exists is remembered: strangers may try any number of ids.
        return all.TryGetValue((kind, name), out var known) ? known : Peek(Read);

        Known? Read(AccessTable table) =>
            table.Get(kind, name) is { Values: [var account, var secret, ..] values } && table.Get(AccessKind.Account, account) is { } entry
                ? all[(kind, name)] = new Known(secret, CallerOf(new SignedIn(account, ProofOf(kind, name, secret), Until: EndOf(values)), Rights.Of(entry, table)))
                : null;
    }

    private Caller CallerOf(SignedIn shown, Rights rights) => _recalled is null ? new(shown, rights) : new(shown, rights.Within(AccessRoles.Metrics)) { IsRecalled = true };

    private static string ProofOf(AccessKind kind, string name, string secret) => kind switch
    {
        AccessKind.Passkey => $"{SignedIn.Passkey}:{name}",

        // Another password ends what was opened with the former one.
        AccessKind.Password => $"{SignedIn.Password}:{HashOf(secret)[..IdDigits]}",
        _ => name,
    };

    private static string HashOf(string secret) => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(secret)));

    private void OnChanged(MirrorChange change)
    {
        var hasCaughtUp = _cluster.HasCaughtUp;
        if (change.Restored || hasCaughtUp != _hadCaughtUp || change.Events.Any(IsOwnChange))
        {
            (_hadCaughtUp, _recalled) = (hasCaughtUp, hasCaughtUp ? null : _recalled);
            Volatile.Write(ref _known, new());
            Volatile.Write(ref _verified, new());
            Changed?.Invoke();
        }
    }

    /// <summary>A member that is admitted or removed gains or loses its accounts.</summary>
    private bool IsOwnChange(StateEvent item) => item is MembersChanged || (item is AccessChanged changed && changed.Member == _cluster.Member);

    private sealed record Known(string Secret, Caller Caller);

    private sealed record Recalled(AccessTable Table, DateTimeOffset AsOf);
}
