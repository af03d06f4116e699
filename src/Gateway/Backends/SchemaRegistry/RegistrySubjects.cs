using System.Text.Json;
using System.Threading.RateLimiting;
using Quorate.Gateway.Backends.Adapters;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Finds the subjects and schemas that a request names. It only reads from the registry.</summary>
/// <remarks>Subjects are not cached, because a producer expects the version that it has just registered.</remarks>
internal sealed class RegistrySubjects(
    RegistryClient registry, SchemaCache schemas, CancellationToken stopping) : IDisposable
{
    private const int ExampleBudget = 256 << 10;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrencyLimiter _requests = new(new() { PermitLimit = 4, QueueLimit = 64 });

    public void Dispose() => _requests.Dispose();

    public Task<TopicSubjects> ListAsync(string topic) => AskAsync(cancel => registry.ListSubjectsAsync(topic, cancel));

    public Task<TopicSubjects> FindAllAsync(List<string> subjects) =>
        AskAsync(cancel => registry.FindSubjectsAsync(subjects, cancel));

    /// <param name="version">Null for the latest.</param>
    /// <returns>Null if the registry has no such subject or version.</returns>
    public Task<SubjectVersion?> FindAsync(string subject, int? version) =>
        AskAsync(cancel => registry.FindVersionAsync(subject, version, cancel));

    /// <summary>Adds what the parsed schema provides.</summary>
    /// <param name="message">The Protobuf message of the example; null for the default.</param>
    public async Task<SubjectVersion> DescribeAsync(SubjectVersion found, string? message)
    {
        var lookup = await LoadAsync(new($"{found.Id}", found.Subject));
        if (lookup.Schema is not { } schema)
        {
            return found with { Error = lookup.Error };
        }

        RequireMessage(schema, message, "message");
        try
        {
            schema = (await LoadWithReferencesAsync(new($"{found.Id}", found.Subject))).Schema ?? schema;
        }
        catch (RefusedRequestException)
        {
            // The version can still be shown. An example that depends on a reference is left out.
        }

        return found with { Messages = schema.Messages, Example = ExampleOf(schema, message) };
    }

    /// <returns>A lookup without a schema if the schema is missing or not usable.</returns>
    /// <exception cref="RefusedRequestException">The registry is not available.</exception>
    public async Task<SchemaLookup> LoadAsync(SchemaId id)
    {
        var lookup = await schemas.WaitForAsync(id, Timeout);
        return lookup.Schema is not null || lookup.IsRejected ? lookup : throw Unavailable(lookup.Error!);
    }

    /// <inheritdoc cref="LoadAsync"/>
    public async Task<SchemaLookup> LoadWithReferencesAsync(SchemaId id)
    {
        var lookup = await LoadAsync(id);
        return lookup.LacksReferences ? await LoadAsync(id with { NeedsReferences = true }) : lookup;
    }

    /// <summary>Finds the Protobuf message after which a subject is named, with or without its topic.</summary>
    public static string? MessageOf(string? subject, IReadOnlyList<string> messages) =>
        messages.FirstOrDefault(message => message == subject?.Split('-')[^1]);

    /// <exception cref="InvalidArgumentException">The schema has no such message.</exception>
    public static void RequireMessage(IRecordSchema schema, string? message, string field)
    {
        if (message is null || message == schema.Name || schema.Messages.Contains(message))
        {
            return;
        }

        if (schema.Messages.Count == 0)
        {
            throw new InvalidArgumentException(field, $"'{field}' must be absent, or the name of the schema's type.");
        }

        var names = SchemaCache.Shorten(string.Join(", ", schema.Messages));
        throw new InvalidArgumentException(field, $"'{field}' must be one of {names}.");
    }

    private string? ExampleOf(IRecordSchema schema, string? message)
    {
        using var json = new BoundedJson(ExampleBudget) { IsExact = true };
        try
        {
            schema.WriteExample(message, json);
            var example = json.ToElement();
            var fault = schema.Validate(example, schemas.Deadlines.Of(JsonRecordSchema.MaxCheckTime));
            return fault is null ? example.GetRawText() : null;
        }
        catch (Exception error) when (
            error is InvalidDataException or JsonException or InvalidOperationException or OverflowException)
        {
            return null;
        }
    }

    public static RefusedRequestException Unavailable(string why) =>
        new(new ProblemResult(SystemFailure.Kind, why));

    private async Task<T> AskAsync<T>(Func<CancellationToken, Task<T>> request)
    {
        var limit = schemas.Deadlines.Of(Timeout);
        using var timeout = new CancellationTokenSource(limit, RealTime.Clock);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, stopping);
        try
        {
            using var admitted = await _requests.AcquireAsync(1, deadline.Token);
            if (!admitted.IsAcquired)
            {
                throw new RefusedRequestException(
                    ApiProblems.Overload("Too many requests wait for the Schema Registry."));
            }

            return await request(deadline.Token);
        }
        catch (RegistryException error)
        {
            throw Unavailable($"The Schema Registry did not return the subject. {SchemaCache.Shorten(error.Message)}");
        }
        catch (OperationCanceledException)
        {
            throw Unavailable($"The Schema Registry did not respond within {limit.TotalSeconds:0} s.");
        }
    }
}
