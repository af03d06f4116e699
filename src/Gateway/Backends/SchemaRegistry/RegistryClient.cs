using System.Net;
using System.Security.Authentication;
using System.Text;
using Quorate.Engines.Connections;

namespace Quorate.Gateway.SchemaRegistry;

/// <param name="Type">One of <see cref="SchemaTypes"/>; null if the registry did not return the schema.</param>
/// <param name="Schema">Null if there is an error.</param>
internal sealed record SchemaLookup(string? Type, IRecordSchema? Schema, string? Error, int Size = 0);

/// <summary>Fetches and parses schemas from the REST API of a Confluent-compatible Schema Registry. No error contains its credentials.</summary>
internal sealed class RegistryClient(ConnectionString address)
{
    private const int MaxReferences = 100;

    /// <summary>A schema is a string in the response, so its quotes and line breaks are escaped.</summary>
    private const int MaxResponseBytes = 2 * SchemaSize.Max;

    private readonly Uri _url = address.Registry!;

    /// <param name="id">A number or a GUID.</param>
    /// <exception cref="OperationCanceledException">All other failures are a part of the result.</exception>
    public async Task<SchemaLookup> LoadAsync(string id, CancellationToken cancel)
    {
        var (type, size) = (default(string), new SchemaSize());
        try
        {
            // Lookups are rare, and a new client reads rotated certificates.
            using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, SslOptions = address.RegistryTls() });
            http.MaxResponseContentBufferSize = MaxResponseBytes;
            if (await GetAsync(http, $"schemas/{(id.Contains('-') ? "guids" : "ids")}/{id}", size, cancel) is not { } root)
            {
                return new(null, null, $"The Schema Registry has no schema {id}.");
            }

            type = root.SchemaType?.ToLowerInvariant() switch
            {
                null or "" => SchemaTypes.Avro,
                (SchemaTypes.Avro or SchemaTypes.Protobuf or SchemaTypes.Json) and var known => known,
                _ => throw new InvalidDataException($"Its type '{root.SchemaType}' is not supported."),
            };
            IRecordSchema schema = type switch
            {
                SchemaTypes.Avro => new AvroSchema(await WithReferencesAsync(http, root, size, cancel), size),
                SchemaTypes.Protobuf => new ProtoSchema(await WithReferencesAsync(http, root, size, cancel), size),
                _ => new JsonRecordSchema(root.Schema!),
            };
            return new(type, schema, null, size.Total);
        }
        catch (HttpRequestException error)
        {
            return new(type, null, $"The Schema Registry did not return schema {id}. {Describe(error)}");
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return new(type, null, $"Schema {id} cannot be used. {error.Message}");
        }
    }

    private static string Describe(HttpRequestException error) => error switch
    {
        { StatusCode: HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden } =>
            $"It denied access (HTTP {(int?)error.StatusCode}). Check the user and password in the option 'registry'.",
        { StatusCode: { } status } => $"It responded with HTTP {(int)status}.",
        { InnerException: AuthenticationException tls } => $"The TLS handshake failed. For a private CA, set the option 'registryCa'. {tls.Message}",
        _ => error.Message,
    };

    /// <summary>Fetches each reference once, so a cycle ends.</summary>
    private async Task<List<string>> WithReferencesAsync(HttpClient http, Registered root, SchemaSize size, CancellationToken cancel)
    {
        var (found, seen) = (new List<Registered> { root }, new HashSet<Reference>());
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var (subject, version) in (found[i].References ?? []).Where(seen.Add))
            {
                var path = seen.Count <= MaxReferences
                    ? $"subjects/{Uri.EscapeDataString(subject)}/versions/{version}"
                    : throw new InvalidDataException($"It has more than {MaxReferences} references.");
                found.Add(await GetAsync(http, path, size, cancel) ?? await GetAsync(http, path + "?deleted=true", size, cancel)
                    ?? throw new InvalidDataException($"It refers to version {version} of '{subject}', which the Schema Registry does not have."));
            }

            found[i] = found[i] with { References = null };
        }

        return found.ConvertAll(each => each.Schema!);
    }

    /// <returns>Null if the registry does not have it.</returns>
    private async Task<Registered?> GetAsync(HttpClient http, string path, SchemaSize size, CancellationToken cancel)
    {
        var root = _url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/');
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{root}/{path}");
        request.Headers.Accept.ParseAdd("application/vnd.schemaregistry.v1+json, application/json");
        request.Headers.Authorization =
            _url.UserInfo.Length == 0 ? null : new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(_url.UserInfo))));
        using var response = await http.SendAsync(request, cancel);
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }

        try
        {
            var found = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<Registered>(cancel);
            size.Add((found?.Schema ?? throw new JsonException()).Length + (found.References ?? []).Sum(reference => reference.Subject.Length + 1));
            return found;
        }
        catch (JsonException)
        {
            throw new HttpRequestException("Its response is not a schema. Check the URL in the option 'registry'.");
        }
    }

    private sealed record Registered(string? Schema, string? SchemaType, List<Reference>? References);

    private sealed record Reference(string Subject, int Version);
}
