namespace Quorate.Dashboard.Components.Pages.Kafka;

/// <summary>A topic or a group of an attached Kafka, or a Redis stream. It is read after each poll of its system.</summary>
public abstract class KafkaDetail<TView> : NamedComponent<TView>
    where TView : class
{
    [Parameter, EditorRequired]
    public required string SystemName { get; set; }

    [Parameter]
    public string? ViewName { get; set; }

    protected override string? FollowedSystem => SystemName;

    /// <summary>Null until it has been read, and if there is no such system.</summary>
    protected SystemView? Monitored { get; private set; }

    /// <summary>Whether the page shows the last known values.</summary>
    protected bool IsStale => Failure is not null || Monitored?.Freshness is not (SystemFreshness.Live or SystemFreshness.Partial);

    protected abstract Task<TView> DescribeAsync();

    protected sealed override async Task<TView> ReadAsync()
    {
        Monitored = Store.Systems.FirstOrDefault(IsNamed) ?? (await Client.ListSystemsAsync()).Items.FirstOrDefault(IsNamed);
        return Monitored is null || Name == "" ? null! : await DescribeAsync();

        bool IsNamed(SystemView system) => system.Name == SystemName;
    }
}
