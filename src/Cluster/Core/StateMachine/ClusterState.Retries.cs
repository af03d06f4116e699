using Quorate.Core.StateMachine.Blobs;
using Quorate.Core.StateMachine.Blobs.Manifests;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Locks;
using Quorate.Core.StateMachine.Markers;
using Quorate.Core.StateMachine.Queues;
using Quorate.Core.StateMachine.Sessions;
using Quorate.Core.StateMachine.Workflows;

namespace Quorate.Core.StateMachine;

/// <summary>
/// The path of a write that has a sequence number or an idempotency key, and so is applied at most once.
/// </summary>
public sealed partial class ClusterState
{
    /// <summary>Markers of idempotency keys in a state of any size: 256 MiB in a snapshot.</summary>
    private const long MaxKeyCapacity = 1 << 24;

    /// <summary>
    /// The number of markers at which a <see cref="RetryTable"/> is full. They may use a quarter of the quota. Those of
    /// a member may use three quarters of its space for results.
    /// </summary>
    internal long KeyCapacity
    {
        get
        {
            if (Quota.Bytes == 0)
            {
                return MaxKeyCapacity;
            }

            var bytes = Consortium.IsFounded ? Consortium.ShareOf(Quota.Bytes) / 8 : Quota.Bytes / 4;
            return Math.Clamp(bytes / MarkerSet.BytesEach, MarkerSet.PageSize, MaxKeyCapacity);
        }
    }

    /// <summary>
    /// The time from which the retention of a key counts. A client can notice a failure as late as the end of its wait,
    /// or of its upload, and a key must last twice as long as the client.
    /// </summary>
    private static LeaseTime RetentionStart(Command command, in ApplyContext context)
    {
        if (!context.Rules.KeepsUsedIds)
        {
            return context.Lease;
        }

        return command switch
        {
            IWaitingCommand waiting => context.Lease.AddMs(2 * Math.Clamp(waiting.WaitMs, 0, RetryTable.MaxWaitMs)),
            BlobPut or BlobUploadCommit => context.Lease.AddMs(2 * RetryTable.MaxWaitMs),
            _ => context.Lease,
        };
    }

    /// <summary>Finishing work has a reserve, because refusing it would repeat that work or keep a lock held.</summary>
    private long KeyCapacityFor(Command command)
    {
        if (command is QueueAck or QueueNack or QueueFail or TaskReport or LockRelease or ElectionResign or SessionClose)
        {
            return KeyCapacity + (KeyCapacity / 8);
        }

        return KeyCapacity;
    }

    private CommandResult ApplyOnce(
        CommandEnvelope envelope, ReadOnlyMemory<byte> body, ReadOnlyMemory<byte> audit, in ApplyContext context)
    {
        var fingerprint = FingerprintOf(envelope, body);
        if (envelope.Session is { } number && Sessions.Refuse(number, fingerprint) is { } answered)
        {
            return GiveAgain(envelope, answered, Sessions.Reply(number)?.Index);
        }

        Marker? marker = null;
        if (envelope.IdempotencyKey is { } key)
        {
            if (Retries.Refuse(key, fingerprint, out marker) is { } repeated)
            {
                return GiveAgain(envelope, repeated, Retries.Get(key)?.Index);
            }

            if (Retries.RefuseNewKey(KeyCapacityFor(envelope.Command), context.Over) is { } full)
            {
                return full;
            }
        }

        var result = (envelope.Session is null ? null : NoRoomToRemember(envelope.Command, context))
            ?? ApplyAudited(envelope, audit, context);
        if (result.IsTransient)
        {
            return result;
        }

        var kept = Signer is null ? result : BindToMotion(envelope.Command, result);
        if (envelope.Session is { } applied)
        {
            var write = new NumberedWrite(fingerprint, envelope.Command.CanBeWithdrawn ? envelope.Command : null);
            var hasRoom = Signer is null ? HasRoomForAnswers : Consortium.Gate.HasRoomFor(result, Signer);
            Sessions.Remember(applied, kept, Formats.Rules.KeepsWrites ? write : null, hasRoom, context);
        }

        if (envelope.IdempotencyKey is { } remembered)
        {
            var start = RetentionStart(envelope.Command, context);
            Retries.Remember(new(remembered, context.Index, start, fingerprint, kept) { Marker = marker }, context);
        }

        return result;
    }

    private ReadOnlyMemory<byte> FingerprintOf(CommandEnvelope envelope, ReadOnlyMemory<byte> body)
    {
        // A result that was kept before the format was raised has the fingerprint of the exact bytes.
        var isExact = !Formats.Rules.ComparesJsonByValue
            || (envelope.Session is { } number && IsOfBody(Sessions.Reply(number)?.Write?.Fingerprint))
            || (envelope.IdempotencyKey is { } key && IsOfBody(Retries.Get(key)?.Fingerprint));
        if (isExact)
        {
            return RetryTable.Fingerprint(body);
        }

        var command = CommandCodec.Body(WithoutUpload(RequestOf(envelope.Command)), isCanonical: true);
        return RetryFingerprint.Of(RetryTable.Fingerprint(command), envelope.RequestDigest);

        bool IsOfBody(ReadOnlyMemory<byte>? kept) =>
            kept is { } known && known.Span.SequenceEqual(RetryTable.Fingerprint(body).Span);
    }

    /// <summary>
    /// Each attempt to write a blob has an upload of its own. Its id, content and conditions identify the request.
    /// </summary>
    private Command WithoutUpload(Command command)
    {
        if (!Formats.Rules.KeepsUsedIds)
        {
            return command;
        }

        return command switch
        {
            BlobPut put => put with { Chunks = ChunkList.Empty, ContentType = "" },
            BlobUploadCommit commit =>
                new BlobPut(commit.Id, commit.Size, commit.Sha256, ChunkList.Empty, "") { Conditions = commit.Conditions },
            _ => command,
        };
    }
}
