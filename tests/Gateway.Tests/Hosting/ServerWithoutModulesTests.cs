using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Server;

namespace Quorate.Gateway.Tests.Hosting;

public sealed class ServerWithoutModulesTests
{
    [Fact]
    public async Task NoRead_NeedsTheServiceOfAModule()
    {
        using var http = InProcessServer.OpenInMemory(cluster: null, NullLoggerFactory.Instance);
        var paths = JsonElement.Parse(await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "openapi.json"))).GetProperty("paths");
        var statuses = new Dictionary<string, HttpStatusCode>();
        foreach (var path in paths.EnumerateObject().Where(path => path.Value.TryGetProperty("get", out _)))
        {
            using var response = await http.GetAsync(Regex.Replace(path.Name, "{.*?}", "1"), HttpCompletionOption.ResponseHeadersRead);
            statuses[path.Name] = response.StatusCode;
        }

        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.NotFound), (statuses[Routes.Counters], statuses[Routes.Systems]));
        Assert.DoesNotContain(statuses, each => each.Value == HttpStatusCode.InternalServerError);
    }
}
