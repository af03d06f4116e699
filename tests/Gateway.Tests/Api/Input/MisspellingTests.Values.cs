using System.Text.Json;

namespace Quorate.Gateway.Tests.Api.Input;

/// <summary>Nothing is ignored: neither an unrelated name, nor an invalid value of a known one.</summary>
public sealed partial class MisspellingTests
{
    [Fact]
    public async Task EveryOperation_WithAnUnrelatedName_RejectsIt()
    {
        foreach (var operation in Operations)
        {
            var inQuery = await SendAsync(operation, "?zzzz=", BodyOf(operation) is null ? null : "{}");
            Expect(FieldOf(inQuery) == "zzzz", operation, "?zzzz", inQuery);

            var takesNoBody = operation.Method != "GET" && !operation.Json.TryGetProperty("requestBody", out _);
            foreach (var place in takesNoBody ? [new Place("", [], "{", "}")] : ObjectsOf(operation))
            {
                var inBody = await SendAsync(operation, "", place.Wrap("\"zzzz\":null"));
                Expect(FieldOf(inBody) == place.Path + "zzzz", operation, place.Path + "zzzz", inBody);
            }
        }

        AssertNoFailures();
    }

    /// <summary>The objects do not exist, so an operation that looks one up first may report that instead.</summary>
    [Theory]
    [InlineData("zzzz")]
    [InlineData("")]
    public async Task EveryTypedQueryParameter_WithAnInvalidValue_IsRejected(string value)
    {
        var tried = 0;
        foreach (var operation in Operations)
        {
            foreach (var name in QueryOf(operation).Where(each => Excludes(each, value)).Select(NameOf))
            {
                var path = PathOf(operation) + $"?{name}={value}";
                using var request = new HttpRequestMessage(new HttpMethod(operation.Method), new Uri(cluster.Address, path));
                request.Content = BodyOf(operation) is null ? null : ApiClient.Json("{}");
                using var response = await Streaming.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
                if (response.IsSuccessStatusCode)
                {
                    _failures.Add($"{operation.Name} ?{name}={value}");
                }

                tried++;
            }
        }

        AssertNoFailures();
        Assert.True(tried > 100, $"Only {tried} parameters were found.");
    }

    private static HttpClient Streaming { get; } = new();

    private static string? NameOf(JsonElement parameter) => parameter.GetProperty("name").GetString();

    /// <summary>An empty string is a filter that selects everything.</summary>
    private static bool Excludes(JsonElement parameter, string value)
    {
        var schema = Document.Part(parameter, "schema")!.Value;
        var isText = schema.GetProperty("type").GetString() == "string";
        return !isText || (value != "" && schema.TryGetProperty("enum", out _));
    }
}
