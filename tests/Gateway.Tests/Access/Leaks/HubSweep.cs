using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;
using Microsoft.AspNetCore.SignalR;
using Microsoft.AspNetCore.SignalR.Client;
using Quorate.Server.Platform.Live;
using static Quorate.Gateway.Tests.Access.Leaks.PlantedWorld;

namespace Quorate.Gateway.Tests.Access.Leaks;

/// <summary>Every method of the hub and every live topic, with arguments that name planted objects. The methods are found by reflection.</summary>
internal sealed class HubSweep(PlantedWorld world, string[] systems)
{
    private static readonly ParallelOptions Several = new() { MaxDegreeOfParallelism = 16 };

    /// <param name="mayWrite">Whether the caller could change the planted objects. The methods that take a request or delete are then left out.</param>
    public async Task<List<Reply>> SendAsync(string token, bool mayWrite)
    {
        await using var hub = new HubConnectionBuilder()
            .WithUrl(new Uri(world.Gateway.Address, Routes.Hub), options => options.AccessTokenProvider = () => Task.FromResult<string?>(token))
            .Build();
        await hub.StartAsync();
        var calls = typeof(LiveHub).GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(method => method.GetBaseDefinition() == method && !(mayWrite && Writes(method)))
            .SelectMany(ArgumentsOf, (method, arguments) => (Method: method, Arguments: arguments));
        var replies = new ConcurrentQueue<Reply>();
        await Parallel.ForEachAsync(calls, Several, async (call, _) => replies.Enqueue(await CallAsync(hub, call.Method, call.Arguments)));
        return [.. replies];
    }

    private static bool Writes(MethodInfo method) =>
        method.Name.StartsWith("Delete", StringComparison.Ordinal) || method.GetParameters().Any(parameter => parameter.Name == "request");

    private static async Task<Reply> CallAsync(HubConnection hub, MethodInfo method, object?[] arguments)
    {
        var request = $"{method.Name} {JsonSerializer.Serialize(arguments)}";
        var text = "";
        using var end = new CancellationTokenSource(Eventually.Deadline);
        try
        {
            if (method.ReturnType.IsAssignableTo(typeof(Task)))
            {
                return new(request, true, $"{await hub.InvokeCoreAsync<JsonElement?>(method.Name, arguments, end.Token)}");
            }

            await foreach (var message in hub.StreamAsyncCore<JsonElement>(method.Name, arguments, end.Token))
            {
                if (text.Length == 0)
                {
                    end.CancelAfter(ReadSweep.StreamTime);
                }

                text += message.GetRawText();
            }
        }
        catch (HubException error)
        {
            // Any other error means that the arguments did not reach the method.
            Assert.True(error.Message.Contains(nameof(HubException), StringComparison.Ordinal), $"{request}: {error.Message}");
            return new(request, text.Length > 0, text + error.Message);
        }
        catch (OperationCanceledException) when (text.Length > 0)
        {
            // The stream has been read for long enough.
        }

        return new(request, true, text);
    }

    private IEnumerable<object?[]> ArgumentsOf(MethodInfo method)
    {
        IEnumerable<object?[]> lists = [[]];
        foreach (var parameter in method.GetParameters().Where(parameter => parameter.ParameterType != typeof(CancellationToken)))
        {
            lists = lists.SelectMany(list => ValuesOf(parameter, list), (list, value) => (object?[])[.. list, value]);
        }

        return lists;
    }

    private IEnumerable<object?> ValuesOf(ParameterInfo parameter, object?[] earlier)
    {
        if (parameter.ParameterType == typeof(string) && parameter.Name != "since" && earlier is [string system])
        {
            var names = world.Sweep.ObjectsOf(system == Sealed ? RedisSystem : system);
            var isWrite = Writes((MethodInfo)parameter.Member);
            return parameter.Name == "channel" ? [NameOf(Red, "channel")] : names.Where(name => !isWrite || name == NameOf(Red, "string"));
        }

        return parameter.Name switch
        {
            "system" => systems,
            "topics" => AllTopics().Select(topic => new[] { topic }),
            "options" => [new { position = "earliest" }],
            "request" => [new { value = "1" }, new { value = "1", expected = "2" }, new { owner = "a", fencingToken = 1 }, new { owner = "a" }],
            "collection" => [NameOf(Red, "own"), NameOf(Blue, "own")],
            "resumeFrom" or "encoding" or "since" => [null],
            _ => throw new InvalidOperationException($"There is no argument for '{parameter.Name}' of {parameter.Member.Name}."),
        };
    }

    private IEnumerable<string> AllTopics()
    {
        string[] parameters = ["", "#", Red, NameOf(Red, "own"), NameOf(Blue, "own"), Blue, .. SystemFacets.All, .. PlantedWorld.Systems];
        var families = world.Gateway.Service<IEnumerable<ITopicFamily>>().ToList();
        Assert.All(families, family => Assert.Contains(parameters, family.Accepts));
        var topics = Topics.All.Union(families.SelectMany(family => parameters.Where(family.Accepts), (family, parameter) => family.Prefix + parameter));

        // An unfiltered view also has the lock holders of the other systems, which the administrator may read.
        return systems is [Sealed] ? topics.Select(OfSealedSystem) : topics;

        static string OfSealedSystem(string topic) =>
            topic.StartsWith(Topics.SystemRows, StringComparison.Ordinal) ? $"{topic}?system={Sealed}" : topic;
    }
}
