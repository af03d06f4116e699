using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;

namespace Quorate.Testing;

/// <summary>A stub of a Schema Registry, written from the documentation of its REST API. It returns prepared responses.</summary>
/// <remarks>The members that name Karapace reproduce responses of Karapace 3.15.0.</remarks>
internal sealed class StubSchemaRegistry : IDisposable
{
    private readonly StubHttpServer _server;
    private readonly Dictionary<string, List<int>> _versions = [];

    public StubSchemaRegistry() => _server = new((context, _) =>
    {
        Requests.Enqueue(context.Request.RawUrl!);
        Writes += context.Request.HttpMethod == "GET" ? 0 : 1;
        if (KarapaceFailureOf(context.Request) is { } failure)
        {
            context.Response.StatusCode = failure.Status;
            return failure.Body;
        }

        var found = Responses.GetValueOrDefault(context.Request.RawUrl!) ?? Responses.GetValueOrDefault(WithoutHints(context.Request));
        context.Response.StatusCode = found switch
        {
            _ when IsDown => 503,
            _ when StubHttpServer.CredentialsOf(context) != Credentials => 401,
            null => 404,
            _ => 200,
        };
        var code = context.Response.StatusCode == 404 ? 40403 : context.Response.StatusCode;
        return context.Response.StatusCode == 200 ? found! : $$"""{"error_code":{{code}}}""";
    });

    public string Url => _server.Url;

    /// <summary>The required <c>user:password</c>.</summary>
    public string? Credentials { get; init; }

    public bool IsDown { get; set; }

    /// <summary>Whether a request for the descriptor of a schema with references fails.</summary>
    public bool IsKarapace { get; set; }

    /// <summary>If set, every other subject is denied, even one that does not exist.</summary>
    public string? KarapaceReadableSubject { get; set; }

    /// <summary>The requests with another method than GET.</summary>
    public int Writes { get; private set; }

    /// <summary>Response bodies by path and query. Without an exact match, the stub ignores <c>subject</c> and <c>format</c>.</summary>
    public ConcurrentDictionary<string, string> Responses { get; } = new();

    public ConcurrentQueue<string> Requests { get; } = new();

    /// <param name="schemaType"><c>PROTOBUF</c> or <c>JSON</c>; null for Avro.</param>
    public void Add(int id, string schema, string? schemaType = null) => Responses[$"/schemas/ids/{id}"] = JsonSerializer.Serialize(new { schema, schemaType });

    /// <summary>Adds a schema as the latest version of a subject.</summary>
    public void Register(string subject, int version, int id, string schema, string? schemaType = null)
    {
        Add(id, schema, schemaType);
        _versions[subject] = [.. _versions.GetValueOrDefault(subject, []), version];
        var path = $"/subjects/{Uri.EscapeDataString(subject)}/versions";
        var response = JsonSerializer.Serialize(new { subject, version, id, schema, schemaType });
        Responses[$"{path}/{version}"] = response;
        Responses[$"{path}/latest"] = response;
        Responses[path] = JsonSerializer.Serialize(_versions[subject]);
        Responses["/subjects"] = JsonSerializer.Serialize(_versions.Keys);
    }

    public void Dispose() => _server.Dispose();

    private (int Status, string Body)? KarapaceFailureOf(HttpListenerRequest request)
    {
        var path = request.RawUrl!.Split('?')[0];
        var subject = path.Split('/') is [_, "subjects", var name, ..] ? name : null;
        if (subject is not null && KarapaceReadableSubject is not null && subject != KarapaceReadableSubject)
        {
            return (403, """{"message": "Forbidden"}""");
        }

        var hasReferences = Responses.GetValueOrDefault(path, "").Contains("\"references\"", StringComparison.Ordinal);
        if (IsKarapace && hasReferences && request.QueryString["format"] == "serialized")
        {
            return (500, """{"error_code": 500, "message": "Internal server error"}""");
        }

        return null;
    }

    private static string WithoutHints(HttpListenerRequest request) =>
        request.RawUrl!.Split('?')[0] + (request.QueryString["deleted"] is null ? "" : "?deleted=true");
}
