using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using Confluent.Kafka;

namespace Quorate.Gateway.Backends.Kafka.Worker;

/// <summary>
/// The functions of librdkafka that Confluent.Kafka binds but does not expose. Its internal names belong to the pinned version.
/// </summary>
internal static class NativeKafka
{
    public const BindingFlags Internal = BindingFlags.NonPublic | BindingFlags.Static;

    public static readonly Type Bindings =
        typeof(Handle).Assembly.GetType("Confluent.Kafka.Impl.Librdkafka", throwOnError: true)!;

    /// <summary>Stops a consumer's group activity, and keeps its connections. <c>Close</c> would destroy the client.</summary>
    public static void CloseGroup(Handle client) => Call("consumer_close", PointerOf(client));

    /// <summary>
    /// Reads the id of a topic. The public <c>DescribeTopics</c> needs the controller, and fails if a partition is offline.
    /// </summary>
    /// <returns>The cluster's id if the broker is from before Kafka 2.8, and has no topic ids. Null if it has neither.</returns>
    /// <exception cref="KafkaException">The broker does not respond, or does not know the topic.</exception>
    public static string? IdOf(IClient client, int broker, string topic)
    {
        var names = Call<nint>("TopicCollection_of_topic_names", new[] { topic }, (nuint)1);
        try
        {
            return Request(client.Handle, broker, "DescribeTopics", [names], TopicIdOf)
                ?? ClusterIdOf(client, broker);
        }
        finally
        {
            Call("TopicCollection_destroy", names);
        }
    }

    /// <returns>Null if the broker reports none.</returns>
    /// <exception cref="KafkaException">The broker does not respond.</exception>
    public static string? ClusterIdOf(IClient client, int broker) =>
        HasClusterId(client) ? Request(client.Handle, broker, "DescribeCluster", [], ClusterIdOf) : null;

    /// <summary>
    /// Check this before every DescribeCluster, because librdkafka crashes on a response without a cluster id. It waits
    /// only if the client has no metadata yet.
    /// </summary>
    public static bool HasClusterId(IClient client) => client.ClusterId(KafkaClient.BrokerTimeout) is not null;

    /// <summary>Requests the metadata of no topic from one broker, which needs no permission.</summary>
    /// <returns>True also in a cluster without an id, whose brokers cannot be checked.</returns>
    public static bool Responds(IClient client, int broker, TimeSpan timeout)
    {
        if (!HasClusterId(client))
        {
            return true;
        }

        try
        {
            Request(client.Handle, broker, "DescribeCluster", [], _ => null, timeout);
            return true;
        }
        catch (KafkaException error)
        {
            // An error from the broker is a response too.
            return !error.Error.IsLocalError || error.Error.Code == ErrorCode.Local_UnsupportedFeature;
        }
    }

    private static string? ClusterIdOf(nint result) =>
        Marshal.PtrToStringUTF8(Call<nint>("DescribeCluster_result_cluster_id", result));

    private static string? TopicIdOf(nint result)
    {
        object?[] arguments = [result, (nuint)0];
        var topics = Call<nint>("DescribeTopics_result_topics", arguments);
        if ((nuint)arguments[1]! == 0)
        {
            throw new KafkaException(ErrorCode.UnknownTopicOrPart);
        }

        var topic = Marshal.ReadIntPtr(topics);
        Check(Call<ErrorCode>("error_code", Call<nint>("TopicDescription_error", topic)));
        var id = Call<nint>("TopicDescription_topic_id", topic);
        var high = Call<long>("Uuid_most_significant_bits", id);
        var low = Call<long>("Uuid_least_significant_bits", id);
        return high == 0 && low == 0 ? null : $"{high:x16}{low:x16}";
    }

    /// <summary>Sends an admin request to one broker, and blocks until its result arrives.</summary>
    private static string? Request(
        Handle client, int broker, string name, object?[] arguments, Func<nint, string?> read, TimeSpan? timeout = null)
    {
        var handle = PointerOf(client);
        var operation = Enum.Parse(Bindings.GetNestedType("AdminOp", BindingFlags.NonPublic)!, name);
        var options = Call<nint>("AdminOptions_new", handle, operation);
        var queue = Call<nint>("queue_new", handle);
        nint result = 0;
        try
        {
            var reason = new StringBuilder(256);
            var timeoutMs = (nint)(timeout ?? KafkaClient.BrokerTimeout).TotalMilliseconds;
            Check(Call<ErrorCode>("AdminOptions_set_broker", options, broker, reason, (nuint)reason.Capacity));
            Check(Call<ErrorCode>("AdminOptions_set_request_timeout", options, timeoutMs, reason, (nuint)reason.Capacity));
            Call(name, [handle, .. arguments, options, queue]);

            // The library always delivers a result, at the latest when the request times out.
            result = Call<nint>("queue_poll", queue, Timeout.Infinite);
            Check(result == 0 ? ErrorCode.Local_TimedOut : Call<ErrorCode>("event_error", result));
            return read(result);
        }
        finally
        {
            Call("event_destroy", result);
            Call("queue_destroy", queue);
            Call("AdminOptions_destroy", options);
            GC.KeepAlive(client);
        }
    }

    private static nint PointerOf(Handle client)
    {
        var property = typeof(Handle).GetProperty("LibrdkafkaHandle", BindingFlags.NonPublic | BindingFlags.Instance)!;
        return ((SafeHandle)property.GetValue(client)!).DangerousGetHandle();
    }

    private static void Check(ErrorCode code)
    {
        if (code != ErrorCode.NoError)
        {
            throw new KafkaException(code);
        }
    }

    private static T Call<T>(string function, params object?[] arguments) => (T)Call(function, arguments)!;

    private static object? Call(string function, params object?[] arguments) =>
        Bindings.GetMethod(function, Internal)!.Invoke(null, arguments);
}
