using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.WebUtilities;
using Quorate.Client;

namespace Quorate.Dashboard.Tests.Fakes;

/// <summary>A gateway's REST API whose answers a test decides; remembers what it was asked.</summary>
internal sealed class FakeGateway : HttpMessageHandler
{
    private readonly ConcurrentDictionary<string, Func<HttpResponseMessage>> _answers = [];
    private readonly ConcurrentDictionary<string, Func<string, object>> _lists = [];
    private readonly ConcurrentQueue<Request> _requests = [];

    /// <summary>What it was asked up to now, in order.</summary>
    public IReadOnlyList<Request> Requests => [.. _requests];

    /// <summary>Delays the response to a request, given its method and path.</summary>
    public Func<string, Task> Delay { get; set; } = _ => Task.CompletedTask;

    public QuorateClient Client(string? token = null) => new(new HttpClient(this) { BaseAddress = new Uri("http://gateway.test") }, token);

    /// <param name="path">With the query, as it is sent.</param>
    public void Answer<T>(string method, string path, T body) =>
        _answers[$"{method} {path}"] = () => new HttpResponseMessage(HttpStatusCode.OK) { Content = JsonContent.Create(body, options: ContractJson.Options) };

    /// <summary>Answers a list with the rows there are now in which the text that is looked for occurs, whatever order is asked for.</summary>
    /// <param name="missing">A region that does not answer, when all are asked.</param>
    public void List<T>(string path, Func<IEnumerable<T>> rows, MissingRegion? missing = null) => _lists[path] = query =>
    {
        var asked = QueryHelpers.ParseQuery(query);
        var search = asked.TryGetValue("search", out var text) ? text.ToString() : "";
        var found = rows().Where(row => JsonSerializer.Serialize(row, ContractJson.Options).Contains(search, StringComparison.OrdinalIgnoreCase)).ToList();
        if (asked.TryGetValue("dormant", out var dormant))
        {
            found.RemoveAll(row => row is SystemRow listed && (listed.Dormant?.IsActive == false) != (dormant == "true"));
        }

        var (offset, limit) = (Number("offset", 0), Number("limit", 100));
        return new Page<T>([.. found.Skip(offset).Take(limit)], null, found.Count) { Missing = missing is null || !asked.ContainsKey("region") ? null : [missing] };

        int Number(string name, int otherwise) => asked.TryGetValue(name, out var number) ? int.Parse(number.ToString(), CultureInfo.InvariantCulture) : otherwise;
    };

    /// <summary>What is answered when the test has said nothing else.</summary>
    public void AnswerUnlessAnswered<T>(string method, string path, T body)
    {
        if (!_answers.ContainsKey($"{method} {path}"))
        {
            Answer(method, path, body);
        }
    }

    /// <summary>A list that <see cref="List"/> has given is not answered any more.</summary>
    public void Forget(string path) => _lists.TryRemove(path, out _);

    public void Refuse(string method, string path, Problem problem) =>
        _answers[$"{method} {path}"] = () => new HttpResponseMessage((HttpStatusCode)problem.Status) { Content = JsonContent.Create(problem, options: ContractJson.Options) };

    public void AnswerText(string method, string path, HttpStatusCode status, string body) =>
        _answers[$"{method} {path}"] = () => new HttpResponseMessage(status) { Content = new StringContent(body) };

    public static Problem Problem(int status, string code) => new("about:blank", code, status, $"It is {code}.", code, null, "");

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? null : await request.Content.ReadAsStringAsync(cancellationToken);
        var asked = $"{request.Method} {request.RequestUri!.PathAndQuery}";
        _requests.Enqueue(new Request(asked, body, request.Headers.ToDictionary(header => header.Key, header => string.Join(",", header.Value))));
        await Delay(asked);

        // The answer for a complete lock or election also serves a request for its bounded form.
        return _answers.TryGetValue(asked, out var answer) || _answers.TryGetValue(asked.Split("?maxWaiters=")[0], out answer) ? answer()
            : request.Method == HttpMethod.Get && _lists.TryGetValue(request.RequestUri.AbsolutePath, out var list) ? new HttpResponseMessage(HttpStatusCode.OK)
            {
                Content = JsonContent.Create(list(request.RequestUri.Query), options: ContractJson.Options),
            }
            : throw new HttpRequestException($"The test gave no answer to {asked}.");
    }

    internal sealed record Request(string Asked, string? Body, IReadOnlyDictionary<string, string> Headers);
}
