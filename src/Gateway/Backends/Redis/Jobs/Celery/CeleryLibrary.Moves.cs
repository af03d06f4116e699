namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

internal sealed partial class CeleryLibrary
{
    /// <summary>
    /// A worker sends a retry, and restores an unacknowledged task, to the route in <c>delivery_info</c>. The empty
    /// exchange delivers to the queue that the routing key names, without a binding.
    /// </summary>
    public byte[] AddressTo(string key, byte[] job)
    {
        var message = JobData.Json(job);
        var properties = message.Member("properties");
        var route = properties.Member("delivery_info");
        var queue = QueueOfList(key);
        if (route.TextOf("exchange") == "" && route.TextOf("routing_key") == queue)
        {
            return job;
        }

        route = JobData.Json(route.With("exchange", JsonSerializer.SerializeToUtf8Bytes("")));
        var addressed = route.With("routing_key", JsonSerializer.SerializeToUtf8Bytes(queue));
        return message.With("properties", properties.With("delivery_info", addressed));
    }

    /// <summary>The name of a list can end with a separator and a priority.</summary>
    private string QueueOfList(string key)
    {
        var name = key[prefix.Length..];
        var separators = _known.Separators;
        if (separators.ContainsKey(name))
        {
            return name;
        }

        var bound = separators.Keys.FirstOrDefault(queue => ListsOf(queue, separators[queue]).Contains(key));
        return bound ?? name.Split(Separator)[0];
    }
}
