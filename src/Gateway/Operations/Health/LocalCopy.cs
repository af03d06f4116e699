using Quorate.Gateway.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Gateway.Health;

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

/// <summary>An immutable value that is also stored in a file. If the disk fails, the value in memory still applies.</summary>
internal sealed class LocalCopy<T>
    where T : class
{
    private readonly Lock _gate = new();
    private readonly string _file;
    private readonly Action<Exception> _report;
    private volatile T _value;
    private byte[] _written;

    public LocalCopy(string file, T empty, Action<Exception> report)
    {
        (_file, _report, _value) = (file, report, empty);
        try
        {
            _value = File.Exists(file) ? JsonSerializer.Deserialize<T>(File.ReadAllBytes(file), ContractJson.Options) ?? empty : empty;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            report(error);
        }

        _written = JsonSerializer.SerializeToUtf8Bytes(_value, ContractJson.Options);
    }

    public T Value => _value;

    /// <summary>Replaces the value atomically, and writes the file if its content changes.</summary>
    public void Update(Func<T, T> change)
    {
        lock (_gate)
        {
            _value = change(_value);
            var json = JsonSerializer.SerializeToUtf8Bytes(_value, ContractJson.Options);
            if (json.AsSpan().SequenceEqual(_written))
            {
                return;
            }

            try
            {
                _written = json;
                DurableFile.CreateDirectory(Path.GetDirectoryName(_file)!);
                DurableFile.Replace(_file, json);
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException or DataDirectoryException)
            {
                _report(error);
            }
        }
    }
}
