using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Quorate.Gateway.Tests.Api.OpenApi;

/// <summary>Sends what the document and the manual show. Some of it changes members and rules: the cluster belongs to these tests.</summary>
public sealed partial class ExampleTests(ExampleTests.Cluster cluster) : IClassFixture<ExampleTests.Cluster>
{
    private static readonly string Manual = string.Concat(
        from folder in (string[])["concepts", "guides", "internals", "operations", "reference", "security"]
        from page in Directory.GetFiles(Path.Combine(AppContext.BaseDirectory, "docs", folder)).Order(StringComparer.Ordinal)
        select File.ReadAllText(page));

    private static readonly ApiDescription Api = ApiDescription.Committed;

    public static TheoryData<string> OperationsWithBodies => [.. Api.Operations.Where(operation => BodyOf(operation) is not null).Select(operation => operation.Name)];

    public static TheoryData<string, string> ShapesOfTheManual => Shape().Matches(Manual).Aggregate(new TheoryData<string, string>(), (shapes, match) =>
    {
        shapes.Add(match.Groups["request"].Value, match.Groups["body"].Value);
        return shapes;
    });

    [Theory]
    [MemberData(nameof(OperationsWithBodies))]
    public async Task Example_OfTheDocument_IsUnderstood(string name)
    {
        var operation = Api.Operations.Single(operation => operation.Name == name);
        Assert.True(BodyOf(operation)!.Value.TryGetProperty("example", out var example), "The request's record needs an <example> in its comment.");

        await SendAsync(operation, example);
    }

    [Fact]
    public async Task Example_OfTheManual_IsUnderstood()
    {
        var examples = Json().Matches(Manual);

        Assert.NotEmpty(examples);
        foreach (Match example in examples)
        {
            var request = example.Groups["request"].Value.Split(' ');
            await SendAsync(Api.Find(request[0], request[1])!, JsonElement.Parse(example.Groups["json"].Value));
        }
    }

    [Fact]
    public async Task Command_OfTheManual_IsAnswered()
    {
        using var http = new HttpClient();
        foreach (Match command in Curl().Matches(Manual))
        {
            using var response = await http.GetAsync(new Uri(cluster.Gateway.Address, command.Groups["target"].Value), HttpCompletionOption.ResponseHeadersRead);

            Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        }
    }

    /// <summary>The manual writes bodies as <c>{ value, rev? }</c>.</summary>
    [Theory]
    [MemberData(nameof(ShapesOfTheManual))]
    public void Shape_InTheManual_IsAsDescribed(string request, string body)
    {
        var operation = Api.Find(request.Split(' ')[0], request.Split(' ')[1]);
        Assert.NotNull(operation);
        var schema = Api.Part(BodyOf(operation)!.Value, "schema")!.Value;
        var required = schema.TryGetProperty("required", out var names) ? names.EnumerateArray().Select(name => name.GetString()).ToArray() : [];

        foreach (Match member in Member().Matches(Nested().Replace(body, "")))
        {
            Assert.True(schema.GetProperty("properties").TryGetProperty(member.Groups["name"].Value, out _), member.Value);
            Assert.False(member.Value.EndsWith('?') && required.Contains(member.Groups["name"].Value), $"{member.Value} is required");
        }
    }

    private async Task SendAsync(DescribedOperation operation, JsonElement example)
    {
        Assert.Empty(new SchemaCheck(Api).Errors(BodyOf(operation)!.Value.GetProperty("schema"), example));

        var numbered = operation.Path.Replace("proposals/{id}", "proposals/1").Replace("motions/{id}", "motions/1");
        var path = Placeholder().Replace(
            numbered, match => match.Value == "{region}" ? cluster.Gateway.Service<Quorate.Server.Platform.Hosting.RegionSet>().First.Id : "orders");
        var body = example.GetRawText().Replace("https://pager.example.org/", cluster.Pager.Address);
        var answer = await cluster.Gateway.Api.SendAsync(new HttpMethod(operation.Method), path, ApiClient.Json(body));

        // What it is about may not exist, or be held with another token: that is no mistake of the example's.
        Assert.True(
            answer.Status is < HttpStatusCode.MultipleChoices or HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.PreconditionFailed or HttpStatusCode.FailedDependency,
            $"{operation.Name}: {answer.Text}");
    }

    private static JsonElement? BodyOf(DescribedOperation operation) =>
        Api.Part(operation.Json, "requestBody") is { } body && Api.Part(body, "content") is { } content ? Api.Part(content, "application/json") : null;

    [GeneratedRegex(@"`(?<request>[A-Z]+ /[^`]+)`[^`]*(`[^`]*`[^`]*)??:\n+```json\n(?<json>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Json();

    [GeneratedRegex(@"^curl .*'localhost:5080(?<target>[^']*)'", RegexOptions.Multiline)]
    private static partial Regex Curl();

    [GeneratedRegex(@"`(?<request>(PUT|POST) /[^`]+)`( with)? `(?<body>\{[^`]+\})`")]
    private static partial Regex Shape();

    [GeneratedRegex(@": (\[.*\]|[^,}]+)")]
    private static partial Regex Nested();

    [GeneratedRegex(@"(?<name>\w+)\??")]
    private static partial Regex Member();

    [GeneratedRegex(@"\{\w+\}")]
    private static partial Regex Placeholder();

    public sealed class Cluster : IAsyncLifetime
    {
        internal ClusterFixture Gateway { get; private set; } = null!;

        /// <summary>Receives the notifications of the example channel.</summary>
        internal Receiver Pager { get; } = new();

        public async Task InitializeAsync() => Gateway = await ClusterFixture.StartAsync();

        public async Task DisposeAsync()
        {
            await Gateway.DisposeAsync();
            Pager.Dispose();
        }
    }
}
