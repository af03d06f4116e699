using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Schema;
using Json.Schema.Keywords;
using Json.Schema.Keywords.Draft06;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Validates values with JsonSchema.Net. A reference resolves only to one of the given sources.</summary>
internal sealed class JsonSchemaValidator
{
    /// <summary>The library follows references recursively, through as many subschemas as the bounds allow.</summary>
    private const int BuildStackBytes = 64 << 20;

    private static readonly Uri Root = new("https://registry.invalid/");

    private readonly JsonSchemaBounds _bounds = new();
    private readonly Json.Schema.SchemaRegistry _documents = new();
    private JsonSchema? _schema;
    private string? _error;

    /// <summary>The root's <c>$schema</c>, or an empty string. It also applies to a reference that has none.</summary>
    private string? _rootDraft;

    /// <param name="sources">The schema, and then its references.</param>
    public JsonSchemaValidator(List<SchemaSource> sources)
    {
        var builder = new Thread(() => BuildAll(sources), BuildStackBytes) { IsBackground = true };
        builder.Start();
        builder.Join();
    }

    /// <returns>Null if the value is valid.</returns>
    public RecordFault? Validate(JsonElement value, TimeSpan limit)
    {
        if (_schema is null)
        {
            return RecordFault.Unchecked($"Its JSON Schema cannot be used. {_error}");
        }

        try
        {
            JsonSchemaBounds.Begin(limit);
            var result = _schema.Evaluate(value, new() { OutputFormat = OutputFormat.Hierarchical });
            return result.IsValid ? null : FaultOf(result);
        }
        catch (RegexMatchTimeoutException)
        {
            return RecordFault.Unchecked("A pattern of its JSON Schema takes too long.");
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return RecordFault.Unchecked("Its JSON Schema could not be evaluated.") with { Detail = error.Message };
        }
    }

    private static RecordFault FaultOf(EvaluationResults result)
    {
        // The failure of a condition or of one alternative is not the cause.
        var depth = result.EvaluationPath.SegmentCount;
        var failed = result.Details?.FindAll(each => !each.IsValid) ?? [];
        var cause = failed.Find(each => KeywordOf(each) is not ("if" or "not" or "anyOf" or "oneOf" or "contains"));
        if (cause is not null)
        {
            return FaultOf(cause);
        }

        var error = result.Errors?.FirstOrDefault();
        var keyword = error?.Key ?? failed.Select(KeywordOf).LastOrDefault(name => name != "if");
        var rule = $"#{result.EvaluationPath}/{keyword}".TrimEnd('/');
        var detail = string.IsNullOrEmpty(error?.Key) ? null : error?.Value;
        return new($"violates its JSON Schema at {rule}", detail, $"{result.InstanceLocation}".Replace('/', '.'));

        // The library adds no segment for 'not'.
        string KeywordOf(EvaluationResults child) =>
            $"{child.EvaluationPath}".Split('/').ElementAtOrDefault(depth + 1) ?? "not";
    }

    private void BuildAll(List<SchemaSource> sources)
    {
        // A relative name is resolved against the '$id' of the schema that uses it, so only its end is known.
        var references = sources.Skip(1).OrderByDescending(source => source.Name.Length).ToList();
        _documents.Fetch = (uri, _) =>
        {
            var address = "/" + Uri.UnescapeDataString(uri.AbsoluteUri.Split('#')[0]);
            var source = references.Find(
                each => address.EndsWith("/" + each.Name.Trim('.', '/', '#'), StringComparison.Ordinal));
            return source is null ? null : Build(source.Text, uri);
        };
        try
        {
            _schema = Build(sources[0].Text, Root);
        }
        catch (Exception error)
        {
            // An exception that leaves this thread would end the process.
            _error = error.Message;
        }

        _documents.Fetch = (_, _) => null;
    }

    private JsonSchema Build(string text, Uri address)
    {
        var root = JsonNode.Parse(text, documentOptions: JsonRecordSchema.Syntax)!;
        var draft = (root as JsonObject)?["$schema"]?.ToString() ?? _rootDraft ?? "";
        _rootDraft ??= draft;

        // Confluent's Java library assumes draft 7. Only 'prefixItems' is kept, because it changes what 'items' means.
        JsonSchemaRewriter.Rewrite(root, isOldDraft: !draft.Contains("2019-09") && !draft.Contains("2020-12"));
        var isNewest = draft.Contains("2020-12") || (draft == "" && text.Contains("\"prefixItems\""));
        IKeywordHandler[] added =
        [
            _bounds, new JsonSchemaLength(isMaximum: false), new JsonSchemaLength(isMaximum: true),
            DefinitionsKeyword.Instance, DependenciesKeyword.Instance,
        ];
        var dialect = (isNewest ? Dialect.Draft202012 : Dialect.Draft201909)
            .Without([MinLengthKeyword.Instance, MaxLengthKeyword.Instance], Root)
            .With(added, Root, allowUnknownKeywords: true);
        var rewritten = JsonRecordSchema.Parse(root.ToJsonString());
        return JsonSchema.Build(rewritten, new() { Dialect = dialect, SchemaRegistry = _documents }, address);
    }
}
