using System.Text;
using Quorate.Gateway.Backends.Redis.Jobs.Editing;

namespace Quorate.Gateway.Backends.Redis.Jobs.Celery;

/// <param name="Exchange">The empty exchange lets Celery restore a message to its queue without a binding.</param>
internal sealed record CeleryRoute(string RoutingKey, object Priority, string Exchange = "");

/// <summary>The envelope of tasks, events, commands and replies.</summary>
internal static class CeleryMessage
{
    private const string Json = "application/json";

    public static string Write(string id, CeleryRoute route, object headers, string body)
    {
        var message = new Dictionary<string, object>
        {
            ["body"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(body)),
            ["content-encoding"] = "utf-8",
            ["content-type"] = Json,
            ["headers"] = headers,
            ["properties"] = new
            {
                correlation_id = id,
                delivery_mode = 2,
                delivery_info = new { exchange = route.Exchange, routing_key = route.RoutingKey },
                priority = route.Priority,
                body_encoding = "base64",
                delivery_tag = id,
            },
        };
        return IJobEditor.Json(message);
    }

    /// <returns>An undefined element if the body is not JSON. A pickle is never decoded.</returns>
    public static JsonElement BodyOf(JsonElement message)
    {
        if (message.TextOf("content-type") != Json)
        {
            return default;
        }

        return PythonJson.Parse(JobData.FromBase64(message.TextOf("body")));
    }
}
