using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Http.Features;
using Quorate.Core.StateMachine.GatewayRecords;
using Quorate.Server.Platform.Api.Input;
using Quorate.Server.Platform.Api.Retries;

namespace Quorate.Server.Platform.Api;

/// <summary>A definition as it is stored.</summary>
/// <param name="Revision">What the cluster compares to detect a concurrent change; 0 if there is no definition.</param>
/// <param name="Settings">The body of a <c>PUT</c> that would change nothing. Null if the handler merges.</param>
internal sealed record StoredDefinition(long Revision, object? Settings)
{
    public static readonly StoredDefinition None = new(0, null);
}

/// <summary>
/// The <c>PUT</c> of a definition keeps the settings that its body omits. They are added to the body, so the handler
/// validates and authorizes the whole definition. A member that is null is not omitted, and so gets its default.
/// </summary>
/// <remarks>
/// The write is conditional on the definition that was read. After a concurrent change, the handler runs again.
/// </remarks>
internal sealed class OmittedSettings(OmittedSettings.Reader read, RequestDelegate handler)
{
    private const int MaxAttempts = 32;

    /// <param name="cluster">It has caught up.</param>
    /// <param name="segment">Returns a decoded parameter of the path.</param>
    public delegate StoredDefinition Reader(ClusterClient cluster, Func<string, string> segment);

    /// <summary>The member under which a response has the settings, if it nests them.</summary>
    public string? Nested { get; init; }

    /// <summary>The cluster that stores the definitions; null for that of the request's region.</summary>
    public Func<IServiceProvider, ClusterClient>? Cluster { get; init; }

    public static long? RevisionIn(HttpContext context) => context.Features.Get<StoredDefinition>()?.Revision;

    /// <summary>Whether the caller sent the member. Otherwise its value is the stored one.</summary>
    public static bool IsSent(HttpContext context, string member) =>
        context.Features.GetRequiredFeature<JsonProperty[]>()
            .Any(each => NameOf(each).Equals(member, StringComparison.OrdinalIgnoreCase));

    public async Task InvokeAsync(HttpContext context)
    {
        await RequestDigest.NoteAsync(context);
        var given = await ReadBodyAsync(context);
        context.Features.Set(given);
        var services = context.RequestServices;
        var cluster = Cluster?.Invoke(services) ?? services.GetRequiredService<ClusterClient>();
        var warnings = context.Response.Headers.Warning;
        for (var attempt = 0; attempt < MaxAttempts; attempt++)
        {
            await cluster.ReadAsync(state => state.AppliedIndex, context.RequestAborted);
            var stored = read(cluster, name => SegmentName.Decode((string)context.Request.RouteValues[name]!, name));
            context.Features.Set(stored);
            OptionalBody.Replace(context, Merge(given, stored.Settings));
            try
            {
                await handler(context);
                return;
            }
            catch (OutdatedMergeException)
            {
                context.Response.Headers.Warning = warnings;
            }
            catch (InvalidArgumentException) when (RequestDigest.Of(context) is not null)
            {
                await RejectRetryAsync(cluster, context);
                throw;
            }
        }

        throw new RefusedRequestException(ApiProblems.Overload("Other requests keep changing this definition."));
    }

    /// <summary>
    /// A request that was applied can be invalid with the present settings. Its retry must not report a failure.
    /// </summary>
    private static async Task RejectRetryAsync(ClusterClient cluster, HttpContext context)
    {
        var options = (await WriteHeaders.ReadAsync(context)).Options;
        var anyCommand = new GatewayMemo(default, default);
        var lookup = new CommandEnvelope(default, anyCommand, options.Session, options.IdempotencyKey)
        {
            RequestDigest = options.RequestDigest,
        };
        if (cluster.Peek(state => state.Remembered(lookup)) is CommandResult.ResultUnavailable)
        {
            throw new RefusedRequestException(ApiProblems.ResultNotRetained());
        }
    }

    private static async Task<JsonProperty[]> ReadBodyAsync(HttpContext context)
    {
        if (context.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == false)
        {
            return [];
        }

        var body = await JsonBody.ParseAsync(context, (in json) => JsonElement.Parse(json.ToArray()));
        return body.ValueKind switch
        {
            JsonValueKind.Object => [.. body.EnumerateObject()],
            JsonValueKind.Null => [],
            _ => throw new MalformedBodyException("The body must be a JSON object."),
        };
    }

    private byte[] Merge(JsonProperty[] given, object? settings)
    {
        // The first member of a name applies. The binder ignores letter case.
        List<JsonProperty> members = [.. given];
        foreach (var member in given.Where(each => IsNested(each) && each.Value.ValueKind == JsonValueKind.Object))
        {
            members.AddRange(member.Value.EnumerateObject());
        }

        if (settings is not null)
        {
            members.AddRange(JsonSerializer.SerializeToElement(settings, ContractJson.Options).EnumerateObject());
        }

        var merged = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(merged))
        {
            writer.WriteStartObject();
            foreach (var member in members.DistinctBy(NameOf, StringComparer.OrdinalIgnoreCase))
            {
                // The raw text leaves an invalid string to the binder, which names its member.
                writer.WritePropertyName(NameOf(member));
                writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(member.Value), skipInputValidation: true);
            }

            writer.WriteEndObject();
        }

        return merged.WrittenSpan.ToArray();
    }

    private bool IsNested(JsonProperty member) => NameOf(member).Equals(Nested, StringComparison.OrdinalIgnoreCase);

    /// <summary>A name that cannot be decoded is unknown, and so has no effect.</summary>
    private static string NameOf(JsonProperty member) => ObjectSchema.Decode(member);
}

/// <summary>The definition has changed since <see cref="OmittedSettings"/> read it. Nothing was written.</summary>
internal sealed class OutdatedMergeException : Exception;

internal static class OmittedSettingsRoutes
{
    /// <summary>Declares the <c>PUT</c> of a definition. See <see cref="OmittedSettings"/>.</summary>
    public static RouteHandlerBuilder KeepsOmitted(
        this RouteHandlerBuilder route, OmittedSettings.Reader read, string? nested = null,
        Func<IServiceProvider, ClusterClient>? cluster = null)
    {
        route.Finally(endpoint => endpoint.RequestDelegate =
            new OmittedSettings(read, endpoint.RequestDelegate!) { Nested = nested, Cluster = cluster }.InvokeAsync);
        return route;
    }

    /// <summary>For a definition of the state machine, whose name is a parameter of the path.</summary>
    /// <param name="find">Returns null if there is no such definition.</param>
    public static RouteHandlerBuilder KeepsOmitted<T>(
        this RouteHandlerBuilder route, string parameter, Func<ClusterState, string, T?> find,
        Func<T, StoredDefinition> describe, string? nested = null)
        where T : class => route.KeepsOmitted(
            (cluster, segment) => cluster.Peek(state =>
                find(state, segment(parameter)) is { } found ? describe(found) : StoredDefinition.None),
            nested);
}
