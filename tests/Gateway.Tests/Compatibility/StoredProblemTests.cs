using System.Text.Json;
using Quorate.Server.Platform.Stored;

namespace Quorate.Gateway.Tests.Compatibility;

public sealed class StoredProblemTests
{
    private const string Members = """
        "severity":"warning","subject":"shop/bull:a/b","since":"2026-01-02T03:04:05+00:00","value":3,"detail":null,
        "message":"Job queue 'bull:a/b' in shop has 3 failed jobs.","advice":"Retry them."
        """;

    private static readonly ProblemObject Queue = new(ProblemObjectTypes.JobQueue, "shop", "bull:a/b") { Row = "shop/bull:a/b" };

    [Fact]
    public void Version1_GetsItsTrueKind_ItsObjectAndBothTenses()
    {
        var problem = Read($$"""{"kind":"system_degraded","cause":"jobs_failed",{{Members}}}""");

        Assert.Equal((ProblemKinds.JobsFailed, null, Queue), (problem.Kind, problem.Cause, problem.Object));
        Assert.Equal(problem.Message, ProblemSentences.Of(problem, Tense.Present));
        Assert.Equal("Job queue 'bull:a/b' in shop had 3 failed jobs.", ProblemSentences.Of(problem, Tense.Past));
        Assert.Equal(problem, Read(JsonSerializer.Serialize(problem, StoredJson.Options)));
    }

    [Fact]
    public void Version2_HasItsSentencesFromItsEvidence()
    {
        var problem = Read($$$"""
            {"kind":"jobs_failed","version":2,"evidence":{"jobs":{"failed":7} },
             "object":{"type":"job_queue","system":"shop","name":"bull:a/b","row":"shop/bull:a/b"},{{{Members}}} }
            """);

        Assert.Equal(Queue, problem.Object);
        Assert.Equal("Job queue 'bull:a/b' in shop had 7 failed jobs.", ProblemSentences.Of(problem, Tense.Past));
        Assert.Equal(problem, Read(JsonSerializer.Serialize(problem, StoredJson.Options)));
    }

    [Fact]
    public void Version1_OfEveryKindThatWasACause_GetsThatKind() => Assert.All(FirstStoredForm.Kinds, kind =>
        Assert.Equal(kind.Key, Read($$"""{"kind":"{{kind.Value}}","cause":"{{kind.Key}}",{{Members}}}""").Kind));

    private static HealthProblem Read(string json) => JsonSerializer.Deserialize<HealthProblem>(json, StoredJson.Options)!;
}
