using Quorate.Core.StateMachine.Audit;
using Quorate.Core.StateMachine.Locks;

namespace Quorate.Node.Access;

/// <summary>What travels with a write.</summary>
/// <param name="Fence">The write happens only while the lock is held with this token.</param>
/// <param name="Audit">Who asks for it; null: it is not recorded. Renewals never are.</param>
public sealed record WriteOptions(
    SessionSequence? Session = null, string? IdempotencyKey = null, string? Reason = null, Fence? Fence = null, AuditContext? Audit = null)
{
    public static readonly WriteOptions None = new();

    /// <summary>Receives the request's number when the log has answered it.</summary>
    public Action<long>? Answered { get; init; }

    /// <summary>See <see cref="CommandEnvelope.RequestDigest"/>.</summary>
    public long? RequestDigest { get; init; }
}
