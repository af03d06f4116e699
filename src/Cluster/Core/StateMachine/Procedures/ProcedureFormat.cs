using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Transactions;

namespace Quorate.Core.StateMachine.Procedures;

/// <summary>The binary encoding of the commands, results and snapshot records of procedures. Never reuse a tag.</summary>
internal static class ProcedureFormat
{
    public const byte VersionTag = 130;

    private const int Since = 7;

    public static void Declare(TaggedFormat<Command> commands, TaggedFormat<CommandResult> results)
    {
        commands
            .Add(
                80,
                (ref reader) => new ProcedureDefine(reader.String(), reader.String(), ReadGrants(ref reader), reader.OptionalString(), reader.OptionalInt64()),
                (writer, define) => writer
                    .String(define.Name).String(define.Source).List(define.Grants, WriteGrant).OptionalString(define.Author).OptionalInt64(define.Expected),
                since: Since)
            .Add(81, (ref reader) => new ProcedureDelete(reader.String()), (writer, delete) => writer.String(delete.Name), since: Since)
            .Add(TransactionFormat.ProcedureCommitTag, ReadCommit, Write, since: Since);
        results
            .Add(
                80,
                (ref reader) => new ProcedureResult.Defined(reader.VarInt(), reader.VarInt(), reader.Bool()),
                (writer, defined) => writer.VarInt(defined.Version).VarInt(defined.Revision).Bool(defined.Changed))
            .Add(81, (ref _) => new ProcedureResult.Deleted())
            .Add(82, (ref _) => new ProcedureResult.NotFound())
            .Add(83, (ref reader) => new ProcedureResult.Mismatch(reader.VarInt()), (writer, mismatch) => writer.VarInt(mismatch.Version))
            .Add(
                84,
                (ref reader) => new ProcedureResult.Called(reader.VarInt(), reader.VarInt(), reader.Bytes().ToArray()),
                (writer, called) => writer.VarInt(called.Revision).VarInt(called.Version).Bytes(called.Result.Span))
            .Add(85, (ref _) => new ProcedureResult.Conflict());
    }

    public static void Write(ByteWriter writer, Procedure version) => writer
        .String(version.Name).VarInt(version.Version).VarInt(version.Revision).String(version.Source).List(version.Grants, WriteGrant)
        .OptionalString(version.Author).Time(version.CreatedAt);

    public static Procedure ReadVersion(ref ByteReader reader) =>
        new(reader.String(), reader.VarInt(), reader.VarInt(), reader.String(), ReadGrants(ref reader), reader.OptionalString(), reader.Time());

    private static void Write(ByteWriter writer, ProcedureCommit commit)
    {
        // The canonical form is the fingerprint of the request. It must be the same for every attempt, however the arguments are formatted.
        var arguments = commit.Arguments.Span;
        writer.String(commit.Name).Bytes(writer.IsCanonical && Footprint.IsJson(arguments) ? ProcedureCommit.DigestOf(arguments) : arguments);
        if (!writer.IsCanonical)
        {
            var contender = commit.Contender;
            writer.VarInt(commit.Definition).Item(commit.Effects, TransactionFormat.Write)
                .List(commit.Fences, (to, fence) => to.String(fence.Lock).VarInt(fence.Token)).Bytes(commit.Result.Span)
                .VarInt(contender.Origin).VarInt(contender.Call).VarInt(contender.Since).VarInt(contender.HoldMs);
        }
    }

    private static ProcedureCommit ReadCommit(ref ByteReader reader) => new(
        reader.String(),
        reader.Bytes().ToArray(),
        reader.VarInt(),
        TransactionFormat.ReadTransaction(ref reader),
        reader.List((ref ByteReader each) => new Fence(each.String(), each.VarInt())),
        reader.Bytes().ToArray(),
        new Contender(reader.VarInt(), reader.VarInt(), reader.VarInt(), reader.VarInt()));

    private static string[] ReadGrants(ref ByteReader reader) => reader.List((ref ByteReader each) => each.String());

    private static void WriteGrant(ByteWriter writer, string grant) => writer.String(grant);
}
