using Quorate.Gateway.Backends.Redis.Jobs.Bull;
using Quorate.Gateway.Backends.Redis.Jobs.BullMq;
using Quorate.Gateway.Backends.Redis.Jobs.Celery;
using Quorate.Gateway.Backends.Redis.Jobs.Hangfire;
using Quorate.Gateway.Backends.Redis.Jobs.Rq;
using Quorate.Gateway.Backends.Redis.Jobs.Sidekiq;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis.Jobs;

/// <summary>A job library before its prefixes are known.</summary>
/// <param name="Separator">What the library appends to a configured prefix.</param>
internal sealed record JobLibraryKind(
    string Name, string Separator, string[] Defaults, Func<JobStore, string[], IEnumerable<IJobLibrary>> Open)
{
    public static readonly JobLibraryKind[] All =
    [
        new(JobLibraries.BullMq, ":", ["bull:", "{bull}:"], (store, prefixes) => [new BullMqLibrary(store, prefixes)]),
        new(JobLibraries.Bull, ":", ["bull:", "{bull}:"], (store, prefixes) => [new BullLibrary(store, prefixes)]),
        new(JobLibraries.Sidekiq, ":", [""], (store, prefixes) => prefixes.Select(prefix => new SidekiqLibrary(store, prefix))),
        new(JobLibraries.Celery, "", [""], (store, prefixes) => prefixes.Select(prefix => new CeleryLibrary(store, prefix))),
        new(JobLibraries.Rq, ":", ["rq:"], (store, prefixes) => prefixes.Select(prefix => new RqLibrary(store, prefix))),
        new(JobLibraries.Hangfire, "", ["{hangfire}:", "hangfire:"], (store, prefixes) => prefixes.Select(prefix => new HangfireLibrary(store, prefix))),
    ];

    /// <summary>The defaults, and those in the option <c>jobs</c>.</summary>
    public string[] PrefixesIn(ConnectionString address) =>
    [
        .. Defaults.Union(address.List("jobs").Select(entry => JobData.After(entry, Name + ":")).OfType<string>()
            .Select(prefix => prefix.EndsWith(Separator, StringComparison.Ordinal) ? prefix : prefix + Separator)),
    ];
}
