using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <param name="Value">A number or a GUID.</param>
/// <param name="Subject">Selects the registry's context, in which a number is unique. Null for a GUID.</param>
/// <param name="MayBePlain">The bytes may resemble an id by chance, so the schema counts only if it is registered under the subject.</param>
internal sealed record SchemaId(string Value, string? Subject, bool MayBePlain = false)
{
    /// <summary>Whether to fetch the references of a JSON Schema. Only validation depends on them.</summary>
    public bool NeedsReferences { get; init; }
}

/// <param name="Type">One of <see cref="SchemaTypes"/>; null if the registry did not return the schema.</param>
/// <param name="Schema">Null if there is an error.</param>
internal sealed record SchemaLookup(string? Type, IRecordSchema? Schema, string? Error, int Size = 0)
{
    /// <summary>How long the registry asked not to be called.</summary>
    public TimeSpan Pause { get; init; }

    /// <summary>
    /// Whether the registry responded, and the schema is missing or not usable. A retry would not help.
    /// </summary>
    public bool IsRejected { get; init; }

    /// <summary>See <see cref="SchemaId.NeedsReferences"/>.</summary>
    public bool LacksReferences { get; init; }

    /// <summary>Null if the schema has no data rules.</summary>
    public EncryptionRules? Encryption { get; init; }

    /// <summary>Identifies the schema's text.</summary>
    public string? Digest { get; init; }

    public static string DigestOf(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}

/// <summary>Fetches a schema with its references from a Confluent-compatible Schema Registry, and parses them.</summary>
internal sealed class RegistryClient(ConnectionString address)
{
    private const int MaxReferences = 100;
    private const int MaxSubjects = 20;
    private const string ContextStart = ":.";

    private readonly RegistryCredentials _credentials = new(address, RealTime.Clock);

    /// <exception cref="OperationCanceledException">All other failures are a part of the result.</exception>
    public async Task<SchemaLookup> LoadAsync(SchemaId id, CancellationToken cancel)
    {
        string? type = null;
        try
        {
            using var registry = new RegistryRequests(address, _credentials, cancel);
            var path = $"schemas/{(id.Subject is null ? "guids" : "ids")}/{id.Value}";
            var query = id.Subject is null ? "" : $"subject={Uri.EscapeDataString(id.Subject)}";
            var root = await registry.FindAsync<Registered>(path, query, skipDenied: id.Subject is not null && !id.MayBePlain);
            if (root is null && id is { Subject: not null, MayBePlain: false })
            {
                // Producers can name subjects differently, and some registries then do not find the id.
                query = "";
                root = await registry.FindAsync<Registered>(path, query);
            }

            if (id.MayBePlain && (root is null || !await BelongsAsync(registry, root, id, query)))
            {
                return new(null, null, $"The key may be a plain 64-bit number: schema {id.Value} is not a version of '{id.Subject}'.");
            }

            if (root is null)
            {
                // Karapace also responds with 404 if the user may not read the schema.
                var doubt = _credentials.IsAnonymous ? "" : ", or the gateway's user may not read it";
                return new(null, null, $"The Schema Registry has no schema {id.Value}{doubt}.") { IsRejected = true };
            }

            type = TypeOf(root);
            var size = new SchemaSize();
            var text = TextOf(root);
            size.Add(text.Length);
            List<SchemaSource> sources = [new("", text)];
            if (type != SchemaTypes.Json || id.NeedsReferences)
            {
                await AddReferencesAsync(registry, root, sources, size);
            }

            IRecordSchema schema = type switch
            {
                SchemaTypes.Json => new JsonRecordSchema(text, sources[1..]),
                SchemaTypes.Avro => new AvroSchema(sources, size),
                _ => await ReadProtobufAsync(sources, size, () => FindDescriptorAsync(registry, path, query)),
            };
            var texts = sources.Skip(1).Select(source => source.Text).Prepend(TextOf(root));
            return new(type, schema, null, size.Total)
            {
                LacksReferences = sources.Count == 1 && root.References is [_, ..],
                Encryption = root.RuleSet is null ? null : new(root.RuleSet, root.Metadata, type, texts),
                Digest = SchemaLookup.DigestOf(TextOf(root)),
            };
        }
        catch (RegistryException error)
        {
            return new(type, null, $"The Schema Registry did not return schema {id.Value}. {error.Message}") { Pause = error.Pause };
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return new(type, null, $"Schema {id.Value} cannot be used. {error.Message}") { IsRejected = true };
        }
    }

