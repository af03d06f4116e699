using System.Text.Json;

namespace Quorate.Gateway.Tests.Procedures;

internal static class ProcedureApi
{
    public const string Increment = "const n = (tx.get(args.key) ?? 0) + 1; tx.put(args.key, n); return n;";

    /// <summary>Stores a procedure whose body begins at line 2.</summary>
    public static async Task<Answer> StoreAsync(this ApiClient api, string name, string body, params AccessGrant[] grants) =>
        await api.PutAsync(Routes.Procedure(name), Json(new PutProcedureRequest($"function run(tx, args) {{\n{body}\n}}", grants)));

    public static Task<Answer> CallAsync(this ApiClient api, string name, object? args = null, params (string Name, string Value)[] headers) =>
        api.PostAsync(Routes.Procedure(name) + "/call", Json(new { args }), headers);

    public static string Result(this Answer answer) => answer.Ok()["result"].GetRawText();

    public static string Json(object value) => JsonSerializer.Serialize(value, JsonSerializerOptions.Web);

    /// <summary>Asserts that every call succeeds and sees another value.</summary>
    public static async Task IncrementConcurrentlyAsync(string name, ApiClient[] gateways, int clients, int calls, string body = Increment)
    {
        (await gateways[0].StoreAsync(name, body)).Ok();
        var results = await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            var seen = new List<int>();
            while (seen.Count < calls)
            {
                seen.Add((await gateways[client % gateways.Length].CallAsync(name, new { key = name })).Ok()["result"].GetInt32());
            }

            return seen;
        }));
        Assert.Equal(Enumerable.Range(1, clients * calls), results.SelectMany(seen => seen).Order());
    }
}
