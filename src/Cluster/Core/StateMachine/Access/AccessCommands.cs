namespace Quorate.Core.StateMachine.Access;

/// <summary>What an entry of the access table is about.</summary>
public enum AccessKind : byte
{
    /// <summary>A person or a program. Its values are the names of its roles.</summary>
    Account = 1,

    /// <summary>What an account shows to be let in, by id. Its values are the account, the SHA-256 of the secret in hexadecimal, what it is for, and perhaps when it ends.</summary>
    Token = 2,

    /// <summary>Its values are grants, in the words of the gateways.</summary>
    Role = 3,

    /// <summary>A key that protects what gateways leave in browsers, by id. Its values are copies that the gateways have encrypted; only <see cref="GatewayKeyPut"/> writes it.</summary>
    GatewayKey = 4,

    /// <summary>Lets somebody choose what he signs in with, once. Its values are those of a token.</summary>
    Invitation = 5,

    /// <summary>By its id. Its values are the account, the public key, and what else a gateway needs of it.</summary>
    Passkey = 6,

    /// <summary>By account. Its values are the account, and the password as gateways hash it.</summary>
    Password = 7,

    /// <summary>By account: as long as it is there, no password is looked at.</summary>
    Lockout = 8,

    /// <summary>By person, who need not have an account: he has broken the glass. Its values are his name, his reason, and until when.</summary>
    Emergency = 9,
}

public static class AccessKinds
{
    /// <summary>Whether it belongs to an account, the first of its values, and ends with it.</summary>
    public static bool IsOwned(this AccessKind kind) => kind is AccessKind.Token || (kind.IsLater() && kind is not AccessKind.Emergency);

    /// <summary>Whether it came later than the commands that write the others.</summary>
    internal static bool IsLater(this AccessKind kind) => kind >= AccessKind.Invitation;
}

/// <summary>Writes an entry, or replaces it.</summary>
/// <param name="TtlMs">How long it is valid; null: until it is deleted.</param>
public sealed record AccessPut(AccessKind Kind, string Name, IReadOnlyList<string> Values, long? TtlMs) : Command
{
    /// <summary>A value counts for its length only, which is far less than the memory that a short one takes.</summary>
    private const int MaxShortValues = 64;
    private const int ShortValueLength = 8;

    /// <summary>A cluster that is full may be the emergency.</summary>
    internal override bool IsLease => Kind is AccessKind.Emergency;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Access.Apply(this, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => AccessTable.SizeOf(Name, Values) - (state.Access.Get(Kind, Name) is { } former ? AccessTable.SizeOf(former.Name, former.Values) : 0);

    internal override void Declare(Footprint footprint)
    {
        // Every member could read the hash and guess the password offline.
        footprint.Unsupported = Kind == AccessKind.Password ? "password" : null;
        footprint.Alone().Text(Name, Footprint.MaxLabelLength, "name").Require(!(TtlMs < 0), "ttlMs")
            .Require(Values.Count(value => value.Length < ShortValueLength) <= MaxShortValues, "values");

        // These search the table for what they end.
        var searches = Kind is AccessKind.Role or AccessKind.Invitation or AccessKind.Passkey;
        if (searches && footprint.State.Formats.Rules.EndsStaleAccess)
        {
            footprint.Work += footprint.State.Access.Size;
        }
    }
}

public sealed record AccessDelete(AccessKind Kind, string Name) : Command
{
    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Access.Apply(this, context);

    internal override void Declare(Footprint footprint) => footprint.Alone().Work += footprint.State.Access.Size;
}

/// <summary>Shares a key of one gateway with the others.</summary>
/// <param name="Copies">One for each secret that a gateway has, or had.</param>
public sealed record GatewayKeyPut(string Id, IReadOnlyList<string> Copies, long TtlMs) : Command
{
    private AccessPut Entry => new(AccessKind.GatewayKey, Id, Copies, TtlMs);

    internal override CommandResult Apply(ClusterState state, in ApplyContext context) => state.Access.Apply(Entry, context);

    internal override long Growth(ClusterState state, in ApplyContext context) => Entry.Growth(state, context);

    internal override void Declare(Footprint footprint) => Entry.Declare(footprint);
}

/// <summary>What became of a command about access. A closed hierarchy; <see cref="AccessFormat"/> knows every case.</summary>
public abstract record AccessResult : CommandResult
{
    public sealed record Written(bool Existed) : AccessResult;

    public sealed record Deleted(bool Existed) : AccessResult;

    /// <summary>There is no such account for it.</summary>
    public sealed record NoAccount : AccessResult;
}

/// <summary>Somebody may do more or less than before.</summary>
/// <param name="Account">Whose it was, where something that belongs to an account has ended.</param>
public sealed record AccessChanged(AccessKind Kind, string Name, string? Account = null) : StateEvent
{
    /// <summary>In a Byzantine cluster, the member whose table changed.</summary>
    public string? Member { get; init; }
}
