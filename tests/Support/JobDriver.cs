using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;

namespace Quorate.Testing;

/// <summary>What a job library itself reports for a queue. Null is a value that it does not record.</summary>
internal sealed record JobCounts(long? Ready, long? Delayed, long? Active, long? Failed, bool? IsPaused, int? Workers);

/// <summary>
/// A real job library with the queue <c>mail</c>. A job has a label and an error. It throws that error while <see cref="IsBroken"/>. Otherwise it appends
/// both to <see cref="Runs"/>. A job whose label begins with <c>hold</c> first waits while <see cref="IsHolding"/>.
/// A label can end with padding from a <c>~</c>, which the run omits.
/// </summary>
internal abstract class JobDriver : IAsyncDisposable
{
    /// <summary>A job that is due within a second.</summary>
    public const string Soon = "soon";

    /// <summary>A job that the library retries once, after a delay.</summary>
    public const string Backoff = "backoff";

    /// <summary>A job for which a second one, <c>parent of</c> and the label, waits. Only for BullMQ and Hangfire.</summary>
    public const string Flow = "flow";

    /// <summary>A yearly schedule with the label as its name. Only for Bull and BullMQ.</summary>
    public const string Schedule = "schedule";

    public bool IsBroken { set => Flag("broken", value); }

    public bool IsHolding { set => Flag("hold", value); }

    /// <summary>One line <c>label|error</c> for each successful run.</summary>
    public string[] Runs => File.Exists(Path.Combine(Folder, "runs")) ? File.ReadAllLines(Path.Combine(Folder, "runs")) : [];

    /// <summary>The working directory of the jobs.</summary>
    protected string Folder { get; } = Directory.CreateTempSubdirectory("quorate-jobs-").FullName;

    /// <param name="priority">Only for Bull and BullMQ.</param>
    /// <returns>The job's id.</returns>
    public abstract Task<string> AddAsync(string label, string error = "", bool isDelayed = false, int priority = 0);

    public abstract Task AddVariantAsync(string variant, string label, string error);

    public abstract Task<JobCounts> CountAsync();

    public abstract Task StartWorkerAsync();

    public abstract Task StopWorkerAsync();

    public virtual ValueTask DisposeAsync()
    {
        Directory.Delete(Folder, recursive: true);
        return ValueTask.CompletedTask;
    }

    private void Flag(string name, bool isSet)
    {
        if (isSet)
        {
            File.WriteAllText(Path.Combine(Folder, name), "");
        }
        else
        {
            File.Delete(Path.Combine(Folder, name));
        }
    }
}

/// <summary>Runs a program of <c>tests/JobDrivers</c>. It reads one JSON request per line, and prints <c>reply</c> and a JSON value for each.</summary>
internal sealed class ScriptedJobDriver : JobDriver
{
    public const string BullMq5 = "bullmq5";
    public const string BullMq6 = "bullmq6";
    public const string Bull = "bull";
    public const string Sidekiq = "sidekiq";
    public const string Celery = "celery";
    public const string Rq = "rq";

    /// <summary>Where <c>test.sh</c> installs the npm packages.</summary>
    private static readonly string Packages = Path.Combine(
        Environment.GetEnvironmentVariable("QUORATE_TEST_CACHE") ?? Path.Combine(
            Environment.GetEnvironmentVariable("XDG_CACHE_HOME") ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".cache"),
            "quorate-tests"),
        "job-libraries");

    private readonly Process _process;
    private readonly ConcurrentQueue<string?> _errors = [];

    /// <param name="prefix">Only for Bull, BullMQ and Celery. For BullMQ, a hash tag means that the server is a cluster.</param>
    public ScriptedJobDriver(string library, int port, string prefix = "bull")
        : this(library, null, [library, $"{port}", prefix])
    {
    }

    /// <param name="ownScript">Replaces the library's usual program.</param>
    public ScriptedJobDriver(string library, string? ownScript, string[] arguments)
    {
        var (program, script) = library switch
        {
            Sidekiq => ("ruby", "sidekiq_driver.rb"),
            Celery or Rq => (Python, "python_driver.py"),
            _ => ("node", "bull_driver.mjs"),
        };
        _process = Process.Start(new ProcessStartInfo(program, [PathOf(ownScript ?? script), .. arguments])
        {
            WorkingDirectory = Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["JOB_LIBRARIES"] = Packages, ["PYTHONDONTWRITEBYTECODE"] = "1", ["LC_ALL"] = "C.UTF-8" },
        })!;
        _process.ErrorDataReceived += (_, line) => _errors.Enqueue(line.Data);
        _process.BeginErrorReadLine();
    }

    public static string Python => Environment.GetEnvironmentVariable("JOB_PYTHON") ?? "/usr/bin/python3";

    public static string PathOf(string script)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!Directory.Exists(Path.Combine(root.FullName, "tests", "JobDrivers")))
        {
            root = root.Parent ?? throw new DirectoryNotFoundException("tests/JobDrivers");
        }

        return Path.Combine(root.FullName, "tests", "JobDrivers", script);
    }

    /// <summary>Why a test of this library is skipped; null when it runs.</summary>
    public static string? WhyMissing(string library) => LocalServer.WhyMissing("redis-server") ?? library switch
    {
        Sidekiq => LocalServer.WhyMissing("sidekiq"),
        Celery or Rq => LocalServer.WhySkipped($"python3-{library}", Directory.Exists($"/usr/lib/python3/dist-packages/{library}"), isServer: false),
        _ => Directory.Exists(Path.Combine(Packages, "node_modules", library)) ? null : $"{library} is not installed. ./test.sh installs it with npm",
    };

    public override async Task<string> AddAsync(string label, string error = "", bool isDelayed = false, int priority = 0) =>
        (await CallAsync(new { command = "add", label, error, isDelayed, priority })).ToString();

    public override Task AddVariantAsync(string variant, string label, string error) => CallAsync(new { command = variant, label, error });

    public override async Task<JobCounts> CountAsync() => (await CallAsync(new { command = "counts" })).Deserialize<JobCounts>(JsonSerializerOptions.Web)!;

    public override Task StartWorkerAsync() => CallAsync(new { command = "start" });

    public override Task StopWorkerAsync() => CallAsync(new { command = "stop" });

    public async Task<JsonElement> CallAsync(object request)
    {
        await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(request));
        while (await _process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2)) is { } line)
        {
            if (line.StartsWith("reply ", StringComparison.Ordinal))
            {
                return JsonElement.Parse(line["reply ".Length..]);
            }
        }

        _process.WaitForExit(TimeSpan.FromSeconds(5));
        throw new InvalidOperationException($"The driver has exited: {string.Join('\n', _errors)}");
    }

    public override ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit(TimeSpan.FromMinutes(1));
        _process.Dispose();
        return base.DisposeAsync();
    }
}
