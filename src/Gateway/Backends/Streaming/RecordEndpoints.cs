using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.OpenApi;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Gateway.Backends.Systems;
using Quorate.Server.Platform.Api.OpenApi;
using Quorate.Server.Platform.Api.Retries;
using Quorate.Server.Platform.Http;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Queues;

namespace Quorate.Gateway.Backends.Streaming;

/// <summary>The routes that produce, consume and tail the records of an attached system.</summary>
internal static class RecordEndpoints
{
    private const string LastEventId = "Last-Event-ID";

    private static readonly ProblemKind[] Problems =
        [ApiProblems.InvalidArgument, ApiProblems.NotFound, SystemProblems.NotFound, SystemProblems.NotAllowed, SystemProblems.Unavailable, Plan.Refused];

    private static readonly ProblemKind[] GroupProblems = [.. Problems, ApiProblems.NoQuorum, ApiProblems.DiskFull];

    private static readonly object[] TailDocs =
    [
        Query("position", "`latest` (default), `earliest`, an offset for all partitions, the id of a stream entry, or an earlier `cursor` or `position`."),
        Query("from", "Starts at the first record at or after this time, such as 2026-05-01T12:30:00Z."),
        Query("key", "Only records with exactly this key."),
        Query("header", "Only records with this header: `name` or `name=value`."),
        Query("field", "Only records whose JSON value has this field: `customer.id` or `customer.id=7`."),
        Query("text", "Only records that contain this string, ignoring case."),
        Query("partition", "Only records of this partition.") with { Type = JsonSchemaType.Integer, Minimum = 0 },
        Query("newest", "Starts at the 1 to 1,000 records with the latest timestamps.")
            with { Type = JsonSchemaType.Integer, Minimum = 1 },
        Query("until", "Ends the tail at this position. `end` is the end of the topic when the tail starts."),
        Query("to", "Only records before this time, and not before `from`. The tail ends after the last of them."),
        Query("encoding", "`json` (default), or `text` or `base64` for the exact bytes of values."),
        .. SystemUseEndpoints.TypeDocs,
        new ParameterDoc(LastEventId, ParameterLocation.Header, "The id of the last event received. It replaces `position`, `from` and `newest`."),
        new ActsOnRead(),
    ];

