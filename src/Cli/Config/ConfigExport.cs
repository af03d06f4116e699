using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace Quorate.Cli.Config;

/// <summary>Writes a gateway's configuration as a file. Equal configurations give equal files.</summary>
internal static partial class ConfigExport
{
    public static JsonObject Document(GatewayConfig gateway, IEnumerable<ConfigSection> sections)
    {
        var secrets = SecretReferences.Name(gateway.Objects.Where(each => each.Key.Section.SecretField is not null)
            .ToDictionary(each => each.Key, each => (string)each.Value[each.Key.Section.SecretField!]!));
        var document = new JsonObject();
        foreach (var section in sections)
        {
            var objects = new JsonObject();
            foreach (var id in gateway.Stored(section))
            {
                objects[id.Name] = BodyOf(id, gateway, secrets.GetValueOrDefault(id));
            }

            document[section.Name] = objects;
        }

        return document;
    }

    public static string Json(JsonObject document)
    {
        using var bytes = new MemoryStream();
        var options =
            new JsonWriterOptions { Indented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
        using (var writer = new Utf8JsonWriter(bytes, options))
        {
            document.WriteTo(writer);
        }

        return Encoding.UTF8.GetString(bytes.ToArray()) + "\n";
    }

    public static string Yaml(JsonObject document)
    {
        using var text = new StringWriter { NewLine = "\n" };
        var emitter = new Emitter(text, new EmitterSettings().WithIndentedSequences().WithNewLine("\n"));
        emitter.Emit(new StreamStart());
        emitter.Emit(new DocumentStart());
        Emit(emitter, document);
        emitter.Emit(new DocumentEnd(isImplicit: true));
        emitter.Emit(new StreamEnd());
        return text.ToString();
    }

    private static JsonNode BodyOf(ObjectId id, GatewayConfig gateway, string? secret)
    {
        if (secret == "")
        {
            throw new ExitException(Exit.Failed, $"The gateway cannot decrypt the {id}. Check its Cluster:Secret.");
        }

        // Steps are easier to read in the order in which they run.
        var body = id.Section == ConfigSection.Workflows ? gateway.Objects[id] : ConfigSchema.Sorted(gateway.Objects[id]);
        var brief = Escaped(ConfigSchema.WithoutDefaults(id.Section.Schema, body, gateway.Defaults.GetValueOrDefault(id)));
        if (secret is not null)
        {
            brief[id.Section.SecretField!] = secret;
        }

        return brief;
    }

    private static JsonNode Escaped(JsonNode node) => node switch
    {
        JsonObject fields =>
            new JsonObject(fields.Select(each => KeyValuePair.Create(each.Key, (JsonNode?)Escaped(each.Value!)))),
        JsonArray items => new JsonArray([.. items.Select(item => Escaped(item!))]),
        _ when node.GetValueKind() == JsonValueKind.String => SecretReferences.Escape((string)node!),
        _ => node.DeepClone(),
    };

    private static void Emit(Emitter emitter, JsonNode node)
    {
        switch (node)
        {
            case JsonObject fields:
                emitter.Emit(new MappingStart());
                foreach (var (name, value) in fields)
                {
                    emitter.Emit(ScalarOf(name));
                    Emit(emitter, value!);
                }

                emitter.Emit(new MappingEnd());
                break;
            case JsonArray items:
                emitter.Emit(new SequenceStart(AnchorName.Empty, TagName.Empty, isImplicit: true, SequenceStyle.Block));
                foreach (var item in items)
                {
                    Emit(emitter, item!);
                }

                emitter.Emit(new SequenceEnd());
                break;
            default:
                emitter.Emit(
                    node.GetValueKind() == JsonValueKind.String ? ScalarOf((string)node!) : new Scalar(node.ToJsonString()));
                break;
        }
    }

    private static Scalar ScalarOf(string text)
    {
        var style = NeedsQuotes().IsMatch(text) ? ScalarStyle.DoubleQuoted : ScalarStyle.Any;
        return new(AnchorName.Empty, TagName.Empty, text, style, isPlainImplicit: true, isQuotedImplicit: true);
    }

    /// <summary>
    /// A string that YAML 1.1 or 1.2 could read as another type, or that has a line break or an invisible character.
    /// </summary>
    [GeneratedRegex(
        @"^(?:y|n|yes|no|on|off|true|false|null|~|<<|=|)$|^[-+.0-9]|[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]", RegexOptions.IgnoreCase)]
    private static partial Regex NeedsQuotes();
}
