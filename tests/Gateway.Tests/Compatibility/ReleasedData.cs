using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorate.Node.Tests.Golden;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>
/// The golden data of one release (tests/Node.Tests/Golden), and a gateway that runs on it. The clock of each gateway continues one minute after the
/// data was written, so that tokens, silences and history are as old in any year as they were then. Leases do not depend on a wall clock.
/// </summary>
/// <param name="dataSet">The prefix of the files in the release's folder.</param>
internal sealed class ReleasedData(string release, string dataSet = "cluster") : IAsyncDisposable
{
    /// <summary>Members that depend on the time of the request or on the process. GoldenTests compares their sources.</summary>
    private static readonly string[] Volatile =
    [
        "expiresAt", "expiresInMs", "waitUntil", "dueAt", "invitedUntil", "movedAt", "lastSeen", "oldestAgeMs", "rates", "recentDepths", "layer",
        "used", "held", "releaseAt", "runbook", "isReplicated", "lastActiveAt", "laboratoryEnabled",
        "nextCursor",
    ];

    private readonly DirectoryInfo _scratch = Directory.CreateTempSubdirectory("quorate-released-");
    private readonly List<CompatibilityGateway> _gateways = [];

    public static IEnumerable<string> Releases => ReleasesWith("cluster");

    /// <summary>Credentials and checksums that the writer recorded.</summary>
    public JsonElement Facts { get; } = JsonElement.Parse(File.ReadAllText(GoldenData.PathOf(release, $"{dataSet}-facts.json")));

    public CompatibilityGateway Gateway { get; private set; } = null!;

    public ApiClient Admin { get; private set; } = null!;

    /// <summary>The responses to the requests in <c>cluster-responses.json</c>, read before any test changed the state.</summary>
    public string StateAtStart { get; private set; } = "";

    /// <summary>The nodes use the real clock, so a recorded position in a collection's changes expires in time.</summary>
    private bool HasOutlivedItsTombstones =>
        DateTimeOffset.UtcNow - Facts.GetProperty("writtenAt").GetDateTimeOffset() > TimeSpan.FromDays(9);

    public static IEnumerable<string> ReleasesWith(string name) =>
        GoldenData.Versions.Where(version => File.Exists(GoldenData.PathOf(version, $"{name}-facts.json")));

    public string Token(string name) => Facts.GetProperty("tokens").GetProperty(name).GetString()!;

    public async Task OpenAsync()
    {
        Gateway = await StartAsync(Unpack("cluster"), "--Replication:Followers=reader-1", "--Approvals:Operations=purgeQueue", "--Archive:IntervalMs=200");
        await Gateway.AwaitQuorumAsync();
        Admin = Gateway.Api(Token("admin"));
        StateAtStart = await ReplayAsync("cluster-responses.json", Admin);
    }

    public async Task<CompatibilityGateway> StartAsync(string directory, params string[] settings)
    {
        var clock = new ContinuedClock(Facts.GetProperty("writtenAt").GetDateTimeOffset().AddMinutes(1));
        _gateways.Add(await CompatibilityGateway.StartAsync(directory, clock, settings));
        return _gateways[^1];
    }

    public string NewDirectory() => _scratch.CreateSubdirectory(Path.GetRandomFileName()).FullName;

    public string Unpack(string name)
    {
        var directory = NewDirectory();
        GoldenData.Unpack(release, name, directory);
        return directory;
    }