    /// <param name="version">Null for the latest.</param>
    /// <returns>Null if the registry has no such subject or version. Its example and messages are not set.</returns>
    /// <exception cref="RegistryException">Any other failure.</exception>
    public async Task<SubjectVersion?> FindVersionAsync(string subject, int? version, CancellationToken cancel)
    {
        using var registry = new RegistryRequests(address, _credentials, cancel);
        var path = $"{VersionsPath(subject)}/{version?.ToString(CultureInfo.InvariantCulture) ?? "latest"}";
        if (await registry.FindAsync<Registered>(path, "") is not { } found)
        {
            return null;
        }

        var id = found.Id ?? throw RegistryRequests.Unrecognized();
        var type = string.IsNullOrEmpty(found.SchemaType) ? SchemaTypes.Avro : found.SchemaType.ToLowerInvariant();
        var references = (found.References ?? []).ConvertAll(each => $"{each.Subject}, version {each.Version}");
        return new(subject, found.Version ?? version ?? 0, id, type, TextOf(found), references, [], null, null);
    }

    /// <summary>Lists the subjects that Confluent's two strategies with the topic's name can give to a topic.</summary>
    /// <exception cref="RegistryException">The registry did not return them.</exception>
    public async Task<TopicSubjects> ListSubjectsAsync(string topic, CancellationToken cancel)
    {
        using var registry = new RegistryRequests(address, _credentials, cancel);
        var query = $"subjectPrefix={Uri.EscapeDataString(topic)}-";
        var listed = await registry.FindAsync<List<string>>("subjects", query, skipDenied: true);
        string[] usual = [$"{topic}-value", $"{topic}-key"];
        var ofTopic = (listed ?? []).Where(name => IsOfTopic(name, topic)).Order(StringComparer.Ordinal);
        var names = usual.Union(ofTopic).ToList();

        // Karapace checks the permission first, so it also denies a subject that does not exist. A user that may
        // read neither the list nor the value's subject still gets the error.
        return await FindSubjectsAsync(registry, names, name => listed?.Contains(name) ?? name == usual[0]);
    }

    /// <summary>Lists those of the given subjects that exist, and that the registry's user may read.</summary>
    /// <exception cref="RegistryException">The registry did not return them.</exception>
    public async Task<TopicSubjects> FindSubjectsAsync(List<string> names, CancellationToken cancel)
    {
        using var registry = new RegistryRequests(address, _credentials, cancel);
        return await FindSubjectsAsync(registry, names, isExpected: _ => false);
    }

    /// <summary>
    /// A record's name has no hyphen, so a subject with a further one belongs to a topic with a longer name.
    /// </summary>
    public static bool IsOfTopic(string? subject, string topic) =>
        subject?.StartsWith($"{topic}-", StringComparison.Ordinal) == true && subject.LastIndexOf('-') == topic.Length;

    /// <param name="isExpected">Whether the denial of a subject is an error.</param>
    private static async Task<TopicSubjects> FindSubjectsAsync(
        RegistryRequests registry, List<string> names, Func<string, bool> isExpected)
    {
        var subjects = new List<TopicSubject>();
        foreach (var name in names.Take(MaxSubjects))
        {
            if (await registry.FindAsync<List<int>>(VersionsPath(name), "", !isExpected(name)) is [_, ..] versions)
            {
                subjects.Add(new(name, [.. versions.Order()]));
            }
        }

        return new(HasRegistry: true, subjects, Math.Max(0, names.Count - MaxSubjects));
    }

    private static string VersionsPath(string subject) => $"subjects/{Uri.EscapeDataString(subject)}/versions";

    private static string TextOf(Registered found) => found.Schema ?? throw RegistryRequests.Unrecognized();

