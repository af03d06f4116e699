using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Live;

/// <summary>A form that acts in the region chosen in its <see cref="Components.Controls.RegionField"/>.</summary>
public abstract class RegionalForm : RegionalComponent
{
    /// <summary>The user's choice; null is the region of the scope.</summary>
    protected string? Region { get; set; }

    /// <summary>The region in which the form acts; null if there is only one.</summary>
    protected string? TargetRegion => Region ?? Scope.Id ?? (Settings.Value.Regions is [var own, ..] ? own : null);

    protected new QuorateClient Client => Region is null ? base.Client : base.Client.In(Region);

    protected new Curl Curl => Region is null ? base.Curl : base.Curl.In(Region);

    [Inject]
    private IOptions<DashboardOptions> Settings { get; set; } = default!;

    /// <summary>An address of the console in the form's region, unless it names one itself.</summary>
    protected new string Here(string address) => ShownRegion.Keep(address, TargetRegion);
}
