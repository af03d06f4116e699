using System.Text.Json;

namespace Quorate.Gateway.Tests.Access.Leaks;

public sealed partial class PlantedWorld
{
    /// <summary>
    /// Fills the fields in which an application can describe a job. A field that is never a name gets a single word.
    /// </summary>
    private async Task PlantFreeTextAsync(string team)
    {
        var queue = Name(team, "mail");
        var bullMq = $"bull:{Name(team, "render")}";
        var bull = $"bull:{Name(team, "legacy")}";
        var repeatable = $"{Text("repeatable")}:::1000";
        var sidekiq = Json(new
        {
            jid = "5", @class = "Wrapper", queue, args = (int[])[], wrapped = Text("wrapped"),
            display_class = Payload(team, "display"), tags = (string[])[Payload(team, "tag")],
        });
        var process = Json(new { identity = "web", queues = (string[])[queue], tag = Text("process") });
        var celery = Json(new
        {
            body = "",
            headers = new { id = "1", task = "send", shadow = Payload(team, "shadow"),
                argsrepr = Payload(team, "repr") },
            properties = new { delivery_tag = "1" },
        });
        var rq = $"{MarkOf(team)}-job";
        object[][] commands =
        [
            ["LPUSH", $"queue:{queue}", sidekiq], ["SADD", "processes", queue], ["HSET", queue, "info", process],
            ["HSET", $"{queue}:work", "thread", Json(new { queue, payload = sidekiq })],

            ["HSET", $"{bullMq}:1", "name", Text("name"), "progress", Payload(team, "progress")],
            ["HSET", $"{bullMq}:2", "name", Text("child"), "parentKey", $"{bullMq}:1"],
            ["HSET", $"{bullMq}:1:processed", $"{bullMq}:2", "1"],
            ["HSET", $"{bullMq}:4", "name", Text("active"), "data", "1"], ["LPUSH", $"{bullMq}:active", "4"],
            ["ZADD", $"{bullMq}:repeat", 4e12, "nightly"], ["HSET", $"{bullMq}:repeat:nightly", "name", Text("scheduled")],

            ["SET", $"{bull}:id", 1], ["ZADD", $"{bull}:repeat", 4e12, repeatable],
            ["HSET", $"{bull}:repeat:a:4000000000000", "name", Text("repeatable"), "data", "1"],
            ["ZADD", $"{bull}:delayed", 4e12, "repeat:a:4000000000000"],

            ["SADD", "rq:queues", $"rq:queue:{queue}"], ["ZADD", $"rq:failed:{queue}", -1, rq],
            ["HSET", $"rq:job:{rq}", "origin", queue, "status", "failed", "description", $"{Payload(team, "call")}()"],
            ["SADD", "rq:workers", $"rq:worker:{queue}"],
            ["HSET", $"rq:worker:{queue}", "queues", queue, "current_job", rq],

            ["SADD", "_kombu.binding.celery", $"{Name(team, "tasks")}::{NameOf(team, "tasks")}"],
            ["LPUSH", NameOf(team, "tasks"), celery],
        ];
        foreach (var command in commands)
        {
            await Redis.ExecuteAsync((string)command[0], command[1..]);
        }

        string Text(string kind) => $"For {Payload(team, kind)}";

        static string Json(object value) => JsonSerializer.Serialize(value);
    }
}
