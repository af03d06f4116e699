using System.Diagnostics;
using Quorate.Core.Clocks;
using Quorate.Core.StateMachine.Elections;
using Quorate.Core.StateMachine.Grants;

namespace Quorate.Node.Access;

public sealed partial class ClusterClient
{
    /// <summary>A write on its way. Everything but the task is guarded by the client's lock.</summary>
    private sealed class PendingWrite(ClusterClient client, long number, Command command, WriteOptions options, long deadline)
    {
        private readonly TaskCompletionSource<CommandResult> _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Of the last attempt: each has a number of its own.</summary>
        public long Number { get; private set; } = number;

        public byte[] Bytes { get; private set; } = Encode(client, number, command, options);

        public long StartedAt { get; } = Stopwatch.GetTimestamp();

        public Command Command { get; } = command;

        /// <summary>As <see cref="Environment.TickCount64"/>.</summary>
        public long Deadline { get; set; } = deadline;

        /// <summary>The term of the leader it was handed to; null while it is parked.</summary>
        public Term? SentTerm { get; set; }

        /// <summary>It was handed to a leader, perhaps to one before the present one.</summary>
        public bool WasSent { get; set; }

        /// <summary>It waits for room in the send window, and no leader has seen it.</summary>
        public bool IsHeld { get; set; }

        public bool MayHaveHappened { get; set; }

        public long? Ticket { get; private set; }

        /// <summary>Where it waits: the end of its wait limit as the replicated state counts time, and as <see cref="Environment.TickCount64"/>.</summary>
        public (LeaseTime Time, long Tick) Limit { get; private set; }

        public Task<CommandResult> Task => _done.Task;

        /// <summary>The version of the log's format that the bytes are for.</summary>
        public int Format { get; private set; } = client._mirror.Formats.Version;

        public void TakeNumber(long number)
        {
            Format = client._mirror.Formats.Version;
            Number = number;
            Bytes = Encode(client, number, Command, options);
        }

        public void Park()
        {
            SentTerm = null;
            MayHaveHappened = false;
        }

        public void WaitFor(long ticket, (LeaseTime Time, long Tick) limit, long deadline)
        {
            Ticket = ticket;
            Limit = limit;
            Deadline = deadline;
        }

        public void Complete(CommandResult result) => _done.TrySetResult(result);

        public void Fail(Exception error) => _done.TrySetException(error);

        public void Abandon(CancellationToken token)
        {
            // If the result is already set, the caller must withdraw a grant that it cannot deliver.
            if (_done.TrySetCanceled(token))
            {
                client.Abandon(this);
            }
        }

        public CommandEnvelope Envelope => EnvelopeOf(client, Number, Command, options);

        private static byte[] Encode(ClusterClient client, long number, Command command, WriteOptions options) =>
            client._encoder.Encode(EnvelopeOf(client, number, command, options));

        private static CommandEnvelope EnvelopeOf(ClusterClient client, long number, Command command, WriteOptions options) =>
            new(new RequestId(client._clientId, number), command, options.Session, options.IdempotencyKey, options.Reason, options.Fence, RequestWithdraw.IsFor(command),
                command is { IsRenewal: true } and not ElectionCampaign || !client._mirror.Formats.Rules.SaysWhoActs
                    ? null
                    : options.Audit)
            {
                RequestDigest = client._mirror.Formats.Rules.RecognizesRequests ? options.RequestDigest : null,
            };
    }
}
