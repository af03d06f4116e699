namespace Quorate.Dashboard.Model;

/// <summary>What an action of the console needs. The gateway decides; this lets the console say so beforehand.</summary>
/// <param name="Area">One of <see cref="AccessAreas"/>; null: an account is enough.</param>
/// <param name="Name">Empty: all of the area; null: it is not chosen yet, and any will do.</param>
public sealed record Permission(string? Area, string Level, string? Name)
{
    public static readonly Permission Account = new(null, AccessLevels.Read, null);

    public static Permission Read(string area, string? name = "") => new(area, AccessLevels.Read, name);

    public static Permission Write(string area, string? name = "") => new(area, AccessLevels.Write, name);

    public static Permission Manage(string area, string? name = "") => new(area, AccessLevels.Manage, name);

    public bool IsIn(IEnumerable<AccessGrant> grants) => Area is null || grants.Any(grant => grant.Allows(Area, Level, Name ?? grant.Prefix));

    public string Words(Text text) => text[string.IsNullOrEmpty(Name) ? "Rights.Needs" : "Rights.NeedsFor", text.Word("Level", Level), text.Word("Area", Area ?? ""), Name];
}
