namespace Integrations;

/// <summary>Two web servers allow a user three requests a minute between them.</summary>
internal static class RateLimit
{
    private static readonly QuorateRateLimit Searches = new("searches", Permits: 3, TimeSpan.FromMinutes(1));

    public static async Task RunAsync(string connection)
    {
        await using WebApplication a = await StartAsync(connection), b = await StartAsync(connection);
        using var http = new HttpClient();
        var user = Guid.NewGuid();
        foreach (var replica in new[] { a, b, a, b, a })
        {
            using var answer = await http.GetAsync($"{replica.Urls.First()}/search?user={user}");
            Console.WriteLine($"{(replica == a ? "a" : "b")}: {(int)answer.StatusCode}");
        }
    }

    private static async Task<WebApplication> StartAsync(string connection)
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=Error"]);
        builder.Services.AddQuorate(connection).AddRateLimiter(options =>
        {
            options.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
            options.AddPolicy("per-user", context => QuorateRateLimiter.Partition(context.RequestServices.GetRequiredService<QuorateClient>(), Searches, context.Request.Query["user"]));
        });

        var app = builder.Build();
        app.UseRateLimiter();
        app.MapGet("/search", () => "found").RequireRateLimiting("per-user");
        await app.StartAsync();
        return app;
    }
}
