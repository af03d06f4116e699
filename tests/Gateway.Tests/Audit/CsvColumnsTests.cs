namespace Quorate.Gateway.Tests.Audit;

[Collection(GuardedFixture.Name)]
public sealed class CsvColumnsTests(GuardedFixture gateways) : IDisposable
{
    private const string AuditColumns =
        "id,at,account,credential,level,operationId,resource,parts,result,revision,region,reason,address,trace,count,previousRevision,member,deleted";

    private readonly HttpClient _http = new()
    {
        BaseAddress = gateways.Plain.Address,
        DefaultRequestHeaders = { Authorization = new("Bearer", gateways.Plain.Token) },
    };

    public void Dispose() => _http.Dispose();

    /// <summary>Programs read columns by position, so a new column must be the last.</summary>
    [Theory]
    [InlineData("changes", "id,at,topic,severity,subject,message,who,code,arguments,region")]
    [InlineData("annotations", "id,at,topic,severity,subject,message,who,code,arguments,region")]
    [InlineData("events", "id,topic,scope,at,payload,from,reason,region")]
    [InlineData("leaders", "leader,term,from,to,cause,votes,leaderlessMs,index,unrecorded,region")]
    [InlineData("audit", AuditColumns)]
    [InlineData("alerts", "id,rule,state,problem,series,resolvedAt,acknowledgedBy,silencedUntil,runbook,environment,group")]
    public async Task ArchiveExport_HasItsColumnsInTheirOrder(string list, string columns) =>
        Assert.StartsWith(columns + "\n", await _http.GetStringAsync($"{Routes.ArchiveExport}?format=csv&list={list}"));

    [Fact]
    public async Task AuditExport_HasMembersThatTheFirstRowOmits()
    {
        var (reason, last) = ($"reason-{Guid.NewGuid():N}", $"last-{Guid.NewGuid():N}");
        using var api = new ApiClient(gateways.Plain.Address, token: gateways.Plain.Token);
        (await api.PutAsync(Routes.Key("csv"), """{"value":1}""", (Headers.Reason, reason))).Ok();
        (await api.PutAsync(Routes.Key(last), """{"value":1}""")).Ok();

        var csv = "";
        await Eventually.HoldsAsync(async () =>
            (csv = await _http.GetStringAsync($"{Routes.AuditExport}?format=csv")).Contains(last, StringComparison.Ordinal));

        Assert.StartsWith(AuditColumns + "\n", csv);
        Assert.Contains($",{reason},", csv);
    }

    [Fact]
    public async Task AuditExport_WithoutRows_HasTheHeader() =>
        Assert.Equal(AuditColumns + "\n", await _http.GetStringAsync($"{Routes.AuditExport}?format=csv&account=nobody-at-all"));
}
