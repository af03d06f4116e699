using System.Collections.Concurrent;
using Quorate.Core.StateMachine.Consortium;
using Quorate.Core.StateMachine.Consortium.ClusterLinks;
using Quorate.Core.StateMachine.Queues;

namespace Quorate.Server.Platform.Api.Problems;

/// <summary>What became of a write that was carried out, as a session shows it later.</summary>
/// <param name="Kind">In the words of the API: <c>lock_granted</c>.</param>
/// <param name="Members">Serialized beside the kind.</param>
internal sealed record Outcome(string Kind, object Members);

/// <summary>What the results of a feature's commands are to callers.</summary>
/// <param name="Problem">A refusal as it is answered; null when the result is none, or another feature's.</param>
/// <param name="Outcome">What was done; null when the result is a refusal, or another feature's.</param>
internal sealed record FeatureResults(Func<CommandResult, LeaseCalendar, ProblemResult?> Problem, Func<CommandResult, LeaseCalendar, Outcome?> Outcome);

/// <summary>Finds what a result is to callers among what the features say.</summary>
internal sealed class ResultViews(IEnumerable<FeatureResults> features)
{
    private readonly FeatureResults[] _features = [.. features];
    private readonly ConcurrentDictionary<Type, (string Word, bool IsRefusal)> _kinds = new();

    /// <exception cref="InvalidOperationException">The result is no refusal.</exception>
    public ProblemResult ProblemOf(CommandResult result, LeaseCalendar calendar) => result is CommandResult.TransactionRefused refused
        ? OfPart($"{(refused.Succeeded ? "then" : "else")}[{refused.Operation}]", ProblemOf(refused.Refusal, calendar))
        : _features.Select(feature => feature.Problem(result, calendar)).FirstOrDefault(problem => problem is not null)
            ?? throw new InvalidOperationException($"The command returned the unexpected result {result.GetType().Name}.");

    /// <summary>A refusal is of the kind of its code, with the members of its problem.</summary>
    public Outcome OutcomeOf(CommandResult result, LeaseCalendar calendar)
    {
        if (_features.Select(feature => feature.Outcome(result, calendar)).FirstOrDefault(outcome => outcome is not null) is { } done)
        {
            return done;
        }

        var problem = ProblemOf(result, calendar);
        return new Outcome(problem.Kind.Code, problem.Extensions);
    }

    /// <summary>In a word: what was done, or the code of the problem.</summary>
    public string WordOf(CommandResult result, LeaseCalendar calendar) => KindOf(result, calendar).Word;

    public bool HasRefusal(IEnumerable<CommandResult> results, LeaseCalendar calendar) => results.Any(result => KindOf(result, calendar).IsRefusal);

    private (string Word, bool IsRefusal) KindOf(CommandResult result, LeaseCalendar calendar) => result is CommandResult.TransactionRefused refused
        ? KindOf(refused.Refusal, calendar)
        : result is ConsortiumResult or StakeResult or ClusterLinkResult or QueueResult.Settled or QueueResult.Extended
            ? Find(_features, result, calendar) // Their words depend on more than their types.
        : _kinds.GetOrAdd(result.GetType(), static (_, of) => Find(of._features, of.result, of.calendar), (_features, result, calendar));

    private static (string, bool) Find(FeatureResults[] features, CommandResult result, LeaseCalendar calendar)
    {
        foreach (var feature in features)
        {
            if (feature.Outcome(result, calendar) is { } done)
            {
                return (done.Kind, false);
            }

            if (feature.Problem(result, calendar) is { } problem)
            {
                return (problem.Kind.Code, true);
            }
        }

        return ("done", false);
    }

    /// <summary>The problem of a part is the problem of the whole.</summary>
    private static ProblemResult OfPart(string at, ProblemResult part)
    {
        var whole = new ProblemResult(part.Kind, $"'{at}' failed, so nothing was applied. {part.Detail}")
        {
            Field = at,
            RetryAfterMs = part.RetryAfterMs,
        };
        foreach (var (name, value) in part.Extensions)
        {
            whole.Extensions[name] = value;
        }

        return whole;
    }
}

/// <summary>Answers the refusal of a command as its problem, or a problem that is known already.</summary>
internal sealed class Refusal : IResult
{
    private readonly CommandResult? _result;
    private readonly ProblemResult? _problem;

    public Refusal(CommandResult result) => _result = result;

    public Refusal(ProblemResult problem) => _problem = problem;

    public static implicit operator Refusal(CommandResult result) => new(result);

    public static implicit operator Refusal(ProblemResult problem) => new(problem);

    public Task ExecuteAsync(HttpContext context)
    {
        var services = context.RequestServices;
        var problem = _problem ?? services.GetRequiredService<ResultViews>().ProblemOf(_result!, services.GetRequiredService<ClusterClient>().Calendar);
        return problem.ExecuteAsync(context);
    }
}

internal static class FeatureResultsExtensions
{
    /// <summary>Registers what a feature says of the results of its commands, see <see cref="FeatureResults"/>.</summary>
    public static IServiceCollection AddResults(
        this IServiceCollection services, Func<CommandResult, LeaseCalendar, ProblemResult?> problem, Func<CommandResult, LeaseCalendar, Outcome?>? outcome = null) =>
        services.AddSingleton(new FeatureResults(problem, outcome ?? ((_, _) => null)));
}
