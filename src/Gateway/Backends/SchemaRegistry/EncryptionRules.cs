using System.Buffers.Text;
using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Backends.SchemaRegistry;

internal sealed record SchemaRule(string? Type, List<string>? Tags, bool? Disabled);

internal sealed record SchemaRuleSet(List<SchemaRule>? DomainRules, List<SchemaRule>? EncodingRules);

/// <param name="Tags">The tags of fields by their paths, such as <c>**.ssn</c>.</param>
internal sealed record SchemaMetadata(Dictionary<string, List<string>>? Tags);

/// <summary>The fields that Confluent's data rules encrypt. A field is recognized by its name, at any depth.</summary>
internal sealed class EncryptionRules
{
    /// <summary>Stands for tagged fields whose names are not known.</summary>
    private const string AnyField = "*";

    /// <summary>Every supported cipher adds at least an authentication tag.</summary>
    private const int MinCiphertextBytes = 16;

    private static readonly Regex FieldWithOptions = new(@"(\w+)\s*=\s*\w+\s*\[[^;]*", RegexOptions.NonBacktracking);

    private readonly HashSet<string> _fields = [];
    private readonly HashSet<string> _tags;

    public EncryptionRules(SchemaRuleSet set, SchemaMetadata? metadata, string type, IEnumerable<string> texts)
    {
        List<SchemaRule> rules = [.. set.DomainRules ?? [], .. set.EncodingRules ?? []];
        var active = rules.Where(rule => rule.Disabled != true).ToLookup(rule => rule.Type);
        CoversPayload = active.Contains("ENCRYPT_PAYLOAD");
        _tags = [.. active["ENCRYPT"].SelectMany(rule => rule.Tags ?? [])];
        if (active["ENCRYPT"].Any(rule => rule.Tags is null or []))
        {
            _fields.Add(AnyField);
        }

        foreach (var (path, _) in (metadata?.Tags ?? []).Where(each => _tags.Overlaps(each.Value)))
        {
            _fields.Add(path.Split('.')[^1]);
        }

        foreach (var text in texts.Where(_ => _tags.Count > 0))
        {
            if (type != SchemaTypes.Protobuf)
            {
                AddTagged(JsonRecordSchema.Parse(text), AnyField, holdsFields: false);
            }
            else if (ProtoDescriptors.IsDescriptor(text))
            {
                _fields.Add(AnyField);
            }
            else
            {
                var tagged = FieldWithOptions.Matches(text).Where(field => HasTag(field.Value));
                _fields.UnionWith(tagged.Select(field => field.Groups[1].Value));
            }
        }
    }

    public bool CoversPayload { get; }

    /// <param name="mayBeEncrypted">Whether base64 counts as ciphertext, as in data that is already encoded.</param>
    public RecordFault? Check(JsonElement value, bool mayBeEncrypted)
    {
        var field = CoversPayload ? AnyField : FindClear(value, null, mayBeEncrypted);
        if (field is null)
        {
            return null;
        }

        var what = field == AnyField ? "data" : $"the field '{field}'";
        return new(
            $"has {what}, which its schema says to encrypt. The gateway does not encrypt, so clear text stays readable");
    }

    private bool HasTag(string text) => _tags.Overlaps(text.Split('"', '\''));

    /// <summary>An Avro field states its name. In a JSON Schema, the name is a key in <c>properties</c>.</summary>
    private void AddTagged(JsonElement node, string field, bool holdsFields)
    {
        if (node.ValueKind == JsonValueKind.Array)
        {
            foreach (var item in node.EnumerateArray())
            {
                AddTagged(item, field, holdsFields: false);
            }
        }
        else if (node.ValueKind == JsonValueKind.Object)
        {
            foreach (var member in node.EnumerateObject())
            {
                if (member.Name == "confluent:tags" && HasTag(member.Value.GetRawText()))
                {
                    _fields.Add(node.TryGetProperty("name", out var name) ? name.ToString() : field);
                }

                AddTagged(member.Value, holdsFields ? member.Name : field, !holdsFields && member.Name == "properties");
            }
        }
    }

    /// <param name="field">The tagged field that contains the value; null if there is none.</param>
    private string? FindClear(JsonElement value, string? field, bool mayBeEncrypted)
    {
        if (value.ValueKind == JsonValueKind.String)
        {
            var isCiphertext = Base64.IsValid(value.GetString(), out var bytes) && bytes is 0 or >= MinCiphertextBytes;
            return mayBeEncrypted && isCiphertext && !value.GetString()!.Contains(' ') ? null : field;
        }

        var found = value.ValueKind switch
        {
            JsonValueKind.Array => value.EnumerateArray().Select(item => FindClear(item, field, mayBeEncrypted)),
            JsonValueKind.Object => value.EnumerateObject()
                .Select(member => FindClear(member.Value, field ?? Match(member.Name), mayBeEncrypted)),
            _ => [],
        };
        return found.FirstOrDefault(name => name is not null);
    }

    private string? Match(string name) =>
        _fields.FirstOrDefault(pattern => FileSystemName.MatchesSimpleExpression(pattern, name, ignoreCase: false));
}
