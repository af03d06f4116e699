using System.Text.Encodings.Web;

namespace Quorate.Gateway.Backends.Redis.Jobs.Editing;

/// <summary>
/// Writes jobs with data from a user, in the format of one library. Data has the form of a job's <c>arguments</c>.
/// </summary>
internal interface IJobEditor
{
    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Lua after the library's script. It defines <c>add(given)</c>, which records the writes of a new job.</summary>
    string AddScript { get; }

    /// <summary>Lua statements that store <c>given.value</c> in a failed job. Null if the library keeps no failed jobs.</summary>
    string? EditScript { get; }

    /// <summary>What a new job lacks, because the application's producer does not create it.</summary>
    string AddConsequence { get; }

    /// <summary>The options that tie a job to its own run, schedule or relatives. A copy has all others.</summary>
    string[] OwnOptions { get; }

    static string Json(object value) => JsonSerializer.Serialize(value, Unescaped);

    /// <summary>The name that the library's users know for a stored option.</summary>
    string PublicNameOf(string option) => option;

    /// <returns>The job's id, and the value of <c>given</c> in the script.</returns>
    /// <exception cref="InvalidArgumentException">The library cannot run a job with this name or data.</exception>
    (string Id, object Given) Create(NewJob job);

    /// <returns>The value of <c>given.value</c> in the script.</returns>
    /// <exception cref="InvalidArgumentException">The library cannot run the job with this data.</exception>
    string Correct(Job job, JsonElement data, DateTimeOffset now) => IJobEditor.Json(data);
}

/// <param name="Nonce">The source of the job's id.</param>
/// <param name="Name">The given name, or else that of the template.</param>
/// <param name="Template">An existing job that names the code to run.</param>
internal sealed record NewJob(JobQueue Queue, Guid Nonce, string? Name, JsonElement Data, Job? Template)
{
    /// <summary>The options that are copied from the template.</summary>
    public Dictionary<string, JsonElement> Options { get; } =
        Template?.Options.Where(option => !Queue.Library.Editor!.OwnOptions.Contains(option.Key)).ToDictionary() ?? [];

    public string RequiredName =>
        Name ?? throw new InvalidArgumentException("jobName", $"'jobName' is required for {Queue.Library.Title}.");

    /// <summary>Adds the copied options to the members of the new job.</summary>
    public Dictionary<string, object> OptionsWith(Dictionary<string, object> members)
    {
        foreach (var (name, value) in Options)
        {
            members.TryAdd(name, value);
        }

        return members;
    }
}
