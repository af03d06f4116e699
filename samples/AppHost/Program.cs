// Starts a cluster, runs the sample "aspire" against it once it has a quorum, and ends as that does.
// It needs `quorate` on the PATH.
var builder = DistributedApplication.CreateBuilder(new DistributedApplicationOptions { Args = args, DisableDashboard = true });

var quorate = builder.AddQuorate("quorate", dataDirectory: builder.Configuration["data"]);
builder.AddProject<Projects.Integrations>("shop").WithArgs("aspire").WithReference(quorate).WaitFor(quorate);

await using var app = builder.Build();
await app.StartAsync();
var shop = await app.ResourceNotifications.WaitForResourceAsync("shop", change => change.Snapshot.ExitCode is not null || change.Snapshot.State?.Text == KnownResourceStates.FailedToStart);
Console.WriteLine($"shop: {shop.Snapshot.State?.Text}, exit code {shop.Snapshot.ExitCode}");
await app.StopAsync();
return shop.Snapshot.ExitCode ?? 1;
