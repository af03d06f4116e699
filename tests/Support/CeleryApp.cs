using System.Text.Json;

namespace Quorate.Testing;

/// <summary>
/// A real Celery application with the default queue <c>mail</c>. The first argument of a task is its label. A task
/// whose label begins with <c>bad</c> fails while <see cref="JobDriver.IsBroken"/>.
/// </summary>
/// <param name="settings">Celery's settings, under their own names.</param>
internal sealed class CeleryApp(int port, object settings) : IAsyncDisposable
{
    public const string Prefork = "--pool=prefork";
    public const string Solo = "--pool=solo";
    public const string Events = "--task-events";

    /// <summary>A task with <c>ignore_result</c>.</summary>
    public const string Ignored = "ignored";

    /// <summary>A task that Celery retries twice.</summary>
    public const string Retried = "retried";

    public ScriptedJobDriver Driver { get; } =
        new(ScriptedJobDriver.Celery, "celery_driver.py", [$"{port}", JsonSerializer.Serialize(settings)]);

    /// <param name="data">The JSON of the second argument.</param>
    /// <param name="options">Those of <c>apply_async</c>.</param>
    /// <param name="then">The label of a second task in a chain.</param>
    /// <returns>The id of the first task.</returns>
    public async Task<string> SendAsync(
        string label, string task = "send", string data = "null", object? options = null, string? then = null)
    {
        var args = $"[{JsonSerializer.Serialize(label)}, {data}]";
        var request = new { command = "send", task, args, kwargs = """{"lang": "de"}""", options = options ?? new { }, then };
        return $"{await Driver.CallAsync(request)}";
    }

    /// <summary>The worker's full name is <c>name@test</c>.</summary>
    public Task StartAsync(string name, params string[] options)
    {
        string[] arguments = [$"--hostname={name}@test", "--concurrency=1", .. options];
        return Driver.CallAsync(new { command = "start", name, arguments });
    }

    public Task StopAsync(string name) => Driver.CallAsync(new { command = "stop", name });

    public Task KillAsync(string name) => Driver.CallAsync(new { command = "kill", name });

    public ValueTask DisposeAsync() => Driver.DisposeAsync();
}
