using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Core.StateMachine;

/// <summary>What a <see cref="StateItem"/> is within its name. The values are part of the snapshot format.</summary>
internal enum ItemKind : byte
{
    /// <summary>The named thing itself.</summary>
    Whole = 1,

    /// <summary>Something stored under the name, such as a document or a run.</summary>
    Part = 2,
    Message = 3,
    Consumer = 4,

    /// <summary>A waiting request, by its ticket.</summary>
    Wait = 5,

    /// <summary>A lock owner, a candidate, a party or a session.</summary>
    Holder = 6,

    /// <summary>A delivered message, a leased task or a block of permits.</summary>
    Delivery = 7,

    /// <summary>Everything that is stored under the name. It can be a motion's target, and has no owner.</summary>
    Contents = 8,
}

/// <summary>Something in the state that a member of a Byzantine cluster owns or is charged for.</summary>
/// <param name="Area">The <see cref="StateTable.Area"/> of the table that stores it.</param>
internal readonly record struct StateItem(string Area, string Name, ItemKind Kind, string Part = "", long Number = 0) : IComparable<StateItem>
{
    public int CompareTo(StateItem other) =>
        string.CompareOrdinal(Area, other.Area) is var area and not 0 ? area
        : string.CompareOrdinal(Name, other.Name) is var name and not 0 ? name
        : Kind != other.Kind ? (int)Kind - (int)other.Kind
        : string.CompareOrdinal(Part, other.Part) is var part and not 0 ? part
        : Number.CompareTo(other.Number);
}

/// <summary>
/// What a command touches, as declared by <see cref="Command.Declare"/>. A Byzantine cluster checks it before the command is applied, because the gateway
/// that signed the command may be hostile. Declaring changes nothing.
/// </summary>
/// <remarks>The methods about items refer to the table and name of the last call of <see cref="Writes"/> or <see cref="On"/>.</remarks>
internal sealed class Footprint(ClusterState state, ApplyContext context)
{
    public const int MaxNameBytes = 512;

    /// <summary>For text that a gateway extends with the caller's account, such as a consumer's name.</summary>
    public const int MaxLabelLength = 2048;

    public const int MaxPayloadBytes = 64 << 10;
    public const long MaxWaitMs = 600_000;
    public const long DayMs = 86_400_000;
    public const long YearMs = 366 * DayMs;

    /// <summary>The API's limit of 48, within the object in which a gateway stores a request.</summary>
    private static readonly JsonReaderOptions JsonLimits = new() { MaxDepth = 50 };

    private (string Area, string Name) _subject;
    private bool _isGranted;

    public ClusterState State => state;

    public long Index => context.Index;

    /// <summary>What makes no sense in a Byzantine cluster; null if nothing does.</summary>
    public string? Unsupported { get; set; }

    /// <summary>The first field that is not valid; null if all are.</summary>
    public string? InvalidField { get; private set; }

    /// <summary>Why over two thirds of the weight must agree; null if they need not.</summary>
    public string? Governed { get; private set; }

    /// <summary>The command uses its log index as an id, or acts for its signer, so it cannot be part of a batch or a motion.</summary>
    public bool IsAlone { get; private set; }

    /// <summary>The grants of the procedure whose effects are declared next; null outside of a procedure with grants.</summary>
    public IReadOnlyList<string>? Grants { get; set; }

    /// <summary>The first write that <see cref="Grants"/> do not cover.</summary>
    public string? NotGranted { get; private set; }

    /// <summary>Bytes that applying the command may read, compare or return, beyond its own length.</summary>
    public long Work { get; set; }

    /// <summary>
    /// Takes the place of <see cref="WorkMeter"/> in entries from before <see cref="Formats.LogRules.BoundsWork"/>.
    /// </summary>
    public long OldFormatWork { get; set; }

    /// <summary>As <see cref="Work"/>, for an expensive declaration. The signer is charged for it even if the command is not valid.</summary>
    public long WorkDone { get; set; }

    /// <summary>The longest value that the command writes; a later operation can read it.</summary>
    public int LongestValue { get; private set; }

    /// <summary>The names that are subject to policies. A grant replaces the policy.</summary>
    public List<(string Area, string Name, bool IsGranted)> Written { get; } = [];

    public List<(StateItem Item, ItemUse Use)> Items { get; } = [];

