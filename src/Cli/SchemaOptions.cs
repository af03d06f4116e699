using System.Globalization;
using System.Text.Json.Nodes;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>The options that select the registered schema of a record's value or key.</summary>
/// <param name="prefix">The beginning of each option's name.</param>
/// <param name="part"><c>value</c> or <c>key</c>.</param>
internal sealed class SchemaOptions(string prefix, string part)
{
    private readonly Option<bool> _latest = Flag<bool>(
        $"{prefix}schema", $"The {part} is JSON. Encode it with the latest version of the subject TOPIC-{part}.");
    private readonly Option<string> _subject = Flag<string>(
        $"{prefix}subject", $"Encode the {part} with this subject.");
    private readonly Option<int?> _version = Flag<int?>(
        $"{prefix}schema-version", $"Encode the {part} with this version of its subject.");
    private readonly Option<string> _id = Flag<string>(
        $"{prefix}schema-id", $"Encode the {part} with the schema of this id: a number or a GUID.");
    private readonly Option<string> _message = Flag<string>(
        $"{prefix}message", $"Encode the {part} as this Protobuf message. Default: the schema's first.");

    public void AddTo(Command command)
    {
        foreach (var option in new Option[] { _latest, _subject, _version, _id, _message })
        {
            command.Add(option);
        }
    }

    /// <returns>Null if none of the options is given.</returns>
    public SchemaChoice? ChoiceOf(Call call)
    {
        var choice = ChoiceOfId(call.Get(_id)) with
        {
            Subject = call.Get(_subject),
            Version = call.Get(_version),
            Message = call.Get(_message),
        };
        return call.Get(_latest) || choice != new SchemaChoice() ? choice : null;
    }

    /// <summary>With a schema, the text is JSON. Without one, it is a string that is stored as written.</summary>
    public JsonElement JsonOf(Call call, string? text)
    {
        if (text is null || ChoiceOf(call) is null)
        {
            return JsonElement.Parse(JsonValue.Create(text)?.ToJsonString() ?? "null");
        }

        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException error)
        {
            throw new ExitException(
                Exit.Usage, $"A {part} with a schema must be JSON. Quote a string. {error.Message}");
        }
    }

    private SchemaChoice ChoiceOfId(string? id)
    {
        if (id is null || Guid.TryParse(id, out _))
        {
            return new(SchemaGuid: id);
        }

        if (!int.TryParse(id, CultureInfo.InvariantCulture, out var number))
        {
            throw new ExitException(Exit.Usage, $"{_id.Name} must be a number or a GUID, but is '{id}'.");
        }

        return new(Id: number);
    }
}