    /// <summary>Sends the requests of a recording again.</summary>
    public async Task<string> ReplayAsync(string recording, ApiClient api)
    {
        var responses = new JsonObject();
        foreach (var (path, recorded) in Read(recording))
        {
            var answer = await api.GetAsync(path);
            if (HasOutlivedItsTombstones && answer.Text.Contains(ErrorCodes.PositionExpired, StringComparison.Ordinal))
            {
                responses[path] = recorded!.DeepClone();
                continue;
            }

            var text = WithoutAges(answer.Ok().Text);
            var response = responses[path] = JsonNode.Parse(text)!;

            // An alert that fires after the start is dated back to its cause, which can be within the recorded period.
            var added = response["items"]?.AsArray().RemoveAll(
                item => item!["topic"]?.GetValue<string>() == "system.alert.fired"
                    && !recorded!["items"]!.AsArray().Any(known => JsonNode.DeepEquals(known, item)));
            if (added > 0 && response["stretches"] is not null)
            {
                // The timeline also counts that alert.
                foreach (var name in (string[])["total", "worries", "stretches"])
                {
                    response[name] = recorded![name]!.DeepClone();
                }
            }

            // The list of kinds covers the whole archive, including this process's alerts and its notice of a low disk.
            response["kinds"]?.AsArray().RemoveAll(kind => kind!.GetValue<string>() is "disk" or "alert"
                && !recorded!["kinds"]!.AsArray().Any(known => JsonNode.DeepEquals(known, kind)));

            // 0.4.0 listed the silence of an incident, but left the end of that silence out of its alerts.
            var lacksSilenceEnd = release == "0.4-22a2c2c8" && response["incident"] is not null;
            foreach (var alert in lacksSilenceEnd ? response["alerts"]!.AsArray() : [])
            {
                alert!["silencedUntil"] = null;
            }
        }

        return Stored(responses).ToJsonString();
    }

    public void AssertSame(string recording, string replayed) =>
        StoredFacts.AssertKept(Stored(Read(recording)).ToJsonString(), replayed);

    /// <summary>Runs today's <c>quorate</c> with its contexts in <paramref name="home"/>.</summary>
    public static async Task<string> RunCliAsync(string home, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [TestPrograms.Cli, .. arguments])
        {
            Environment = { ["QUORATE_HOME"] = home, ["QUORATE_URL"] = null, ["QUORATE_TOKEN"] = null },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(start)!;
        var (output, errors) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, $"quorate exited with {process.ExitCode}: {await errors}");
        return await output;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_gateways.Select(gateway => gateway.DisposeAsync().AsTask()));
        _scratch.Delete(recursive: true);
    }

    /// <summary>Removes what is not stored data: volatile members, and built-in roles and alert rules.</summary>
    private static JsonNode Stored(JsonNode node)
    {
        if (node is JsonObject members)
        {
            Array.ForEach(Volatile, name => members.Remove(name));

            // In a transfer or a meter, "to" is an account. Elsewhere it is the end of a period, such as that of the last term.
            if (!members.ContainsKey("amount") && !members.ContainsKey("pricePerByte"))
            {
                members.Remove("to");
            }

            // The status of an alert rule depends on what this process has measured so far.
            if (members.ContainsKey("expression"))
            {
                members.Remove("status");
                members.Remove("statusDetail");
            }

            // The evidence of a firing alert is measured again at each evaluation.
            if (members["evidence"] is JsonObject evidence
                && members["state"]?.GetValue<string>() == AlertStates.Firing)
            {
                evidence.Remove("at");
            }

            members.Select(member => member.Value).OfType<JsonNode>().ToList().ForEach(value => Stored(value));
        }
        else if (node is JsonArray items)
        {
            items.RemoveAll(item => item is JsonObject && item["builtIn"]?.GetValue<bool>() is true);
            items.OfType<JsonNode>().ToList().ForEach(item => Stored(item));
        }

        return node;
    }

    /// <summary>The message of a firing alert is current, and since 0.7.0 it gives the age of old failures.</summary>
    private static string WithoutAges(string text) => Regex.Replace(text, @", the last [\d,]+ \w+ ago\.", ".");

    private JsonObject Read(string recording) =>
        JsonNode.Parse(WithoutAges(File.ReadAllText(GoldenData.PathOf(release, recording))))!.AsObject();

    private sealed class ContinuedClock(DateTimeOffset start) : TimeProvider
    {
        private readonly long _started = System.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => start + GetElapsedTime(_started);
    }
}

/// <summary>Opens the data of each release once for all tests of a class.</summary>
public sealed class ReleasedDataFixture : IAsyncLifetime
{
    private readonly Dictionary<string, ReleasedData> _releases = ReleasedData.Releases.ToDictionary(release => release, release => new ReleasedData(release));

    internal ReleasedData this[string release] => _releases[release];

    public Task InitializeAsync() => Task.WhenAll(_releases.Values.Select(data => data.OpenAsync()));

    public Task DisposeAsync() => Task.WhenAll(_releases.Values.Select(data => data.DisposeAsync().AsTask()));
}
