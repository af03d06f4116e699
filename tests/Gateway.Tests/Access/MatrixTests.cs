using System.Net;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.AspNetCore.StaticAssets;
using Quorate.Gateway.Tests.Reference;
using Quorate.Server.Platform.Live;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Gateway.Tests.Access;

/// <summary>Each role asks everything that is declared. What comes of it is the table in the manual, so that nothing is added or opened unseen.</summary>
[Collection(nameof(PermissionCluster))]
public sealed class MatrixTests(PermissionCluster cluster)
{
    /// <summary>Every name in a request is "1": the first of these developers owns it, the second does not.</summary>
    private static readonly string[] Roles = ["metrics", "viewer", "developer:1", "developer:2", "developer", "operator", "admin"];

    private static readonly string[] RoleLabels = ["metrics", "viewer", "*own*", "*other*", "developer", "operator", "admin"];

    private static readonly Dictionary<string, string> Conditions = new()
    {
        ["Key"] = """{"key":"1","exists":true}""",
        ["Lock"] = """{"lock":"1","held":true}""",
        ["Queue"] = """{"queue":"1","length":1}""",
        ["Election"] = """{"election":"1","leader":"a"}""",
        ["Collection"] = """{"collection":"1","key":"2","exists":true}""",
        ["Counter"] = """{"counter":"1","value":1}""",
        ["Account"] = """{"account":"1","balance":1}""",
    };

