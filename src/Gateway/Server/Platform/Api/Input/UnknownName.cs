namespace Quorate.Server.Platform.Api.Input;

/// <summary>A name that the operation reads in another part of the request.</summary>
/// <param name="Description">As a message names it: <c>the header 'If-Match'</c>.</param>
internal sealed record OtherInput(string Name, string Description)
{
    public static OtherInput Of(string place, string name) => new(name, $"{place} '{name}'");
}

/// <summary>A member or query parameter that the operation does not read.</summary>
/// <param name="Known">The names that the operation reads at this place.</param>
/// <param name="Others">The names that it reads elsewhere, and that the caller may have misplaced.</param>
internal sealed record UnknownName(string Name, string[] Known, OtherInput[] Others)
{
    private const int MaxNameLength = 100;

    /// <summary>The path of its object, such as <c>grants[0].</c>; empty at the top level.</summary>
    public string Parent { get; init; } = "";

    /// <summary>Replaces the suggestion of another name.</summary>
    public string? Reason { get; init; }

    /// <param name="noun">What kind of name it is.</param>
    public InvalidArgumentException ToError(string noun)
    {
        var field = Parent + Shortened();
        var list = Known.Length == 0 ? "none" : string.Join(", ", NameSimilarity.NearestFirst(Name, Known));
        string?[] sentences = [$"Unknown {noun} '{field}'.", Reason ?? Suggestion(), $"Known {noun}s: {list}."];
        return new InvalidArgumentException(field, string.Join(' ', sentences.OfType<string>()));
    }

    private string? Suggestion()
    {
        // A name in the wrong place is more likely than a distant misspelling, and less likely than a close one.
        var misplaced = NameSimilarity.Closest(Name, Others.Select(each => each.Name), NameSimilarity.Near);
        var limit = misplaced is null ? NameSimilarity.Loose : NameSimilarity.Near;
        if (NameSimilarity.Closest(Name, Known, limit) is { } known)
        {
            return $"Did you mean '{known}'?";
        }

        return misplaced is null ? null : $"Did you mean {Others.First(each => each.Name == misplaced).Description}?";
    }

    private string Shortened()
    {
        if (Name.Length <= MaxNameLength)
        {
            return Name;
        }

        var endsInPair = char.IsHighSurrogate(Name[MaxNameLength - 1]);
        return Name[..(endsInPair ? MaxNameLength - 1 : MaxNameLength)] + "...";
    }
}
