using System.Text.Json.Nodes;

namespace Quorate.Gateway.Backends.SchemaRegistry;

/// <summary>Adds <see cref="JsonSchemaBounds"/> to each subschema, and converts drafts 4 to 7 to 2019-09.</summary>
internal static class JsonSchemaRewriter
{
    public static void Rewrite(JsonNode? node, bool isOldDraft)
    {
        foreach (var item in node as JsonArray ?? [])
        {
            Rewrite(item, isOldDraft);
        }

        if (node is not JsonObject schema)
        {
            return;
        }

        Upgrade(schema, isOldDraft);
        foreach (var (name, value) in schema.Where(each => !HoldsData(each.Key)))
        {
            if (name is "$ref" or "$dynamicRef" or "$recursiveRef")
            {
                RequireSubschema($"{value}");
            }

            var children = HoldsNames(name) && value is JsonObject named ? named.Select(each => each.Value) : [value];
            foreach (var child in children)
            {
                Rewrite(child, isOldDraft);
            }
        }

        // The library applies '$id' only to the keywords after it.
        if (schema["$id"] is { } id)
        {
            schema.Remove("$id");
            schema.Insert(0, "$id", id);
        }

        schema.Insert(0, JsonSchemaBounds.Keyword, true);
    }

    private static bool HoldsData(string keyword) => keyword is "const" or "enum";

    private static bool HoldsNames(string keyword) => keyword is "properties" or "patternProperties" or "definitions"
        or "$defs" or "dependencies" or "dependentSchemas" or "dependentRequired";

    /// <summary>Drafts 4 to 7 ignore these keywords.</summary>
    private static bool IsOfNewDraft(string keyword) => keyword is "dependentRequired" or "dependentSchemas"
        or "minContains" or "maxContains" or "unevaluatedItems" or "unevaluatedProperties";

    /// <summary>The library would evaluate any other object too, and that object has no bounds.</summary>
    private static void RequireSubschema(string reference)
    {
        var pointer = Uri.UnescapeDataString(reference.Split('#', 2).ElementAtOrDefault(1) ?? "");
        var isName = false;
        var isData = false;
        foreach (var segment in pointer.Split('/'))
        {
            isData |= !isName && HoldsData(segment);
            isName = !isName && HoldsNames(segment);
        }

        if (isName || isData)
        {
            throw new InvalidDataException($"The reference '{reference}' does not point to a schema.");
        }
    }

    private static void Upgrade(JsonObject schema, bool isOldDraft)
    {
        // '$schema' would select a dialect without the bounds. Old drafts ignore the siblings of a reference.
        var ignoresSiblings = isOldDraft && schema.ContainsKey("$ref");
        foreach (var (name, value) in schema.ToList())
        {
            var isIgnored = ignoresSiblings
                && name is not ("$ref" or "$id" or "definitions" or "$defs" or "components");
            isIgnored |= isOldDraft && IsOfNewDraft(name);
            if (isIgnored || name is "$schema" or "examples" or "default" || (name == "format" && value is JsonValue))
            {
                schema.Remove(name);
            }
        }

        if (schema["$id"]?.ToString() is ['#', .. var anchor])
        {
            schema.Remove("$id");
            if (anchor != "" && !anchor.Contains('/'))
            {
                schema["$anchor"] = anchor;
            }
        }

        UpgradeLimit(schema, "exclusiveMinimum", "minimum");
        UpgradeLimit(schema, "exclusiveMaximum", "maximum");
    }

    /// <summary>In draft 4, an exclusive limit is a flag beside the inclusive one.</summary>
    private static void UpgradeLimit(JsonObject schema, string exclusive, string inclusive)
    {
        var kind = schema[exclusive]?.GetValueKind();
        if (kind == JsonValueKind.True && schema[inclusive] is { } limit)
        {
            schema[exclusive] = limit.DeepClone();
        }
        else if (kind is JsonValueKind.True or JsonValueKind.False)
        {
            schema.Remove(exclusive);
        }
    }
}
