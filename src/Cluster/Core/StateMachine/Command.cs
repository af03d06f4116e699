using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Core.StateMachine;

/// <summary>
/// Something a client asks the replicated state to do. A closed hierarchy: each primitive declares its commands in its own folder, and their bytes in its format
/// (<see cref="StateFormats"/>). What a command does not say of itself here holds for most.
/// </summary>
public abstract record Command
{
    /// <summary>The version of the log's format that it came with: declared with its bytes. It is carried out once every member understands that version.</summary>
    internal virtual int Since => StateFormats.Commands.Since(this);

    /// <summary>Whether what it gets its caller can be taken back by its request (<see cref="Grants.RequestWithdraw"/>): something to hold, or to wait for.</summary>
    internal virtual bool CanBeWithdrawn => false;

    /// <summary>Whether it takes a waiting request back: what that request shares is kept in mind until then.</summary>
    internal virtual bool EndsWaiting => false;

    /// <summary>Whether it may use the part of the quota that is kept for leases; see <see cref="ClusterState.Bytes"/>.</summary>
    internal virtual bool IsLease => false;

    /// <summary>Whether it prolongs what would end otherwise: it finds a place where other commands are refused as too many.</summary>
    public virtual bool IsRenewal => false;

    /// <summary>Whom it is for, under the name that he gives himself; null: it says none.</summary>
    public virtual string? Caller => null;

    /// <summary>Whether its answer may hold values or messages, which are kept for retries.</summary>
    internal virtual bool HasLongAnswer => false;

    /// <summary>What it changes, when it may stand in a transaction; null: it may not.</summary>
    internal virtual IEnumerable<Claim>? Claims => null;

    /// <summary>Whether the command requires a revision of a key or a cached value.</summary>
    internal virtual bool ExpectsRevision => false;

    /// <summary>The command as it stands in a batch, whose answers come together: it does not wait.</summary>
    internal virtual Command WithoutWaiting => this;

    /// <summary>Carries it out.</summary>
    internal abstract CommandResult Apply(ClusterState state, in ApplyContext context);

    /// <summary>Declares its limits and what it touches. A Byzantine cluster rejects a command that declares nothing.</summary>
    internal virtual void Declare(Footprint footprint) => footprint.Unsupported = "command";

    /// <summary>Counts the stored data that it may compare, copy or return. Changes nothing.</summary>
    internal virtual void CountWork(WorkMeter meter)
    {
    }

    /// <summary>
    /// Whether it can use a value many times. No other command can exceed <see cref="WorkMeter.MaxBytes"/>.
    /// </summary>
    internal virtual bool MultipliesWork => false;

    /// <summary>The items that it created and that only its result identifies. Also asked with the result that ends its wait.</summary>
    internal virtual IEnumerable<StateItem> Created(CommandResult result) => [];

    /// <summary>By how much it would let the state grow (<see cref="StateSize"/>), what gives way by itself left out; less than nothing: it makes room.</summary>
    internal virtual long Growth(ClusterState state, in ApplyContext context) => 0;

    /// <summary>
    /// An upper bound, in any state, of both <see cref="Growth"/> and the increase of <see cref="ClusterState.Bytes"/>; null if none is known.
    /// If the bound fits the quota, the exact growth is not computed.
    /// </summary>
    internal virtual long? MaxGrowth => null;

    /// <summary>What it would be refused with in a transaction; null when nothing stands in its way. Changes nothing.</summary>
    internal virtual CommandResult? Refusal(ClusterState state, in ApplyContext context) => null;

    /// <summary>Carries it out in a transaction, after <see cref="Refusal"/> was asked for every command of the branch.</summary>
    internal virtual CommandResult Carry(ClusterState state, in ApplyContext context) => Apply(state, context);

    /// <summary>
    /// An answer that is given again to a retry. What was done stays done, but what was granted may have ended since: then the answer says so, in the words of whoever would
    /// use it now. Changes nothing.
    /// </summary>
    internal virtual CommandResult AsOfNow(CommandResult answer, ClusterState state) => answer;

