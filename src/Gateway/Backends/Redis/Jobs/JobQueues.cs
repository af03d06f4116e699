using Quorate.Gateway.Adapters;

namespace Quorate.Gateway.Redis;

/// <summary>The job queues of one Redis.</summary>
internal sealed class JobQueues : IJobKeys
{
    public IReadOnlyList<string> Patterns { get; } = ["*:meta", "*bull*:id", "*_kombu.binding.*"];

    public Task RecognizeAsync(RedisNode primary, IReadOnlyCollection<string> scanned, Reading reading) => Task.CompletedTask;

    public bool Owns(string key) => false;
}