    /// <summary>What a motion for the command depends on, beyond <see cref="Written"/> and <see cref="Items"/>.</summary>
    public List<StateItem> Dependencies { get; } = [];

    /// <summary>An area in which the command affects every name, so that all of the area's policies apply.</summary>
    public string? WholeArea { get; set; }

    /// <summary>Names whose holders and deliveries the command ends.</summary>
    public List<(string Area, string Name)> Cleared { get; } = [];

    /// <summary>Members that must agree, each with what belongs to it.</summary>
    public List<(string Member, string Subject)> Owners { get; } = [];

    /// <summary>The command adds an item of which the cluster has at most <c>Total</c>.</summary>
    public (string Area, ItemKind Kind, int Total)? Cap { get; private set; }

    /// <summary>Declares a command or one of its operations.</summary>
    public Footprint Includes(Command command)
    {
        command.Declare(this);
        return (InvalidField ?? Unsupported) is null && state.Ledger.PayerOf(command, state, context) is { } account
            ? On(state.Ledger, account).Owns().Debits(account)
            : this;
    }

    /// <summary>A debit of an issuer creates credit.</summary>
    public Footprint Debits(string account) => Governs("credit", when: state.Ledger.Get(account)?.IsIssuer == true);

    /// <summary>Rejects the name of a system account, or the id of a system transfer.</summary>
    public Footprint Unreserved(string name, string field) => Require(!name.StartsWith(Ledger.LedgerTable.SystemPrefix, StringComparison.Ordinal), field);

    /// <summary>Credits an account. The fee account is the only system account that accepts payments.</summary>
    public Footprint Credits(string account, string field)
    {
        Dependencies.Add(new(state.Ledger.Area, account, ItemKind.Whole));
        return account == StakeAccounts.Fees ? this : Unreserved(account, field);
    }

    /// <summary>Creates, changes or deletes an account. The account of a member's free credit must stay as it is.</summary>
    public Footprint Manages(string account) => Unreserved(account, "name")
        .Require(state.Consortium.Stake is null || !account.StartsWith(StakeAccounts.MemberPrefix, StringComparison.Ordinal), "name");

    /// <summary>Changes a name, so the name's policy applies.</summary>
    public Footprint Writes(StateTable table, string name, int maxBytes = MaxNameBytes, bool needsGrant = true)
    {
        On(table, name, maxBytes);
        NotGranted ??= needsGrant && Grants is not null && !_isGranted ? $"{table.Area}:{name}" : null;
        Written.Add((table.Area!, name, _isGranted));
        return this;
    }

    /// <summary>Continues or ends something that the member already has. No policy applies, so a new policy cannot strand a holder.</summary>
    public Footprint On(StateTable table, string name, int maxBytes = MaxNameBytes)
    {
        _subject = (table.Area!, name);
        _isGranted = Grants is not null && Grants.Any(grant => grant.Split(':', 3) is [var area, "write" or "manage", var prefix]
            && (area is "*" or "data" || area == table.Area) && name.StartsWith(prefix, StringComparison.Ordinal));
        return Name(name, "name", maxBytes);
    }

    /// <summary>Writes an item. The member that last changed its size is charged for it.</summary>
    public Footprint Stores(ItemKind kind = ItemKind.Whole, string part = "", long number = 0) => Add(kind, part, number, ItemUse.Stores);

    /// <summary>Creates, changes or deletes an item. The member that created it is charged for it.</summary>
    public Footprint Changes(ItemKind kind = ItemKind.Whole, string part = "", long number = 0) => Add(kind, part, number, ItemUse.Changes);

    /// <summary>As <see cref="Changes"/>, but only the member that created the item may use it. A grant covers a whole name, never a lease.</summary>
    public Footprint Owns(ItemKind kind = ItemKind.Whole, string part = "", long number = 0) =>
        Add(kind, part, number, _isGranted && kind == ItemKind.Whole ? ItemUse.Changes : ItemUse.Owns);

    /// <summary>Takes or uses a lease under a name that the caller chose.</summary>
    public Footprint Holds(string holder, string field) => Name(holder, field).Owns(ItemKind.Holder, holder);

    public Footprint DependsOn(ItemKind kind, string part = "")
    {
        Dependencies.Add(new(_subject.Area, _subject.Name, kind, part));
        return this;
    }

