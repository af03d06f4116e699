using Quorate.Server.Platform.Live;

namespace Quorate.Server.Primitives.Sessions;

internal static class SessionFeature
{
    public static IServiceCollection AddSessions(this IServiceCollection services) => services
        .AddSingleton<CallerRates>()
        .AddHostedService(provider => provider.GetRequiredService<CallerRates>())
        .AddRoutes(SessionEndpoints.Map)
        .AddResults(SessionProblems.Of, SessionViews.OutcomeOf)
        .AddNotices(Tell);

    private static Notice? Tell(StateEvent item) => item is not StateEvent.SessionEnded { Expired: true } session ? null : new(
        "system.session.expired",
        Notice.Info,
        Platform.Api.Binding.SessionIds.Text(session.Session)!,
        CodedMessage.Of("session.expired", ("session", session.Name is null ? $"{session.Session}" : $"{session.Session} ({session.Name})")),
        session.Name);
}
