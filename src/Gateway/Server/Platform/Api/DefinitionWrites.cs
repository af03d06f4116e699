using Quorate.Core.StateMachine.Definitions;
using Quorate.Core.StateMachine.Formats;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Core.StateMachine.Kv;
using Quorate.Server.Platform.Hosting;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// Changes an object, such as an account, a lock or an alert rule, under the request's <see cref="Precondition"/>.
/// The command is a <see cref="GatewayRecordPut"/>, or one that a <see cref="ConditionalChange"/> can contain.
/// </summary>
internal static class DefinitionWrites
{
    /// <param name="target">The cluster that stores the definition; null for that of the request's region.</param>
    public static Execute<T> Write<TResult, T>(
        this Precondition precondition, Command command, Func<TResult, T?> view, ClusterClient? target = null)
        where TResult : CommandResult
        where T : class => Execute.By(
            (cluster, headers, context) => precondition.ExecuteAsync(command, target ?? cluster, headers, context),
            (TResult done, LeaseCalendar _) => view(done));

    /// <summary>The function that sends a command under the precondition, for <see cref="Execute"/>.</summary>
    public static Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> Sends(
        this Precondition precondition, Command command) =>
        (cluster, headers, context) => precondition.ExecuteAsync(command, cluster, headers, context);

    /// <summary>The response of a dry run, which fails as the write would. The mirror must have caught up.</summary>
    public static Execute<T> DryRun<T>(
        this Precondition precondition, Command command, ClusterClient cluster, T response)
        where T : class
    {
        var current = cluster.Peek(state => RevisionOf(state, command));
        if (precondition.Expected is { } expected && !DefinitionRevision.Matches(expected, current))
        {
            throw new RefusedRequestException(Mismatch(current));
        }

        return Execute.Nothing(response);
    }

    public static async Task<CommandResult> ExecuteAsync(
        this Precondition precondition, Command command, ClusterClient cluster, WriteHeaders headers,
        HttpContext context)
    {
        if (command is GatewayRecordPut put)
        {
            return await PutAsync(put, precondition, cluster, headers, context);
        }

        if (precondition.Expected is not { } expected)
        {
            return await precondition.MergeAsync(command, cluster, headers, context);
        }

        var conditional = new ConditionalChange(expected, command);
        var (isSupported, differs) = await cluster.ReadAsync(
            state => (conditional.IsSupported(state), conditional.Compare(state, FormatTable.Newest)),
            context.RequestAborted);
        if (isSupported)
        {
            // The log decides, so that a retry of a write that has succeeded gets its first response.
            return await cluster.ExecuteAsync(conditional, headers, context);
        }

        // Log format 11 lacks this condition. Refusing the write would disable the console's dialogs.
        return differs ?? await cluster.ExecuteAsync(command, headers, context);
    }

    /// <summary>Sends a command that has no condition of the caller's, or that contains it.</summary>
    /// <exception cref="OutdatedMergeException">The command would revert a concurrent change.</exception>
    public static async Task<CommandResult> MergeAsync(
        this Precondition precondition, Command command, ClusterClient cluster, WriteHeaders headers,
        HttpContext context)
    {
        if (precondition is not { Expected: null, MergedFrom: { } revision } || !cluster.Peek(ComparesMerges))
        {
            return await cluster.ExecuteAsync(command, headers, context);
        }

        var merge = new ConditionalChange(revision, command) { IsMerge = true };
        var result = await cluster.ExecuteAsync(merge, headers, context);
        return result is RevisionDiffers { IsOfMerge: true } ? throw new OutdatedMergeException() : result;
    }

    /// <summary>The revision that a write has produced; null if another write has already replaced it.</summary>
    public static long? RevisionAfter(this GatewayRecordPut put, ClusterClient cluster)
    {
        var stored = cluster.Peek(state => state.GatewayRecords.Get(put.Name));
        if (stored is null || !stored.Value.Span.SequenceEqual(put.Value.Span))
        {
            return null;
        }

        return stored.Revision;
    }

    /// <param name="current">0 if the definition does not exist.</param>
    public static ProblemResult Mismatch(long current)
    {
        if (current == 0)
        {
            return new ProblemResult(ApiProblems.RevisionMismatch, "The object is not stored. Nothing was changed.")
                .With<object?>("current", null);
        }

        var detail = $"The object exists with revision {current}, which does not match the precondition. "
            + "Nothing was changed. Read it again before retrying.";
        return new ProblemResult(ApiProblems.RevisionMismatch, detail).With(
            "current", new CurrentRevision(null, current));
    }

    private static long RevisionOf(ClusterState state, Command command) => ConditionalChange.RevisionOf(state, command);

    private static bool ComparesMerges(ClusterState state) => state.Formats.Rules.KeepsConcurrentEdits;

    /// <summary>A gateway record can be compared in every log format.</summary>
    private static async Task<CommandResult> PutAsync(
        GatewayRecordPut put, Precondition precondition, ClusterClient cluster, WriteHeaders headers,
        HttpContext context)
    {
        var expected = precondition.Expected;
        if (expected == KvTable.AnyRevision)
        {
            expected = await cluster.ReadAsync(state => RevisionOf(state, put), context.RequestAborted);
            if (expected == 0)
            {
                return new RevisionDiffers(0);
            }
        }

        await RecordBudget.RequireRoomAsync(cluster, put, context.RequestAborted);
        var result = await precondition.MergeAsync(
            put with { Expected = expected ?? put.Expected }, cluster, headers, context);
        if (result is GatewayRecordRefused { IsFull: false })
        {
            return new RevisionDiffers(cluster.Peek(state => RevisionOf(state, put)));
        }

        return result;
    }
}
