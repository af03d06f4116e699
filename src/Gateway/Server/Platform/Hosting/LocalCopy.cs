using Quorate.Node.Storage;
using Quorate.Server.Platform.Stored;

namespace Quorate.Server.Platform.Hosting;

/// <summary>An immutable value that is also stored in a file. If the disk fails, the value in memory still applies.</summary>
internal sealed class LocalCopy<T>
    where T : class
{
    private const int RetryMs = 1000;

    private readonly Lock _gate = new();
    private readonly string _file;
    private readonly Action<Exception> _report;
    private readonly JsonSerializerOptions _json;
    private volatile T _value;
    private byte[] _written;

    /// <summary>Whether the file has content that could not be read. No write replaces it until it has been renamed.</summary>
    private bool _mustKeep;

    /// <summary>Null unless the last write failed.</summary>
    private long? _retryAt;

    /// <param name="report">Receives a failed read, and the first of consecutive failed writes.</param>
    /// <param name="isIntact">Checks what the file contains. A value that fails is reported and replaced by <paramref name="empty"/>.</param>
    /// <param name="isDisposable">Whether the file is only a cache, which is replaced if it cannot be read.</param>
    /// <remarks>
    /// Any other file that cannot be read is kept under another name. See <see cref="UnreadableRecords"/>.
    /// </remarks>
    public LocalCopy(
        string file, T empty, Action<Exception> report, Predicate<T>? isIntact = null,
        JsonSerializerOptions? json = null, bool isDisposable = false)
    {
        (_file, _report, _value, _json) = (file, report, empty, json ?? StoredJson.Options);
        var isUnreadable = false;
        try
        {
            if (File.Exists(file))
            {
                _value = JsonSerializer.Deserialize<T>(File.ReadAllBytes(file), _json) is { } read && isIntact?.Invoke(read) != false
                    ? read
                    : throw new JsonException("The file is corrupt.");
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException)
        {
            report(error);
            _mustKeep = !isDisposable;
            isUnreadable = true;
        }

        _written = isUnreadable && isDisposable ? [] : JsonSerializer.SerializeToUtf8Bytes(_value, _json);
        if (isUnreadable)
        {
            Write();
        }
    }

    public T Value => _value;

    /// <summary>Replaces the value atomically, and writes the file if its content changes. Also retries a failed write.</summary>
    /// <param name="change">Returns its argument if nothing has changed, which avoids serializing the value.</param>
    public void Update(Func<T, T> change)
    {
        lock (_gate)
        {
            var before = _value;
            _value = change(before);
            if (!ReferenceEquals(before, _value) || Environment.TickCount64 >= _retryAt)
            {
                Write();
            }
        }
    }

    /// <summary>Keeps the present file under another name, and continues with the part of it that is intact.</summary>
    public void Salvage(T intact)
    {
        lock (_gate)
        {
            _mustKeep = true;
            Update(_ => intact);
        }
    }

    private void Write()
    {
        try
        {
            if (_mustKeep && File.Exists(_file))
            {
                UnreadableRecords.Keep(_file);
            }

            _mustKeep = false;
            var json = JsonSerializer.SerializeToUtf8Bytes(_value, _json);
            if (_retryAt is not null || !json.AsSpan().SequenceEqual(_written))
            {
                DurableFile.CreateDirectory(Path.GetDirectoryName(_file)!);
                DurableFile.Replace(_file, json);
                (_written, _retryAt) = (json, null);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or DataDirectoryException)
        {
            if (_retryAt is null)
            {
                _report(error);
            }

            _retryAt = Environment.TickCount64 + RetryMs;
        }
    }
}
