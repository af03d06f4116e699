using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Quorate.Server.Platform.Permissions;
using Quorate.Server.Platform.Safeguards;
using static Quorate.Gateway.Tests.Access.Leaks.PlantedWorld;

namespace Quorate.Gateway.Tests.Access.Leaks;

/// <param name="Body">Null for a GET.</param>
internal sealed record Read(string Target, string? Body = null)
{
    /// <summary>The query parameters that take any text.</summary>
    public string[] Searches { get; init; } = [];

    public Read With(string parameter, string value) =>
        new($"{Target}{(Target.Contains('?') ? '&' : '?')}{parameter}={Uri.EscapeDataString(value)}", Body);
}

/// <param name="Request">Everything that the caller sent. An error may repeat it.</param>
internal sealed record Reply(string Request, bool IsSuccess, string Text);

/// <summary>
/// Every read operation of the gateway's own OpenAPI document, with arguments that name planted objects. Arguments are found by trying the planted
/// names, and the ids in the enclosing list, as an administrator. No operation is named here.
/// </summary>
internal sealed partial class ReadSweep(PlantedWorld world)
{
    /// <summary>How long a stream is read after its first message. It limits what a test can find, and is no deadline.</summary>
    public static readonly TimeSpan StreamTime = TimeSpan.FromMilliseconds(400);

    /// <summary>A system queues only 8 requests, and an account has a share of them.</summary>
    private static readonly ParallelOptions Few = new() { MaxDegreeOfParallelism = 6 };

    private static readonly string[] Bodies =
    [
        "{}", """{"all":true,"state":"failed"}""", """{"jobs":["1"]}""", """{"value":"1"}""", """{"element":"0","value":"1"}""",
        """{"all":true,"state":"delayed"}""",
        $$"""{"to":"earliest","topic":"{{NameOf(Red, "topic")}}"}""", $$"""{"group":"{{NameOf(Red, "readers")}}","count":1}""",
    ];

    private readonly Dictionary<string, string[]> _objects = [];
    private string[] _metrics = [];

    public List<Read> Reads { get; } = [];

    /// <summary>The operations for which no arguments were found, each with the last error.</summary>
    public ConcurrentDictionary<string, string> Unexercised { get; } = [];

    public static async Task<ReadSweep> DiscoverAsync(PlantedWorld world)
    {
        var sweep = new ReadSweep(world);
        await sweep.FindObjectsAsync();
        var document = JsonElement.Parse((await sweep.AsAdminAsync(new(Routes.OpenApi))).Text);
        var readingPosts = world.Gateway.Endpoints.Where(endpoint => endpoint.Metadata.GetMetadata<Need>()?.Level == AccessLevels.Read)
            .Select(endpoint => endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName).ToHashSet();
        foreach (var path in document.GetProperty("paths").EnumerateObject())
        {
            foreach (var method in path.Value.EnumerateObject())
            {
                if (method.Name == "get" || (method.Name == "post" && readingPosts.Contains(method.Value.GetProperty("operationId").GetString())))
                {
                    await sweep.AddAsync(path.Name, method.Name == "post", QueryOf(document, method.Value));
                }
            }
        }

        sweep.Reads.Add(new(Routes.Metrics));
        return sweep;
    }

    /// <summary>The names of a system's rows, and the planted names in it that have no row.</summary>
    public string[] ObjectsOf(string system) => _objects[system];

