namespace Quorate.Server.Platform.Live;

/// <summary>What features register at the live feed.</summary>
internal static class LiveServiceCollectionExtensions
{
    /// <summary>The feed of one region.</summary>
    public static IServiceCollection AddLiveFeed(this IServiceCollection services) => services.AddSingleton<ChangeFeed>().AddSingleton<LiveTopics>().AddSingleton<LiveFeed>();

    public static IServiceCollection AddTopic<T>(this IServiceCollection services)
        where T : class, ITopic => services.AddSingleton<ITopic, T>();

    public static IServiceCollection AddTopic(this IServiceCollection services, Func<IServiceProvider, ITopic> create) => services.AddSingleton(create);

    public static IServiceCollection AddTopicFamily<T>(this IServiceCollection services)
        where T : class, ITopicFamily => services.AddSingleton<T>().AddSingleton<ITopicFamily>(provider => provider.GetRequiredService<T>());

    /// <param name="tell">What operators are told of an event of the replicated state; null: nothing.</param>
    public static IServiceCollection AddNotices(this IServiceCollection services, Func<StateEvent, Notice?> tell) => services.AddSingleton(new NoticeSource((change, report) =>
    {
        for (var i = 0; i < change.Events.Count; i++)
        {
            if (tell(change.Events[i]) is { } notice)
            {
                report(change.Times[i], notice);
            }
        }
    }));
}
