namespace Quorate.Gateway.Api.Input;

/// <summary>Unknown input is rejected only where ignoring it could change what the caller meant.</summary>
/// <remarks>
/// The first step that applies decides:
/// 1. A value that asks for nothing is ignored, and so is a name that the route declares with <see cref="RouteInput.Ignores"/>.
/// 2. A member of an object that the gateway returned is ignored (<see cref="RouteInput.AcceptsBack"/>).
/// 3. A name that stands for a known one is rejected (<see cref="NearMisses.Suggest"/>).
/// 4. A condition, a filter or a preview is rejected (<see cref="NearMisses"/>), and so is an option in
/// <see cref="RouteInput.Rejects"/>.
/// 5. Anything else is ignored.
/// Each method returns the sentence that tells the caller why the name is rejected, or null if the name is ignored.
/// </remarks>
internal static class InputRule
{
    private const string Unsupported = "It is not supported here, and ignoring it could change the result.";
    private const string Truncated = "The object comes from a list that omitted its large content. Read the object itself, and send that.";

    public static string? ExplainParameter(string name, string value, InputScope scope, DeclaredInput route)
    {
        if (route.Ignores(name) || (value == "false" && NearMisses.IsOffByDefault(name)))
        {
            return null;
        }

        // A bare '?dryRun' is a flag, whereas a bare '?prefix=' narrows nothing.
        var isSet = value == "" ? NearMisses.IsPreview(name) : value != "false";
        var level = isSet && value != "0" ? InputValue.Other : InputValue.Zero;
        return Explain(name, isSet, scope) ?? (route.Rejects(name, level) ? Unsupported : null);
    }

    /// <param name="others">The operation's query parameters and headers.</param>
    public static string? ExplainMember(in UnknownMember member, OtherInput[] others, DeclaredInput route)
    {
        var (name, schema, variant, isSet) = (member.Name, member.Schema, member.Object.Variant, member.Value > InputValue.False);
        if (member.Value == InputValue.Null || route.Ignores(member.Parent + name) || (!isSet && NearMisses.IsOffByDefault(name)))
        {
            return null;
        }

        if (member.Value < InputValue.Other && schema.Names.Contains(name) && variant?.ToleratesEmpty(name) == true)
        {
            return null;
        }

        if (member.MarksOmittedContent)
        {
            return Truncated;
        }

        var asks = route.Rejects(name, member.Value);
        if ((member.WasReturned || (schema.ResponseNames.Contains(name) && !asks)) && !NearMisses.IsPreview(name))
        {
            return null;
        }

        var scope = new InputScope(schema.Names, schema.Selects)
        {
            Others = member.Parent.Length > 0 ? [] : others,
            Nested = schema.NestedNames,
            Given = schema.NamesOf(member.Object.Given),
        };
        return (variant is null ? Explain(name, isSet, scope) : Explain(name, isSet, scope, variant)) ?? (asks ? Unsupported : null);
    }

    private static string? Explain(string name, bool isSet, InputScope all, ObjectVariant variant)
    {
        var own = Explain(name, isSet, all with { Names = variant.Names, Nested = [] });
        if (all.Names.Contains(name))
        {
            return variant.Tolerates(name) ? own : Unsupported;
        }

        // The misspelled member may be the one that selects the variant, as 'colection' would.
        return own ?? Explain(name, isSet, all with { Given = [.. all.Given!, .. all.Names.Where(variant.IsUnrelated)] });
    }

    private static string? Explain(string name, bool isSet, InputScope scope) =>
        NearMisses.Suggest(name, scope) is { } meant ? $"Did you mean {meant}?" : isSet && NearMisses.Restricts(name, scope) ? Unsupported : null;
}
