using Json.Schema;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>The specification measures a string in code points. JsonSchema.Net counts grapheme clusters.</summary>
internal sealed class JsonSchemaLength(bool isMaximum) : IKeywordHandler
{
    public string Name => isMaximum ? "maxLength" : "minLength";

    public object? ValidateKeywordValue(JsonElement value) => value.GetDouble();

    public void BuildSubschemas(KeywordData keyword, BuildContext context)
    {
    }

    public KeywordEvaluation Evaluate(KeywordData keyword, EvaluationContext context)
    {
        if (context.Instance.ValueKind != JsonValueKind.String)
        {
            return KeywordEvaluation.Ignore;
        }

        var length = context.Instance.GetString()!.EnumerateRunes().Count();
        var limit = (double)keyword.Value!;
        var isValid = isMaximum ? length <= limit : length >= limit;
        return new() { Keyword = Name, IsValid = isValid, Error = isValid ? null : $"Its length is {length}" };
    }
}
