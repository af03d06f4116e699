using System.Runtime.InteropServices;
using Quorate.Core.StateMachine.Kv;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Primitives.Kv;

namespace Quorate.Server.Primitives.State;

/// <summary>
/// Shared state by topic. It lies among the keys, under <see cref="Prefix"/>: so it can be watched, has a history, and takes part in
/// transactions like any key.
/// </summary>
internal static class StateEndpoints
{
    public const string Prefix = StateKeys.Prefix;

    public static IServiceCollection AddState(this IServiceCollection services) => services.AddRoutes(Map);

    private static void Map(IEndpointRouteBuilder routes)
    {
        var state = routes.MapGroup(Routes.State + "/{topic}")
            .WithTag("Shared state", "Versioned values that processes share and update with compare-and-swap.")
            .Needs(AccessAreas.Keys, within: Prefix);
        state.MapQuery("", GetState, KvProblems.KeyNotFound).AnswersWithETag();
        state.MapCommand(HttpMethods.Put, "", PutState, ApiProblems.RevisionMismatch, ApiProblems.InsufficientFunds)
            .AnswersWithETag()
            .WithMetadata(new RevisionMember("version"));
    }

    /// <summary>Returns the shared state value of a topic. Its version is also sent as the ETag.</summary>
    private static Query<SharedStateView> GetState(SegmentName topic) => Query.Of(
        state => state.Kv.Get(KeyOf(topic)),
        (item, _) => new SharedStateView(topic.Value, JsonElement.Parse(item.Value.Span), item.Revision, Times.Of(item.ModifiedAt), StateBackends.Cluster),
        new CommandResult.KvNotFound(),
        item => KeyResult.ETag(item.Revision));

    /// <summary>Writes the shared state value of a topic, optionally only if it has an expected version (compare-and-swap).</summary>
    private static Execute<PutStateResponse> PutState(
        SegmentName topic, PutStateRequest request, Precondition precondition, HttpContext context)
    {
        if (request.Value.ValueKind == JsonValueKind.Undefined)
        {
            throw new InvalidArgumentException("value", "'value' is required; it may be null.");
        }

        if (request.IfVersion < 0)
        {
            throw new InvalidArgumentException("ifVersion", "The version must not be negative.");
        }

        if (request.IfVersion is not null && Precondition.HasHeader(context.Request))
        {
            throw new InvalidArgumentException("ifVersion", "'ifVersion' and a precondition in the headers cannot be combined.");
        }

        var value = JsonBody.Checked(JsonMarshal.GetRawUtf8Value(request.Value), "value");
        return Execute.Command(
            new KvPut(KeyOf(topic), TtlMs: null, request.IfVersion ?? precondition.Expected, value),
            (CommandResult.KvWritten written) => new PutStateResponse(topic.Value, written.Revision, written.Created, StateBackends.Cluster),
            written => KeyResult.ETag(written.Revision));
    }

    // Longer than a key that is named in a path may be: the limit is that of the topic.
    private static string KeyOf(SegmentName topic) => Prefix + topic.Value;
}