    public static IServiceCollection AddRecords(this IServiceCollection services) => services
        .AddSingleton<TopicAccess>()
        .AddSingleton<IRecordTails>(provider => provider.GetRequiredService<TopicAccess>())
        .AddRoutes(Map)
        .AddRoutes(SubjectEndpoints.Map);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var topic = routes.MapGroup(Routes.Systems + "/{name}/records/{topic}").WithTags("Systems").NeedsObject("topic");
        topic.MapOperation(HttpMethods.Post, "", ProduceRecords, [.. Problems, .. IdempotentWrite.Problems])
            .WithMetadata(WriteHeaders.IdempotencyKeyDoc, ReasonHeader.Doc, new ChangesBesideTheLog())
            .WithMetadata(new RejectsFences())
            .AcceptsBack(typeof(SystemRecord), typeof(SystemEntry));
        topic.MapOperation(HttpMethods.Post, "/consume", ConsumeRecords, GroupProblems)
            .WithMetadata(StoredResponse.WithoutBody);
        topic.MapOperation(HttpMethods.Post, "/ack", AckRecords, [.. GroupProblems, QueueProblems.StaleReceipt])
            .WithMetadata(new ChangesBesideTheLog())
            .AcceptsBack(typeof(ConsumedRecords));
        topic.MapOperation(HttpMethods.Get, "/tail", TailRecords, Problems).WithMetadata(TailDocs);
    }

    /// <summary>
    /// Writes records to a topic of an attached system, and returns after the broker's acknowledgement. Each record gets a position or an error: check
    /// <c>failed</c>. The system's connection string must include <c>allow=produce</c>.
    /// </summary>
    private static async Task<Ok<ProduceResponse>> ProduceRecords(SegmentName name, SegmentName topic, ProduceRequest request, HttpContext context)
    {
        var topics = Require(name, topic, SystemCapabilities.Produce, context);
        return TypedResults.Ok(await SystemProblems.OrRefusedAsync(RecordProducer.ProduceAsync(topics, name.Value, topic.Value, request, context)));
    }

    /// <summary>
    /// Returns the next batch of records for a consumer group, optionally waiting for the first record. The batch is delivered again unless it is acknowledged
    /// in time. Fails if the group has other members. The system's connection string must include <c>allow=consume</c>.
    /// </summary>
    private static async Task<Ok<ConsumedRecords>> ConsumeRecords(
        SegmentName name, SegmentName topic, ConsumeRecordsRequest request, IHostApplicationLifetime lifetime, HttpContext context)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, lifetime.ApplicationStopping);
        try
        {
            return TypedResults.Ok(await SystemProblems.OrRefusedAsync(ConsumerOf(name, topic, context).ConsumeAsync(request, end.Token)));
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            return TypedResults.Ok(new ConsumedRecords([], null, [], "The wait ended early, because the gateway is stopping or the system was changed."));
        }
    }

    /// <summary>Acknowledges a consumed batch by committing the group's offsets after it. Repeating an acknowledgement has no effect.</summary>
    private static async Task<Ok<AckRecordsResponse>> AckRecords(SegmentName name, SegmentName topic, AckRecordsRequest request, HttpContext context) =>
        TypedResults.Ok(await SystemProblems.OrRefusedAsync(ConsumerOf(name, topic, context).AckAsync(request.Receipt, context.RequestAborted)));

    /// <summary>
    /// Streams the records of a topic as server-sent events, without committing offsets. The system's connection string must include <c>allow=tail</c>.
    /// </summary>
    private static EventStream<TailMessage> TailRecords(SegmentName name, SegmentName topic, TopicAccess access, HttpContext context)
    {
        var (resumed, position) = (context.Request.Headers[LastEventId].ToString(), context.Request.Query["position"].ToString());
        var options = new TailOptions(
            resumed.Length > 0 ? resumed : position.Length > 0 ? position : null,
            resumed.Length > 0 ? null : QueryFilters.Time(context, "from"),
            QueryFilters.Text(context, "key"),
            QueryFilters.Text(context, "header"),
            QueryFilters.Text(context, "field"),
            QueryFilters.Text(context, "text"),
            QueryFilters.Number(context, "partition") is { } partition ? int.CreateSaturating(partition) : null,
            resumed.Length == 0 && QueryFilters.Number(context, "newest") is { } newest ? int.CreateSaturating(newest) : null,
            context.Request.Query["until"].ToString() is [_, ..] until ? until : null,
            QueryFilters.Time(context, "to"),
            QueryFilters.Text(context, "encoding"));
        var messages = access.Tail(
            name.Value, topic.Value, SystemUseEndpoints.WithTypes(options, context), context.Rights(), CancellationToken.None);
        return new(messages.Select(
            message => new StreamEvent<TailMessage>(message.Cursor ?? message.Position, message))) { AwaitsFirstEvent = true };
    }

    private static GroupConsumer ConsumerOf(SegmentName name, SegmentName topic, HttpContext context) => new(
        Require(name, topic, SystemCapabilities.Consume, context), name.Value, topic.Value,
        context.RequestServices.GetRequiredService<ClusterClient>(), context);

    private static SystemTopics Require(SegmentName name, SegmentName topic, string capability, HttpContext context)
    {
        SystemProblems.RejectClusterHeaders(context.Request.Headers);
        return context.RequestServices.GetRequiredService<TopicAccess>().Require(name.Value, topic.Value, capability, context.Rights());
    }

    private static ParameterDoc Query(string name, string description) => new(name, ParameterLocation.Query, description);
}
