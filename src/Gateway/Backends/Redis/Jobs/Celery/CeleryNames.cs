using Quorate.Gateway.Backends.Adapters;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <summary>The keys and channels of the one Celery application that a system watches.</summary>
/// <param name="Prefix">The broker's <c>global_keyprefix</c>.</param>
/// <param name="ResultPrefix">What precedes the id of a task in the key and the channel of its result.</param>
internal sealed record CeleryNames(string Prefix, int Database, int ResultDatabase, string ResultPrefix)
{
    /// <summary>What the keys that the gateway writes begin with, after the prefix.</summary>
    public const string OwnKeys = "quorate:celery:";

    /// <summary>The same for the lists that workers write their replies to.</summary>
    public const string OwnReplies = "celery-quorate-";

    public string Own => Prefix + OwnKeys;

    /// <summary>Precedes the id of a task in the key of its failure.</summary>
    public string Failures => Own + "failure:";

    /// <summary>The queues that have failures, scored by the time of the last.</summary>
    public string FailedQueues => Own + "queues";

    public string Bindings => Prefix + "_kombu.binding.";

    public string Commands => $"{Prefix}/{Database}.celery.pidbox";

    public string EventPattern => KeyPattern.Starting($"{Prefix}/{Database}.celeryev");

    public string ResultPattern => KeyPattern.Starting(ResultPrefix);

    /// <summary>Identifies the result backend in the record of a failure.</summary>
    public string Backend => $"{ResultDatabase}:{ResultPrefix}";

    /// <returns>Null if the connection string does not allow watching.</returns>
    public static CeleryNames? Of(ConnectionString address)
    {
        if (!address.List("allow").Contains(SystemCapabilities.WatchCelery))
        {
            return null;
        }

        var prefixes = address.List("jobs").Select(entry => JobData.After(entry, JobLibraries.Celery + ":"));
        var prefix = prefixes.OfType<string>().FirstOrDefault("");
        var database = address.Path ?? "0";
        var results = (address["results"] ?? database).Split(':', 2);
        var resultPrefix = results.ElementAtOrDefault(1) ?? prefix;

        // Celery separates the result backend's global_keyprefix in this way.
        if (resultPrefix is [.., not (':' or '_' or '-' or '.')])
        {
            resultPrefix += "_";
        }

        return new(prefix, NumberOf(database), NumberOf(results[0]), resultPrefix + "celery-task-meta-");
    }

    /// <param name="name">A key without the prefix.</param>
    public static bool IsOwn(string name) =>
        name.StartsWith(OwnKeys, StringComparison.Ordinal)
        || (name.StartsWith(OwnReplies, StringComparison.Ordinal) && name.EndsWith(".pidbox", StringComparison.Ordinal));

    public string FailedOf(string queue) => $"{Own}failed:{queue}";

    private static int NumberOf(string database) => int.Parse(database, CultureInfo.InvariantCulture);
}
