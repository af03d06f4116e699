using Quorate.Core.StateMachine.Sessions;

namespace Quorate.Server.Primitives.Sessions;

/// <summary>The list of sessions, oldest first.</summary>
internal sealed class SessionsTable : ITable<Session>
{
    public static string Name => "id";

    public static bool HasPrefix => false;

    public static IReadOnlyDictionary<string, Func<Session, long?>> Figures { get; } = new Dictionary<string, Func<Session, long?>>
    {
        ["createdAt"] = session => session.CreatedAt.UnixMs,
        ["ttlMs"] = session => session.TtlMs,
        ["expiresAt"] = session => session.ExpiresAt.Ms,
    };

    public static string NameOf(Session item) => item.Id.ToString("D19", CultureInfo.InvariantCulture);

    public static IEnumerable<string?> TextsOf(Session item) => [SessionIds.Text(item.Id), item.Name];
}