    /// <summary>The commands that take back what it got; none when it got nothing. Also asked of the command that would have ended the waiting, once there is an answer.</summary>
    internal virtual IEnumerable<Command> Undo(CommandResult result) => [];
}

/// <summary>A command that may have to wait: an <see cref="IQueuedResult"/> says so, and an <see cref="IWaitEnded"/> brings the answer.</summary>
public interface IWaitingCommand
{
    /// <summary>How long to wait; 0: not at all.</summary>
    long WaitMs { get; }

    /// <summary>Until when the request with this ticket waits, and what it would be answered if it gave up now; null when it does not wait.</summary>
    (LeaseTime Until, CommandResult Refusal)? Waiting(ClusterState state, long ticket);
}

/// <summary>A command that gets its caller something to hold, which can end with a session.</summary>
public interface ISessionBound
{
    /// <summary>Null: with none.</summary>
    long? Session { get; }
}

/// <summary>Identifies one request of one gateway, so that the gateway recognises the outcome wherever it shows up.</summary>
/// <param name="Client">Drawn at random when the gateway starts; 0 when the sender does not care.</param>
/// <param name="Number">Counted by the gateway.</param>
public readonly record struct RequestId(long Client, long Number);

/// <summary>A write's place in a client session; makes it exactly-once.</summary>
/// <param name="Session">As answered when the session was opened.</param>
/// <param name="Sequence">Counted by the client from 1.</param>
public readonly record struct SessionSequence(long Session, long Sequence);

/// <summary>A command with everything that travels with it.</summary>
/// <param name="IdempotencyKey">A retry that carries the same key gets the first answer.</param>
/// <param name="Fence">Carried out only while the lock is held with the token.</param>
/// <param name="Withdrawable">What the command gets can be taken back by its <paramref name="Request"/> (<see cref="Grants.RequestWithdraw"/>). Commands of the first version cannot.</param>
/// <param name="Audit">
/// Who asks for it; null: it is not recorded. Only from <see cref="Formats.LogRules.SaysWhoActs"/> on.
/// </param>
public sealed record CommandEnvelope(
    RequestId Request,
    Command Command,
    SessionSequence? Session = null,
    string? IdempotencyKey = null,
    string? Reason = null,
    Fence? Fence = null,
    bool Withdrawable = false,
    AuditContext? Audit = null)
{
    /// <summary>Longest <see cref="IdempotencyKey"/>, in characters.</summary>
    public const int MaxIdempotencyKey = 128;

    /// <summary>
    /// Identifies the caller's request, whose retry can become another command. See
    /// <see cref="Sessions.RetryFingerprint"/>. Only from <see cref="Formats.LogRules.RecognizesRequests"/> on.
    /// </summary>
    public long? RequestDigest { get; init; }
}

/// <summary>The bytes of a <see cref="CommandEnvelope"/>, as they stand in the log.</summary>
public static class CommandCodec
{
    [Flags]
    private enum Parts : byte
    {
        None = 0,
        Session = 1,
        IdempotencyKey = 2,
        Reason = 4,
        Fence = 8,

        /// <summary>Says all by itself.</summary>
        Withdrawable = 16,
        Audit = 32,
        RequestDigest = 64,
        All = Session | IdempotencyKey | Reason | Fence | Withdrawable | Audit | RequestDigest,
    }

    public static byte[] Encode(CommandEnvelope envelope)
    {
        var writer = new ByteWriter();
        Write(writer, envelope);
        return writer.ToArray();
    }

    /// <summary>The bytes of the command alone, which are the same in every retry.</summary>
    internal static byte[] Body(Command command, bool isCanonical = false)
    {
        var writer = new ByteWriter { IsCanonical = isCanonical };
        StateFormats.Commands.Write(writer, command);
        return writer.ToArray();
    }

