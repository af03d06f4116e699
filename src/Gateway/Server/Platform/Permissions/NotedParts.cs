using Quorate.Core.StateMachine.Audit;

namespace Quorate.Server.Platform.Permissions;

/// <summary>Names what a request changes beyond its path, for the <c>parts</c> of an audit entry that has no command in the log.</summary>
/// <remarks>A note has no member for parts, so they follow its resource. The separator cannot occur in an escaped path.</remarks>
internal static class NotedParts
{
    private const char Separator = ' ';

    /// <summary>The context of a note must fit into 16 KiB.</summary>
    private const int MaxLength = 12_000;

    /// <summary>Adds the paths to the note that is written when the request ends.</summary>
    public static void NoteParts(this HttpContext context, IEnumerable<string> paths) => context.Items[typeof(NotedParts)] = paths;

    public static AuditContext WithPartsOf(this AuditContext note, HttpContext context) =>
        context.Items[typeof(NotedParts)] is IEnumerable<string> paths ? note.WithParts(paths) : note;

    /// <summary>Paths beyond the size limit are replaced by their number.</summary>
    public static AuditContext WithParts(this AuditContext note, IEnumerable<string> paths)
    {
        var parts = paths.Select(AuditContexts.ResourceOf).Distinct().ToList();
        var text = new System.Text.StringBuilder(note.Resource);
        foreach (var (index, part) in parts.Index())
        {
            if (text.Length + part.Length > MaxLength)
            {
                text.Append(CultureInfo.InvariantCulture, $"{Separator}+{parts.Count - index}");
                break;
            }

            text.Append(Separator).Append(part);
        }

        return note with { Resource = text.ToString() };
    }

    /// <summary>Moves the parts from the resource of a note's entry to their own member.</summary>
    public static AuditEntry Split(AuditEntry entry) =>
        entry.OperationId != Guarded.Subscribe && entry.Resource.Split(Separator) is [var resource, _, ..] all
            ? entry with { Resource = resource, Parts = all[1..] }
            : entry;
}