    [Fact]
    [Trait("Category", "Slow")]
    public async Task GeneratedMatrix_OfEachRouteTopicAndPartOfATransaction_IsCurrent()
    {
        using var http = new HttpClient { BaseAddress = cluster.Gateway.Address };
        var tokens = await Task.WhenAll(Roles.Select(role => cluster.TokenAsync(role)));
        var outcomes = new List<Outcome>();
        var routes = cluster.Gateway.Endpoints.OfType<RouteEndpoint>().Where(route => PathOf(route).Split('/')[1] is "api" or "_api" or "metrics");
        foreach (var route in routes.OrderBy(route => $"{route.RoutePattern.RawText!.TrimEnd('/')} {MethodOf(route)}", StringComparer.Ordinal))
        {
            var need = Assert.IsType<Need>(route.Metadata.GetMetadata<Need>());
            Assert.Equal(HttpStatusCode.Unauthorized, await AskAsync(null, MethodOf(route), PathOf(route)));
            await RowAsync(
                $"`{MethodOf(route)} {route.RoutePattern.RawText!.TrimEnd('/')}`",
                need.Area is "" ? "an account" : $"`{need.Area}` {need.Level ?? (MethodOf(route) is "GET" or "HEAD" ? AccessLevels.Read : AccessLevels.Write)}{(need.IsInPart ? ", by name" : "")}",
                token => MayAsync(token, MethodOf(route), PathOf(route)));
        }

        string[] parameters = ["1", .. SystemFacets.All, ""];
        var families = cluster.Gateway.Service<IEnumerable<ITopicFamily>>();
        foreach (var topic in Topics.All.Concat(families.Select(family => family.Prefix + parameters.First(family.Accepts))))
        {
            await RowAsync($"`{topic}`", "Live topic", async token => await cluster.SnapshotAsync(token, topic) is not null);
        }

        foreach (var type in typeof(Operation).GetCustomAttributes<JsonDerivedTypeAttribute>().Select(derived => derived.DerivedType).OrderBy(type => type.Name, StringComparer.Ordinal))
        {
            var part = JsonSerializer.Serialize(Sample(type), type, ContractJson.Options);
            await RowAsync($"`{type.Name}`", "Operation of a transaction or batch", async token =>
            {
                var may = await MayAsync(token, "POST", Routes.Batch, $$"""{"operations":[{{part}}]}""");
                foreach (var branch in (string[])["then", "else"])
                {
                    // Some operations are for batches alone, whoever asks.
                    var status = await AskAsync(token, "POST", Routes.Transactions, $$"""{"{{branch}}":[{{part}}]}""");
                    Assert.True(status == HttpStatusCode.BadRequest || may == (status != HttpStatusCode.Forbidden), part);
                }

                return may;
            });
        }

        foreach (var name in typeof(TransactionCompare).GetProperties().Where(member => member.IsDefined(typeof(NameAttribute))).Select(member => member.Name))
        {
            var transaction = $$"""{"compare":[{{Conditions[name]}}],"then":[]}""";
            await RowAsync($"`{name}`", "Condition of a transaction", token => MayAsync(token, "POST", Routes.Transactions, transaction));
        }

        var rows = outcomes.GroupBy(outcome => (outcome.Needs, outcome.Allowed), outcome => outcome.Request)
            .OrderBy(group => !group.Key.Needs.StartsWith('`')).ThenBy(group => group.Key.Needs, StringComparer.Ordinal)
            .Select(group => new[] { group.Key.Needs, group.Key.Allowed, string.Join(", ", group) });
        GeneratedFile.AssertTables("docs/reference/permissions.md", "\n" + GeneratedFile.Table(["Needs", "Roles", "Requests"], rows));

        async Task RowAsync(string what, string needs, Func<string, Task<bool>> may)
        {
            var answers = await Task.WhenAll(tokens.Select(may));
            Assert.True(answers[^1], $"Nobody may use {what}.");
            var allowed = answers.Contains(false) ? string.Join(", ", RoleLabels.Where((_, role) => answers[role])) : "All";
            outcomes.Add(new Outcome(what, needs, allowed));
        }

        async Task<bool> MayAsync(string token, string method, string path, string? body = null) => await AskAsync(token, method, path, body) is not (HttpStatusCode.Forbidden or HttpStatusCode.Unauthorized);

        async Task<HttpStatusCode> AskAsync(string? token, string method, string path, string? body = null)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), path) { Content = body is null ? null : ApiClient.Json(body) };
            request.Headers.Authorization = token is null ? null : new("Bearer", token);
            if (body is null)
            {
                // A write that is allowed ends at this, before it has done anything.
                request.Headers.TryAddWithoutValidation("If-Match", "no revision");
            }

            using var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            return answer.StatusCode;
        }
    }

    [Fact]
    public async Task Hub_OfTheSecondRegion_ShowsAndRefusesAlike()
    {
        Assert.NotNull(await cluster.SnapshotAsync(await cluster.TokenAsync("viewer"), Topics.Locks, "us"));
        Assert.Null(await cluster.SnapshotAsync(await cluster.TokenAsync(), Topics.Locks, "us"));
    }

    /// <summary>The guard judges the API, pages and hubs. A route anywhere else would be open to everybody.</summary>
    [Fact]
    public void Routes_ThatTheGuardDoesNotJudge_AreTheKnownOnes()
    {
        var open = cluster.Gateway.Endpoints.OfType<RouteEndpoint>()
            .Where(route => new Guarded(route) is { Need.Area: null } or { IsApi: false, IsPage: false, IsHub: false } && !Guarded.IsOfApi(PathOf(route)) && route.Metadata.GetMetadata<StaticAssetDescriptor>() is null);

        Assert.Equal(["_blazor", "_framework", "openapi", "sign-in", "sign-out"], open.Select(route => PathOf(route).Split('/')[1]).Distinct().Order(StringComparer.Ordinal));
    }

    private static string PathOf(RouteEndpoint route) => "/" + string.Join('/', route.RoutePattern.PathSegments.Select(segment => string.Concat(segment.Parts.Select(part => part switch
    {
        RoutePatternLiteralPart literal => literal.Content,
        RoutePatternSeparatorPart separator => separator.Content,
        _ => "1",
    }))));

    private static string MethodOf(RouteEndpoint route) => route.Metadata.GetMetadata<IHttpMethodMetadata>()!.HttpMethods[0];

    private static object Sample(Type type) =>
        type == typeof(string) ? "1"
        : type == typeof(long) ? 1L
        : type == typeof(JsonElement) ? JsonElement.Parse("1")
        : type == typeof(IReadOnlyList<string>) ? new[] { "1-1" }
        : type == typeof(IReadOnlyList<NewQueueMessage>) ? new[] { new NewQueueMessage(JsonElement.Parse("1")) }
        : Activator.CreateInstance(type, [.. type.GetConstructors()[0].GetParameters().Select(member => member.HasDefaultValue ? member.DefaultValue : Sample(member.ParameterType))])!;

    private sealed record Outcome(string Request, string Needs, string Allowed);
}