    /// <summary>The inverse of <see cref="Body"/>; null if the bytes are not a command of this version.</summary>
    internal static Command? TryDecodeBody(ReadOnlyMemory<byte> body)
    {
        try
        {
            var reader = new ByteReader(body);
            var command = StateFormats.Commands.Read(ref reader);
            return reader.Remaining == 0 ? command : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    public static void Write(ByteWriter writer, CommandEnvelope envelope)
    {
        var parts = (envelope.Session is null ? Parts.None : Parts.Session)
            | (envelope.IdempotencyKey is null ? Parts.None : Parts.IdempotencyKey)
            | (envelope.Reason is null ? Parts.None : Parts.Reason)
            | (envelope.Fence is null ? Parts.None : Parts.Fence)
            | (envelope.Withdrawable ? Parts.Withdrawable : Parts.None)
            | (envelope.Audit is null ? Parts.None : Parts.Audit);
        if (envelope.RequestDigest is not null)
        {
            parts |= Parts.RequestDigest;
        }

        writer.Byte((byte)parts);
        writer.Int64(envelope.Request.Client);
        writer.VarInt(envelope.Request.Number);
        if (envelope.Session is { } session)
        {
            writer.VarInt(session.Session);
            writer.VarInt(session.Sequence);
        }

        if (envelope.IdempotencyKey is { } key)
        {
            writer.String(key);
        }

        if (envelope.Reason is { } reason)
        {
            writer.String(reason);
        }

        if (envelope.Fence is { } fence)
        {
            writer.String(fence.Lock);
            writer.VarInt(fence.Token);
        }

        if (envelope.RequestDigest is { } digest)
        {
            writer.Int64(digest);
        }

        if (envelope.Audit is { } audit)
        {
            AuditFormat.Write(writer, audit);
        }

        StateFormats.Commands.Write(writer, envelope.Command);
    }

    /// <param name="data">Must not change afterwards: a value that fills nearly all of it is a slice of it.</param>
    /// <param name="command">Where the command itself begins in <paramref name="data"/>, after everything that may differ in a retry.</param>
    /// <exception cref="FormatException">The bytes are not a command of this version.</exception>
    public static CommandEnvelope Decode(ReadOnlyMemory<byte> data, out ReadOnlyMemory<byte> command)
    {
        var envelope = Decode(data, out command, out var audit);
        return audit.IsEmpty ? envelope : envelope with { Audit = AuditContext.Decode(audit) };
    }

    /// <summary>As the other, but leaves the audit's context encoded.</summary>
    internal static CommandEnvelope Decode(ReadOnlyMemory<byte> data, out ReadOnlyMemory<byte> command, out ReadOnlyMemory<byte> audit)
    {
        var reader = new ByteReader(data) { IsSourceImmutable = true };
        var parts = (Parts)reader.Byte();
        if ((parts & ~Parts.All) != 0)
        {
            throw new FormatException($"command has unknown parts {parts}");
        }

        var request = new RequestId(reader.Int64(), reader.VarInt());
        SessionSequence? session = parts.HasFlag(Parts.Session) ? new SessionSequence(reader.VarInt(), reader.VarInt()) : null;
        var key = parts.HasFlag(Parts.IdempotencyKey) ? reader.String() : null;
        var reason = parts.HasFlag(Parts.Reason) ? reader.String() : null;
        Fence? fence = parts.HasFlag(Parts.Fence) ? new Fence(reader.String(), reader.VarInt()) : null;
        long? digest = parts.HasFlag(Parts.RequestDigest) ? reader.Int64() : null;
        audit = parts.HasFlag(Parts.Audit) ? AuditFormat.SkipContext(ref reader) : default;
        command = data[reader.Position..];
        var body = StateFormats.Commands.Read(ref reader);
        reader.End();
        return new CommandEnvelope(request, body, session, key, reason, fence, parts.HasFlag(Parts.Withdrawable))
        {
            RequestDigest = digest,
        };
    }
}