    /// <summary>
    /// Deletes or moves whatever the name contains. A motion depends on the contents only if adding to them needs agreement. Otherwise, ordinary traffic would
    /// end every such motion.
    /// </summary>
    /// <param name="work">The cost of computing the version of the contents.</param>
    public Footprint Empties(long work = 0)
    {
        if (!state.Consortium.IsolatesMembers || state.Consortium.PolicyOf(_subject.Area, _subject.Name) is not { Required: > 1 })
        {
            return this;
        }

        WorkDone += work;
        return DependsOn(ItemKind.Contents);
    }

    /// <summary>Adds a message, which may supersede earlier ones. A motion depends on the contents as for <see cref="Empties"/>.</summary>
    public Footprint Appends() => Empties();

    /// <summary>Ends the leases of all holders.</summary>
    public Footprint Clears()
    {
        Cleared.Add(_subject);
        return this;
    }

    /// <summary>Adds an item of a kind that is limited for the whole cluster. Each member gets an equal part of the limit.</summary>
    public Footprint Limited(StateTable table, ItemKind kind, int total, bool when = true)
    {
        Cap = when ? (table.Area!, kind, total) : Cap;
        return this;
    }

    /// <param name="member">Null if the subject does not exist.</param>
    public Footprint BelongsTo(string? member, string subject)
    {
        if (member is not null)
        {
            Owners.Add((member, subject));
        }

        return this;
    }

    public Footprint UsesSession(long? session) => session is { } id ? BelongsTo(state.Consortium.SessionOwner(id), "session") : this;

    /// <summary>A lease ends after a time, with a session, or both.</summary>
    public Footprint Lease(long? ttlMs, long? session) => Range(ttlMs ?? (session is null ? 0 : 1), 1, DayMs, "ttlMs").UsesSession(session);

    public Footprint Waits(long waitMs) => Range(waitMs, 0, MaxWaitMs, "waitMs").Alone(waitMs > 0);

    public Footprint Governs(string subject, bool when = true)
    {
        Governed ??= when ? subject : null;
        return this;
    }

    public Footprint Alone(bool when = true)
    {
        IsAlone |= when;
        return this;
    }

    public Footprint Require(bool isValid, string field)
    {
        InvalidField ??= isValid ? null : field;
        return this;
    }

    public Footprint Range(long? value, long min, long max, string field) => Require(!(value < min || value > max), field);

    public Footprint Text(string? text, int maxLength, string field) => Require(!(text?.Length > maxLength), field);

    public Footprint Name(string? name, string field, int maxBytes = MaxNameBytes) =>
        Require(name is null || (name is not ("" or "." or "..") && !name.Contains('\0') && Encoding.UTF8.GetByteCount(name) <= maxBytes), field);

    /// <summary>Gateways copy stored values into responses without parsing them.</summary>
    public Footprint Json(ReadOnlyMemory<byte> value, string field, int maxBytes = int.MaxValue)
    {
        LongestValue = Math.Max(LongestValue, value.Length);
        return Require(value.Length <= maxBytes && IsJson(value.Span), field);
    }

    public Footprint OptionalJson(ReadOnlyMemory<byte> value, string field, int maxBytes = MaxPayloadBytes) =>
        value.IsEmpty ? this : Json(value, field, maxBytes);

    /// <summary>Declares each item of a list, unless the list has too few or too many.</summary>
    public Footprint Each<T>(IReadOnlyList<T> items, int min, int max, string field, Action<T> declare)
    {
        Range(items.Count, min, max, field);
        for (var i = 0; i < items.Count && InvalidField is null; i++)
        {
            declare(items[i]);
        }

        return this;
    }

    public static bool IsJson(ReadOnlySpan<byte> value)
    {
        try
        {
            var reader = new Utf8JsonReader(value, JsonLimits);
            while (reader.Read())
            {
                // Throws for an unpaired surrogate, which can be parsed but not written into a response.
                _ = reader.ValueIsEscaped ? reader.GetString() : null;
            }

            return Utf8.IsValid(value);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            return false;
        }
    }

    private Footprint Add(ItemKind kind, string part, long number, ItemUse use)
    {
        Items.Add((new StateItem(_subject.Area, _subject.Name, kind, part, number), use));
        return this;
    }
}

/// <summary>See the methods of <see cref="Footprint"/> that have these names.</summary>
internal enum ItemUse
{
    Stores,
    Changes,
    Owns,
}
