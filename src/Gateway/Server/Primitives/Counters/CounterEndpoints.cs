using Quorate.Core.StateMachine.Counters;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Transactions;

namespace Quorate.Server.Primitives.Counters;

/// <summary>Counters: their routes, and what the results of their commands are to callers.</summary>
internal static class CounterEndpoints
{
    public static readonly ProblemKind OutOfBounds = new(
        ErrorCodes.OutOfBounds, StatusCodes.Status409Conflict, "The counter would exceed its bounds", ("current", typeof(CurrentRevision)));

    public static IServiceCollection AddCounters(this IServiceCollection services) => services
        .AddRoutes(Map)
        .AddResults(ProblemOf, OutcomeOf)
        .AddOperations<CounterOperations>();

    /// <exception cref="InvalidArgumentException">No sum could be within the bounds.</exception>
    public static CounterAdd Checked(CounterAdd add, string field = "min") =>
        add.Min > add.Max ? throw new InvalidArgumentException(field, $"'{field}' must not be larger than 'max'.") : add;

    private static void Map(IEndpointRouteBuilder routes)
    {
        var counters = routes.MapGroup(Routes.Counters)
            .WithTag("Counters", "Atomic 64-bit counters with optional bounds.")
            .Needs(AccessAreas.Counters);
        counters.MapQuery("", ListCounters);
        counters.MapQuery("/{name}", GetCounter).AnswersWithETag();
        counters.MapCommand(HttpMethods.Post, "/{name}/add", AddToCounter, OutOfBounds, ApiProblems.RevisionMismatch).AnswersWithETag();
        counters.MapCommand(HttpMethods.Put, "/{name}", SetCounter, ApiProblems.RevisionMismatch).AnswersWithETag();
        counters.MapCommand(HttpMethods.Delete, "/{name}", DeleteCounter, ApiProblems.RevisionMismatch);
    }

    /// <summary>Lists counters, ordered by name.</summary>
    private static Query<Page<CounterView>> ListCounters(TableQuery<Counter, CountersTable> query) =>
        query.Answer((state, prefix, after) => state.Counters.Range(prefix, after), ViewOf);

    /// <summary>Returns a counter. A counter that does not exist has value 0 and revision 0.</summary>
    private static Query<CounterView> GetCounter(SegmentName name) => Query.Of(
        state => state.Counters.Get(name.Value) ?? new Counter(name.Value, Value: 0, Revision: 0, default), ViewOf, etag: counter => ETag(counter.Revision));

    /// <summary>Atomically adds to a counter and returns the new value. Fails if the result would be outside the given bounds.</summary>
    private static Execute<CounterResponse> AddToCounter(SegmentName name, AddToCounterRequest request, Precondition precondition) => Counting(Checked(
        new CounterAdd(name.Value, Required("delta", request.Delta), request.Min, request.Max, request.IfValue, precondition.Expected)));

    /// <summary>Sets a counter's value.</summary>
    private static Execute<CounterResponse> SetCounter(SegmentName name, SetCounterRequest request, Precondition precondition) =>
        Counting(new CounterSet(name.Value, Required("value", request.Value), request.IfValue, precondition.Expected));

    /// <summary>Deletes a counter. Succeeds even if the counter does not exist.</summary>
    private static Execute<DeleteCounterResponse> DeleteCounter(SegmentName name, Precondition precondition) => Execute.Command(
        new CounterDelete(name.Value, IfValue: null, precondition.Expected),
        (CounterResult.Deleted deleted) => new DeleteCounterResponse(name.Value, deleted.Revision > 0, deleted.Value));

    private static Execute<CounterResponse> Counting(CounterCommand command) => Execute.Command(
        command, (CounterResult.Counted counted) => new CounterResponse(command.Name, counted.Value, counted.Revision), counted => ETag(counted.Revision));

    private static CounterView ViewOf(Counter counter, LeaseCalendar calendar) =>
        new(counter.Name, counter.Value, counter.Revision, counter.Revision == 0 ? null : Times.Of(counter.ModifiedAt));

    private static string ETag(long revision) => string.Create(CultureInfo.InvariantCulture, $"\"{revision}\"");

    private static long Required(string field, long? number) => number ?? throw new InvalidArgumentException(field, $"'{field}' is required.");

    private static ProblemResult? ProblemOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CounterResult.OutOfBounds counter => Problem(OutOfBounds, counter, "and the result would be out of bounds. Nothing was added."),
        CounterResult.Mismatch counter =>
            Problem(ApiProblems.RevisionMismatch, counter, "which does not match the precondition. Read it again before retrying."),
        _ => null,
    };

    private static ProblemResult Problem(ProblemKind kind, CounterResult counter, string why) =>
        new ProblemResult(kind, string.Create(CultureInfo.InvariantCulture, $"The counter has the value {counter.Value} and the revision {counter.Revision}, {why}"))
            .With("current", new { value = counter.Value, revision = counter.Revision });

    private static Outcome? OutcomeOf(CommandResult result, LeaseCalendar calendar) => result switch
    {
        CounterResult.Counted counted => new("counted", new { counted.Value, counted.Revision }),
        CounterResult.Deleted deleted => new("counter_deleted", new { deleted.Value, deleted.Revision }),
        _ => null,
    };
}
