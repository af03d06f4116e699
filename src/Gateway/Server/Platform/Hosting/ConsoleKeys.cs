using System.Xml;
using System.Xml.Linq;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Server.Platform.Hosting;

/// <summary>
/// The keys that protect what the console leaves in browsers, in files that outlive the process. What the disk does not take, as when it is full, is kept in memory
/// and written when the keys are next read, within a day. Should the process end before that, open pages load anew.
/// </summary>
internal sealed partial class ConsoleKeys(DirectoryInfo directory, ILoggerFactory loggers) : FileSystemXmlRepository(directory, loggers)
{
    private readonly ILogger _logger = loggers.CreateLogger("Quorate.Console");
    private readonly Dictionary<string, XElement> _unwritten = [];
    private readonly FaultNews _news = new();

    /// <summary>Beats when there is another key, here or in the cluster.</summary>
    public Pulse Changed { get; } = new();

    public bool Contains(Guid id)
    {
        lock (_unwritten)
        {
            return _unwritten.ContainsKey($"key-{id}") || File.Exists(Path.Combine(Directory.FullName, $"key-{id}.xml"));
        }
    }

    public override IReadOnlyCollection<XElement> GetAllElements()
    {
        lock (_unwritten)
        {
            foreach (var (name, key) in _unwritten)
            {
                if (Tried(() => Write(key, name)) is null)
                {
                    _unwritten.Remove(name);
                }
            }

            IReadOnlyCollection<XElement> written = [];
            Tried(() => written = [.. Directory.EnumerateFiles("*.xml").Select(Read).OfType<XElement>()]);

            // The framework rejects the whole key ring if a key appears twice, as after a file was copied.
            // A revocation has no id.
            var all = written.Concat(_unwritten.Values);
            return [.. all.DistinctBy(element => element.Attribute("id")?.Value ?? element.ToString())];
        }
    }

    public override void StoreElement(XElement element, string friendlyName)
    {
        lock (_unwritten)
        {
            if (Tried(() => Write(element, friendlyName)) is { } error)
            {
                _unwritten[friendlyName] = element;
                NotWritten(_logger, Directory.FullName, error.Message);
            }
        }

        Changed.Beat();
    }

    private void Write(XElement key, string name)
    {
        if (name.Length == 0 || !name.All(each => char.IsAsciiLetterOrDigit(each) || each is '-' or '_'))
        {
            name = Guid.NewGuid().ToString();
        }

        // The framework would create the directory with its parent's ACL, and would sync nothing.
        using var contents = new MemoryStream();
        key.Save(contents);
        Disk.CreateDirectory(Directory.FullName);
        DurableFile.Replace(Path.Combine(Directory.FullName, $"{name}.xml"), contents.ToArray());
    }

    /// <returns>Null when the file is damaged, as after a loss of power: the other keys stay good.</returns>
    private XElement? Read(FileInfo file)
    {
        try
        {
            using var stream = Disk.OpenRead(file.FullName);
            return XElement.Load(stream);
        }
        catch (Exception error) when (error is XmlException or IOException or UnauthorizedAccessException)
        {
            if (_news.IsNews(file.Name))
            {
                NotRead(_logger, file.FullName, error.Message);
            }

            return null;
        }
    }

    /// <returns>What the disk said against it.</returns>
    private static Exception? Tried(Action use)
    {
        try
        {
            use();
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return error;
        }
    }

    [LoggerMessage(3230, LogLevel.Warning,
        "The console's session keys cannot be written to {Directory} and stay in memory: {Problem} Free disk space, or check the directory's owner.")]
    private static partial void NotWritten(ILogger logger, string directory, string problem);

    [LoggerMessage(3231,
        LogLevel.Warning, "The console's session key {File} cannot be read and is ignored: {Problem} Delete the file. Some users may have to sign in again.")]
    private static partial void NotRead(ILogger logger, string file, string problem);
}
