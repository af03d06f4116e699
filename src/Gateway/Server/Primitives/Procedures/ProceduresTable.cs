using Quorate.Core.StateMachine.Procedures;

namespace Quorate.Server.Primitives.Procedures;

/// <summary>The search and sort columns of the list of procedures.</summary>
internal sealed class ProceduresTable : ITable<Procedure>
{
    public static IReadOnlyDictionary<string, Func<Procedure, long?>> Figures { get; } = new Dictionary<string, Func<Procedure, long?>>
    {
        ["version"] = procedure => procedure.Version,
        ["createdAt"] = procedure => procedure.CreatedAt.UnixMs,
    };

    public static string NameOf(Procedure item) => item.Name;

    public static IEnumerable<string?> TextsOf(Procedure item) => [item.Name, item.Author];
}