    private static string TypeOf(Registered root) => root.SchemaType?.ToLowerInvariant() switch
    {
        null or "" or SchemaTypes.Avro => SchemaTypes.Avro,
        SchemaTypes.Protobuf => SchemaTypes.Protobuf,
        SchemaTypes.Json => SchemaTypes.Json,
        _ => throw new InvalidDataException($"Its type '{root.SchemaType}' is not supported."),
    };

    /// <returns>The prefix of a subject such as <c>:.eu:orders-value</c>; empty in the default context.</returns>
    private static string ContextOf(string? subject) =>
        subject?.StartsWith(ContextStart, StringComparison.Ordinal) == true ? subject[..(subject.IndexOf(':', 1) + 1)] : "";

    /// <remarks>Confluent's registry also returns a schema that is not under the requested subject.</remarks>
    private static async Task<bool> BelongsAsync(RegistryRequests registry, Registered root, SchemaId id, string query)
    {
        if (IsWanted(root.Subject))
        {
            return true;
        }

        var versions = await registry.FindAsync<List<Reference>>($"schemas/ids/{id.Value}/versions", query + "&deleted=true");
        return versions?.Exists(version => IsWanted(version.Subject)) == true;

        bool IsWanted(string? subject) => subject?[ContextOf(subject).Length..] == id.Subject;
    }

    /// <summary>The text defines a schema. A descriptor only adds what the text parser cannot derive.</summary>
    private static async Task<ProtoSchema> ReadProtobufAsync(
        List<SchemaSource> sources, SchemaSize size, Func<Task<string?>> findDescriptor)
    {
        ProtoSchema fromText;
        try
        {
            fromText = new(sources, size);
        }
        catch (InvalidDataException)
        {
            var compiled = ProtoSchema.TryDescriptor(await findDescriptor(), sources, size);
            if (compiled is null)
            {
                throw;
            }

            return compiled;
        }

        if (!fromText.NeedsDescriptor)
        {
            return fromText;
        }

        // Only one of the two is kept, so their sizes are not added up.
        var described = ProtoSchema.TryDescriptor(await findDescriptor(), sources, new());
        return described?.Matches(fromText) == true ? described : fromText;
    }

    /// <remarks>Not every registry offers descriptors. Karapace responds with 500 if a schema has references.</remarks>
    private static async Task<string?> FindDescriptorAsync(RegistryRequests registry, string path, string query)
    {
        try
        {
            return (await registry.FindAsync<Registered>(path, $"{query}&format=serialized".TrimStart('&')))?.Schema;
        }
        catch (RegistryException error) when (error.Pause <= TimeSpan.Zero)
        {
            return null;
        }
    }

    /// <summary>Fetches depth first and keeps the first version of each name, as Confluent's serializers do.</summary>
    private static async Task AddReferencesAsync(RegistryRequests registry, Registered owner, List<SchemaSource> sources, SchemaSize size)
    {
        foreach (var reference in owner.References ?? [])
        {
            var name = reference.Name ?? reference.Subject;
            size.Add(name.Length + reference.Subject.Length);
            if (sources.Exists(source => source.Name == name))
            {
                continue;
            }

            if (sources.Count > MaxReferences)
            {
                throw new InvalidDataException($"It has more than {MaxReferences} references.");
            }

            var subject = ContextOf(reference.Subject).Length > 0 ? reference.Subject : ContextOf(owner.Subject) + reference.Subject;
            var path = $"subjects/{Uri.EscapeDataString(subject)}/versions/{reference.Version}";
            var found = await registry.FindAsync<Registered>(path, "") ?? await registry.FindAsync<Registered>(path, "deleted=true")
                ?? throw new InvalidDataException(
                    $"It refers to version {reference.Version} of '{subject}', which the Schema Registry does not have.");
            size.Add(TextOf(found).Length);
            sources.Add(new(name, TextOf(found)));
            await AddReferencesAsync(registry, found with { Subject = subject }, sources, size);
        }
    }

    private sealed record Registered(
        string? Schema, string? SchemaType, string? Subject, List<Reference>? References, int? Id, int? Version,
        SchemaRuleSet? RuleSet, SchemaMetadata? Metadata);

    private sealed record Reference(string? Name, string Subject, int Version);
}