    public async Task<List<Reply>> SendAsync(string token, IEnumerable<Read> reads)
    {
        var all = reads.ToList();
        var replies = new Reply[all.Count];
        using var http = new HttpClient { BaseAddress = world.Gateway.Address, DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        await Parallel.ForAsync(0, all.Count, Few, async (i, _) => replies[i] = await SendAsync(http, all[i]));
        return [.. replies];
    }

    private static async Task<Reply> SendAsync(HttpClient http, Read read)
    {
        using var request = new HttpRequestMessage(read.Body is null ? HttpMethod.Get : HttpMethod.Post, read.Target);
        request.Content = read.Body is null ? null : ApiClient.Json(read.Body);
        using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        Assert.True(response.StatusCode is not (HttpStatusCode.TooManyRequests or HttpStatusCode.InternalServerError), $"{read}: {response.StatusCode}");
        using var end = new CancellationTokenSource();
        using var body = new MemoryStream();
        if (response.Content.Headers.ContentType?.MediaType == "text/event-stream")
        {
            end.CancelAfter(StreamTime);
        }

        try
        {
            await response.Content.CopyToAsync(body, end.Token);
        }
        catch (OperationCanceledException)
        {
            // The stream has been read for long enough.
        }

        var sent = $"{request.Method} {Uri.UnescapeDataString(read.Target)} {read.Body}";
        return new(sent, response.IsSuccessStatusCode, Encoding.UTF8.GetString(body.ToArray()));
    }

    private static List<JsonElement> QueryOf(JsonElement document, JsonElement operation)
    {
        var parameters = operation.TryGetProperty("parameters", out var listed) ? listed.EnumerateArray().ToList() : [];
        return [.. parameters.Select(Resolve).Where(parameter => parameter.GetProperty("in").GetString() == "query")];

        JsonElement Resolve(JsonElement part) => part.TryGetProperty("$ref", out var reference)
            ? reference.GetString()!.Split('/').Skip(1).Aggregate(document, (parent, member) => parent.GetProperty(member))
            : part;
    }

    private static string NameIn(JsonElement parameter) => parameter.GetProperty("name").GetString()!;

    private static bool IsRequired(JsonElement parameter) =>
        (parameter.TryGetProperty("required", out var required) && required.GetBoolean()) || NameIn(parameter) == "preview";

    private static string ReasonOf(Read read, Reply reply) =>
        JsonElement.Parse(reply.Text).GetProperty("detail").GetString()!.Replace(Uri.UnescapeDataString(read.Target.Split('/')[^1]), "");

    private static IEnumerable<string> ValuesIn(string json, string member) =>
        Regex.Matches(json, $"\"{member}\":\"?([^\",}}]+)").Select(match => match.Groups[1].Value).Distinct();

    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder();

    private async Task<Reply> AsAdminAsync(Read read) => (await SendAsync(world.Gateway.Token!, [read]))[0];

    private async Task FindObjectsAsync()
    {
        foreach (var system in PlantedWorld.Systems)
        {
            var lists = SystemFacets.All.Select(facet => new Read(Routes.SystemRows(facet)).With("system", system));
            var replies = await SendAsync(world.Gateway.Token!, lists.Append(new Read(Routes.OfSystem(system, "keys")).With("prefix", Red)));
            var names = replies.SelectMany(reply => ValuesIn(reply.Text, "name"));
            _objects[system] = [.. names.Distinct().Where(name => !name.Contains(MarkOf(Blue)))];
        }

        var exported = (await AsAdminAsync(new(Routes.Metrics))).Text.Split('\n').Where(line => line.Contains(MarkOf(Red)));
        var catalog = JsonElement.Parse((await AsAdminAsync(new($"{Routes.Alerts}/metrics"))).Text).GetProperty("items").EnumerateArray();
        var listed = catalog.Where(metric => metric.GetRawText().Contains(MarkOf(Red))).Select(NameIn);
        _metrics = [.. exported.Select(line => line.Split('{')[0]).Union(listed)];
    }

    private async Task AddAsync(string template, bool isPost, List<JsonElement> query)
    {
        var candidates = new List<Read>();
        foreach (var siblings in (await FillAsync(template)).GroupBy(path => path[..path.LastIndexOf('/')]))
        {
            var valid = isPost ? await ValidBodiesAsync($"{siblings.Key}/absent") : [null];
            candidates.AddRange(siblings.SelectMany(_ => valid, (path, body) => new Read(path, body)));
        }

        foreach (var parameter in query.Where(IsRequired))
        {
            candidates = [.. candidates.SelectMany(
                read => ValuesOf(parameter, read).DefaultIfEmpty("1"), (read, value) => read.With(NameIn(parameter), value))];
        }

        var replies = await SendAsync(world.Gateway.Token!, candidates);
        var accepted = candidates.Where((_, i) => replies[i].IsSuccess).ToList();
        if (accepted.Count == 0)
        {
            Unexercised[template] = replies[^1].Text;
            accepted.Add(candidates[0]);
        }

        var optional = query.FindAll(parameter => !IsRequired(parameter));
        var searches = optional.Where(parameter => parameter.GetProperty("schema").GetRawText().Contains("\"string\"")).Select(NameIn)
            .Except(["region", "cursor", "sort", "position", "from", "to", "at", "encoding", "state", "format"]).ToArray();
        foreach (var read in accepted)
        {
            Reads.Add(read with { Searches = searches });
            Reads.AddRange(optional.SelectMany(parameter => ValuesOf(parameter, read), (parameter, value) => read.With(NameIn(parameter), value)));
        }

        // The reason for which an action is refused can quote stored data too.
        var refused = candidates.Zip(replies).Where(each => each.Second.Text.Contains(ErrorCodes.ActionRefused));
        Reads.AddRange(refused.DistinctBy(each => ReasonOf(each.First, each.Second)).Select(each => each.First));
    }

    private async Task<List<string?>> ValidBodiesAsync(string target)
    {
        var replies = await SendAsync(world.Gateway.Token!, Bodies.Select(body => new Read(target, body)));
        return [.. Bodies.Where((_, i) => !replies[i].Text.Contains(ErrorCodes.InvalidArgument) && !replies[i].Text.Contains(ErrorCodes.ActionNotAllowed))];
    }

    /// <summary>Replaces the route parameters from left to right with every candidate.</summary>
    private async Task<List<string>> FillAsync(string template)
    {
        var parameter = Placeholder().Match(template);
        if (!parameter.Success)
        {
            return [template];
        }

        var parent = template[..parameter.Index];
        var paths = new List<string>();
        foreach (var value in (await CandidatesAsync(parent.TrimEnd('/'), parameter.Groups[1].Value)).Distinct())
        {
            paths.AddRange(await FillAsync(parent + Routes.Segment(value) + template[(parameter.Index + parameter.Length)..]));
        }

        return paths;
    }

    private async Task<IEnumerable<string>> CandidatesAsync(string parent, string parameter)
    {
        if (parent == Routes.Systems)
        {
            return PlantedWorld.Systems;
        }

        var system = Array.Find(PlantedWorld.Systems, name => parent.StartsWith(Routes.OfSystem(name) + "/", StringComparison.Ordinal));
        if (parameter == "action")
        {
            return system is RedisSystem or KafkaSystem ? SystemActions.All : [SystemActions.ReleaseLock];
        }

        if (system is not null && parameter != "id")
        {
            return parameter == "channel" ? [NameOf(Red, "channel")] : ObjectsOf(system);
        }

        // A name cannot have both a lock's holder and an election's leader.
        if (parent == Routes.Elections)
        {
            return [NameOf(Red, "own-led")];
        }

        var list = await AsAdminAsync(new(parent));
        var ids = ValuesIn(list.Text, parameter).Concat(ValuesIn(list.Text, "id")).Take(8);
        return list.IsSuccess ? [NameOf(Red, "own"), "1", "2", .. ids] : [NameOf(Red, "own"), "1"];
    }

    /// <summary>The values of a query parameter that can change what a response shows.</summary>
    private IEnumerable<string> ValuesOf(JsonElement parameter, Read read)
    {
        if (parameter.GetProperty("schema").TryGetProperty("enum", out var words))
        {
            return words.EnumerateArray().Select(word => word.ToString());
        }

        var system = Array.Find(PlantedWorld.Systems, name => read.Target.StartsWith(Routes.OfSystem(name) + "/", StringComparison.Ordinal));
        return NameIn(parameter) switch
        {
            "key" when IsRequired(parameter) && system is not null => ObjectsOf(system),
            "preview" => [world.DeletionPreview],
            "query" => _metrics,
            "expression" => _metrics.Select(metric => $"{metric} >= 0"),
            "state" => system is null ? ["dead", "open"] : JobRequests.States.Where(_ => !char.IsAsciiDigit(read.Target[^1])),
            "system" => PlantedWorld.Systems,
            "queue" when system is not null => ObjectsOf(system),
            "facet" => SystemFacets.All,
            "format" => ["csv"],
            "position" => ["earliest"],
            "pattern" => ["#"],
            "after" => ["0"],
            "at" => [$"{DateTime.UtcNow:O}"],
            "view" => Teams,
            "region" when system is null && !read.Target.Contains(MarkOf(Red)) && !read.Target.Contains('?') => ["us", "all"],
            _ => [],
        };
    }
}
