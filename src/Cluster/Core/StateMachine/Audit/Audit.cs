namespace Quorate.Core.StateMachine.Audit;

/// <summary>Who asked for something, from where, and what for. The state machine passes it on and does not interpret it.</summary>
/// <param name="Account">Its name; empty: not known.</param>
/// <param name="Credential">What the account was proved with, in the gateways' words: a token's id, or who vouched for it. No secret.</param>
/// <param name="Address">The network address that the request came from.</param>
/// <param name="Trace">The trace that the request belongs to, in hexadecimal, and behind it its span if it is sampled; empty: none.</param>
/// <param name="Level">What it took to be allowed to do it, in the gateways' words.</param>
/// <param name="Operation">The operation's id in the description of the API.</param>
/// <param name="Resource">What it is about, as the path of the request says.</param>
public sealed record AuditContext(string Account, string Credential, string Address, string Trace, string Level, string Operation, string Resource)
{
    /// <summary>Decodes <see cref="CommandAudited.Encoded"/>.</summary>
    public static AuditContext Decode(ReadOnlyMemory<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        return new(reader.String(), reader.String(), reader.String(), reader.String(), reader.String(), reader.String(), reader.String());
    }

    /// <summary>Takes <see cref="CommandAudited.Encoded"/> apart without decoding it.</summary>
    /// <returns>All but the resource, which is the same for a caller who does the same again; and the resource as UTF-8.</returns>
    public static (ReadOnlyMemory<byte> Who, ReadOnlyMemory<byte> Resource) Split(ReadOnlyMemory<byte> encoded)
    {
        var reader = new ByteReader(encoded);
        return (reader.Skip(texts: 6), reader.Bytes());
    }
}

/// <summary>Something that changed nothing in the replicated state, but has to be remembered: a refusal, a sign-in, a copy of everything.</summary>
/// <param name="AtMs">Milliseconds since 1970, by the clock of the gateway that saw it.</param>
/// <param name="Result">What came of it, in the gateways' words.</param>
/// <param name="Count">How often it happened alike, from 1.</param>
public sealed record AuditNote(long AtMs, AuditContext Context, string Result, string? Reason, int Count);

/// <summary>Tells all gateways what one of them saw. Nothing of it stays in the state.</summary>
public sealed record AuditReport(IReadOnlyList<AuditNote> Notes) : Command
{
    private const int MaxNotes = 1000;
    private const int MaxTextLength = 16 << 10;

    /// <summary>The end of the year 9999, the latest time that a gateway can show.</summary>
    private const long LatestMs = 253_402_300_799_999;

    internal override CommandResult Apply(ClusterState state, in ApplyContext context)
    {
        context.Events.Add(new AuditReported(context.Index, Notes) { Member = state.Signer });
        return new CommandResult.Done();
    }

    internal override void Declare(Footprint footprint) => footprint.Alone().Each(Notes, 0, MaxNotes, "notes", note => footprint
        .Range(note.AtMs, 0, LatestMs, "at").Require(note.Count > 0, "count").Text(note.Result + note.Reason, MaxTextLength, "result")
        .Require(AuditFormat.Write(new ByteWriter(), note.Context).Length <= MaxTextLength, "context"));
}

/// <summary>Somebody did something, or tried to.</summary>
/// <param name="Index">Its place in the log, which is the revision of what it changed.</param>
public abstract record AuditEvent(long Index) : StateEvent
{
    /// <summary>In a Byzantine cluster, the member that signed the entry. Only that member vouches for the account.</summary>
    public string? Member { get; init; }
}

/// <summary>A command was carried out, or refused, for somebody who is known.</summary>
/// <param name="Encoded">The context as a slice of the entry: nodes have no use for it, and do not decode it.</param>
public sealed record CommandAudited(long Index, ReadOnlyMemory<byte> Encoded, Command Command, CommandResult Result, string? Reason) : AuditEvent(Index)
{
    public AuditContext Context => AuditContext.Decode(Encoded);
}

public sealed record AuditReported(long Index, IReadOnlyList<AuditNote> Notes) : AuditEvent(Index);
