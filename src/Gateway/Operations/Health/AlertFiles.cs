using Quorate.Server.Platform.Hosting;

namespace Quorate.Gateway.Operations.Health;

/// <summary>Opens the files in <c>alert-state</c>, which hold what a region's alerts need while the replicated state is unavailable.</summary>
internal sealed partial class AlertFiles(Region region, ILogger<AlertFiles> logger)
{
    public LocalCopy<T> Open<T>(string name, T empty)
        where T : class
    {
        var file = Path.Combine(region.Options.DataDirectory, "alert-state", $"{name}.json");
        return new(file, empty, error => Unusable(logger, file, error.Message));
    }

    [LoggerMessage(3395, LogLevel.Warning, "Cannot read or write {File}: {Problem} Its alert rules, silences or acknowledgements do not survive a restart.")]
    private static partial void Unusable(ILogger logger, string file, string problem);
}
