namespace Quorate.Common.Actions;

/// <summary>The object that the path of an audited request names.</summary>
/// <param name="Area">The kind of object, as the path has it: <c>locks</c>, <c>nodes</c>, <c>systems</c>.</param>
/// <param name="Name">Null if the path names no object, or only an internal id.</param>
internal sealed record ActionTarget(string Area, string? Name)
{
    public const string Systems = "systems";

    /// <summary>The attached system; <see cref="SystemView.Own"/> for an object of a Quorate cluster.</summary>
    public string System { get; init; } = SystemView.Own;

    /// <summary>One of <see cref="SystemActions"/>, if the request executed one.</summary>
    public string? SystemAction { get; init; }

    /// <summary>A second name: the run of a workflow, the key of a document, or the other end of a link.</summary>
    public string? Part { get; init; }

    public bool IsInSystem => Area == Systems && Name is not null;

    /// <summary>What users call the object; null if it has no name.</summary>
    public string? Label => (Name, Part) switch
    {
        (null, _) => Area == Systems ? System : null,
        (_, null) => Name,
        _ => $"{Name} / {Part}",
    };

    public static ActionTarget Of(string resource) => Array.ConvertAll(resource.Split('/'), Unescape) switch
    {
        [Systems, var system, "actions", var action, var name] => new(Systems, name) { System = system, SystemAction = action },
        [Systems, var system, "previews", _, var name] => new(Systems, name) { System = system },
        [Systems, var system, _, var name, ..] => new(Systems, name) { System = system },
        [Systems, var system, ..] => new(Systems, null) { System = system },
        ["lab", "links", var from, var to, ..] => new("regions", from) { Part = to },
        [var area, var name, "runs" or "docs" or "brakes", var part, ..] => new(area, name) { Part = part },
        ["", .., "followers", var name] => new("followers", name),
        ["alerts", "rules", var rule, "overrides", _, var subject] => new("rules", rule) { Part = subject },
        ["alerts", "rules" or "channels", var name, ..] and [_, var area, ..] => new(area, name),
        ["access" or "cluster" or "consortium" or "lab" or "ledger", [.., 's'] area, var name, ..] => new(area, name),
        ["" or "access" or "alerts" or "cluster" or "consortium" or "incidents" or "ledger", ..] and [var area, ..] =>
            new(area, null),
        [var area, var name, ..] => new(area, name),
        _ => new(resource, null),
    };

    private static string Unescape(string segment) => Uri.UnescapeDataString(segment);
}
