using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Platform.Api;

/// <summary>
/// What the handler of a write returns: how it is carried out, and how its result is answered. The rest is the same for all: the headers of writes
/// are read, and a refusal is answered as its problem.
/// </summary>
/// <remarks>Not generic, so that all writes share one compiled state machine without type lookups.</remarks>
/// <param name="answer">Null when the command was refused.</param>
internal abstract class Execution(
    Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> execute, Func<CommandResult, LeaseCalendar, IResult?> answer) : IResult
{
    /// <exception cref="InvalidArgumentException">A header is not valid.</exception>
    public async Task ExecuteAsync(HttpContext context)
    {
        var target = context.RequestServices.GetRequiredService<ClusterClient>();
        var result = await execute(target, await WriteHeaders.ReadAsync(context), context);
        var answered = answer(result, target.Calendar);
        if (answered is null)
        {
            // The audit must know which refusals the log has already recorded.
            context.Items[typeof(CommandResult)] = result;
            answered = context.RequestServices.GetRequiredService<ResultViews>().ProblemOf(result, target.Calendar);
        }

        await answered.ExecuteAsync(context);
    }
}

/// <summary>An <see cref="Execution"/> whose response is a <typeparamref name="TAnswer"/>.</summary>
internal class ExecuteAs<TAnswer>(
    Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> execute, Func<CommandResult, LeaseCalendar, TAnswer?> answer)
    : Execution(execute, answer), IEndpointMetadataProvider
    where TAnswer : class, IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder)
    {
        foreach (var header in WriteHeaders.Docs)
        {
            builder.Metadata.Add(header);
        }

        TAnswer.PopulateMetadata(method, builder);
    }
}

/// <summary>As <see cref="ExecuteAs{TAnswer}"/>, answered with status 200 and <typeparamref name="T"/> as JSON.</summary>
internal sealed class Execute<T>(
    Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> execute, Func<CommandResult, LeaseCalendar, Answer<T>?> answer)
    : ExecuteAs<Answer<T>>(execute, answer);

internal static class Execute
{
    /// <param name="view">What is answered when the command was carried out; null: this result is a refusal too.</param>
    /// <param name="etag">The answer's <c>ETag</c>, quotes included.</param>
    public static Execute<T> Command<TResult, T>(
        Command command, Func<TResult, LeaseCalendar, T?> view, Func<TResult, string>? etag = null)
        where TResult : CommandResult
        where T : class => By(command.SendAsync, view, etag);

    /// <summary>As the other, for answers that need no calendar.</summary>
    public static Execute<T> Command<TResult, T>(Command command, Func<TResult, T?> view, Func<TResult, string>? etag = null)
        where TResult : CommandResult
        where T : class => Command<TResult, T>(command, (done, _) => view(done), etag);

    /// <summary>For commands that somebody else carries out, or with something before or after.</summary>
    public static Execute<T> By<TResult, T>(
        Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> execute, Func<TResult, LeaseCalendar, T?> view, Func<TResult, string>? etag = null)
        where TResult : CommandResult
        where T : class =>
        new(execute, (result, calendar) => result is TResult done && view(done, calendar) is { } value ? new Answer<T>(value, etag?.Invoke(done)) : null);

    /// <summary>The response of a dry run. Nothing is executed.</summary>
    public static Execute<T> Nothing<T>(T response)
        where T : class => By(
            (_, _, _) => Task.FromResult<CommandResult>(new CommandResult.Done()),
            (CommandResult.Done _, LeaseCalendar _) => response);

    /// <summary>For answers that are not JSON with status 200, or write it themselves.</summary>
    public static ExecuteAs<TAnswer> As<TResult, TAnswer>(Command command, Func<TResult, LeaseCalendar, TAnswer> answer)
        where TResult : CommandResult
        where TAnswer : class, IResult, IEndpointMetadataProvider =>
        As(command.SendAsync, answer);

    /// <summary>As the other, for commands that are not sent directly.</summary>
    public static ExecuteAs<TAnswer> As<TResult, TAnswer>(
        Func<ClusterClient, WriteHeaders, HttpContext, Task<CommandResult>> execute,
        Func<TResult, LeaseCalendar, TAnswer> answer)
        where TResult : CommandResult
        where TAnswer : class, IResult, IEndpointMetadataProvider =>
        new(execute, (result, calendar) => result is TResult done ? answer(done, calendar) : null);

    /// <summary>An extension method, so that a delegate binds the command without a closure.</summary>
    private static Task<CommandResult> SendAsync(this Command command, ClusterClient cluster, WriteHeaders headers, HttpContext context) =>
        cluster.ExecuteAsync(command, headers, context);
}
