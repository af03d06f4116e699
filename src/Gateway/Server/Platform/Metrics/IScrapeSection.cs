using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Platform.Metrics;

/// <summary>Metric families that are written for each scrape instead of being collected from instruments.</summary>
internal interface IScrapeSection
{
    /// <returns>What the caller may read, in text that is valid in both the Prometheus format and OpenMetrics.</returns>
    string TextFor(Rights rights);
}
