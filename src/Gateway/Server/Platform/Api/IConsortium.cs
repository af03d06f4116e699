using Quorate.Core.StateMachine.Consortium;

namespace Quorate.Server.Platform.Api;

/// <summary>The members that run in this process. It is registered only in Byzantine mode.</summary>
/// <remarks>It names no type of that mode's assemblies, so that a Raft gateway loads none of them.</remarks>
internal interface IConsortium
{
    /// <summary>The cluster as this gateway's own member writes to it.</summary>
    ClusterClient Cluster { get; }

    ConsortiumView View { get; }

    string GenesisJson { get; }

    List<ClusterLinkView> LinksAt(DateTimeOffset now);

    /// <returns>Null unless the member runs in this process.</returns>
    ClusterClient? ClusterOf(string member);

    /// <param name="request">The number of one of the recent requests to <see cref="Cluster"/>.</param>
    string? ReceiptIdOf(long request);

    /// <returns>Null if the log has no such result, or no longer retains it.</returns>
    /// <exception cref="NoQuorumException">The block that certifies the result was not committed in time.</exception>
    Task<IssuedReceipt?> ReceiptAsync(long index, long? ticket, CancellationToken cancel);

    /// <summary>Votes for a rejected write, if the agreement of other members would allow it.</summary>
    /// <param name="result">The write's rejection, or the state of its motion if the write is a retry.</param>
    /// <returns>The write's result if this vote completed the motion, and otherwise a refusal.</returns>
    /// <exception cref="RefusedRequestException">The motion awaits further votes.</exception>
    Task<CommandResult> SeekAgreementAsync(Command command, ConsortiumResult result, WriteOptions options, HttpContext context);

    /// <summary>Converts a peer id to the form in which the state stores keys.</summary>
    /// <returns>Null if it is not a peer id.</returns>
    string? KeyOf(string peerId);

    string PeerIdOf(string key);
}

/// <param name="Member">The member that signed the command; null if the command is no longer retained.</param>
/// <param name="Command">The command's log entry.</param>
internal sealed record IssuedReceipt(ReceiptView View, string? Member, ReadOnlyMemory<byte>? Command);

internal static class ConsortiumRoutes
{
    public static readonly ProblemKind Needed = new(ErrorCodes.NeedsConsortium, StatusCodes.Status409Conflict, "The operation requires Byzantine mode");

    public static readonly ProblemKind MemberDenied = new(ErrorCodes.MemberDenied, StatusCodes.Status403Forbidden, "This member may not make the change");

    public static readonly ProblemKind AgreementRequired = new(
        ErrorCodes.AgreementRequired, StatusCodes.Status409Conflict, "Other members must agree", ("motion", typeof(long)), ("missing", typeof(long)));

    public static readonly ProblemKind MotionConflict = new(
        ErrorCodes.MotionConflict, StatusCodes.Status409Conflict, "The motion conflicts with the cluster's state");

    /// <summary>Passes the result on, unless it is specific to Byzantine mode; see <see cref="IConsortium.SeekAgreementAsync"/>.</summary>
    public static ValueTask<CommandResult> OrAgreedAsync(this CommandResult result, Command command, WriteHeaders headers, HttpContext context) =>
        result is ConsortiumResult shared ? new(context.Consortium().SeekAgreementAsync(command, shared, headers.Options, context)) : new(result);

    /// <exception cref="RefusedRequestException">The gateway runs in another mode.</exception>
    public static IConsortium Consortium(this HttpContext context, string? field = null) => context.RequestServices.GetService<IConsortium>()
        ?? throw new RefusedRequestException(
            new ProblemResult(Needed, "This cluster does not run in Byzantine mode (Deployment:Mode=P2P). Nothing was changed.") { Field = field });
}
