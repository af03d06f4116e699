namespace Quorate.Gateway.Tests.Audit;

[Collection(GuardedFixture.Name)]
public sealed class CsvColumnsTests(GuardedFixture gateways) : IDisposable
{
    private const string AuditColumns =
        "id,at,account,credential,level,operationId,resource,parts,result,revision,region,reason,address,trace,count,previousRevision";

    private readonly HttpClient _http = new()
    {
        BaseAddress = gateways.Plain.Address,
        DefaultRequestHeaders = { Authorization = new("Bearer", gateways.Plain.Token) },
    };

    public void Dispose() => _http.Dispose();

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
        Assert.Contains($"\"{reason}\"", csv);
    }

    [Fact]
    public async Task AuditExport_WithoutRows_HasTheHeader() =>
        Assert.Equal(AuditColumns + "\n", await _http.GetStringAsync($"{Routes.AuditExport}?format=csv&account=nobody-at-all"));
}
