using System.Text;

namespace Quorate.Gateway.Tests.CliCommands;

/// <summary>Input and output are exact, errors name their line, and failures have an exit code.</summary>
[Collection(CommandGateway.Name)]
public sealed class TextTests(CommandGateway fixture) : IDisposable
{
    private const string Text = "é 日本 😀 \u00A0\uFFFD \\u00E9";

    private readonly ClusterFixture _cluster = fixture.Gateway;
    private readonly Shell _shell = new(fixture.Gateway);

    public void Dispose() => _shell.Dispose();

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Values_InALatin1Locale_AreStoredAndPrintedAsUtf8()
    {
        var json = $$"""{"a":"{{Text.Replace("\\", "\\\\")}}","b":"\u001B\u009B"}""";

        var outcome = await _shell.RunAsync($"""
            quorate kv put text '{Text}' >&2; quorate kv get text
            quorate kv put json >&2; quorate kv get json
            quorate kv list json | grep -c 😀
            """, json);

        Assert.Equal($"{Text}\n{json}\n1\n", outcome.Succeeded());
        Assert.Equal(Encoding.UTF8.GetByteCount(Text) + 3, (await _cluster.Api.GetAsync(Routes.Key("text")))["size"].GetInt32());
        (await _shell.RunAsync("quorate context use 日本")).Failed(66, "日本");
    }

    [LinuxTheory(Needs.Shell)]
    [InlineData("utf-8", "\uFEFF{\"a\":\"é\"}\r\n", "{\"a\":\"é\"}\n")]
    [InlineData("utf-16", "\uFEFFé\r\n", "é\n")]
    [InlineData("utf-8", "one\r\ntwo\r\n", "one\r\ntwo\r\n")]
    public async Task Put_ReadsAFileAsItWasSaved(string encoding, string saved, string printed) => Assert.Equal(
        printed, (await _shell.RunAsync("quorate kv put saved >&2; quorate kv get saved", Encoding.GetEncoding(encoding).GetBytes(saved))).Succeeded());

    [LinuxTheory(Needs.Shell)]
    [InlineData("{\n\"a\": 1\n\"b\": 2}", "line 3, byte 1")]
    [InlineData("// limits\n{\"a\": 1}", "comments")]
    [InlineData("a\ncafé\n", "not valid UTF-8")]
    public async Task Put_OfBadInput_NamesTheCause(string latin1, string cause) =>
        (await _shell.RunAsync("quorate kv put bad", Encoding.Latin1.GetBytes(latin1))).Failed(64, cause);

    [LinuxTheory(Needs.Shell)]
    [InlineData("\uFEFF1\r\n   \r\n\r\n{\"a\": \"😀\"}\r\n x y \né", "1\n{\"a\":\"😀\"}\n x y \né\n", 4)]
    [InlineData("1\r2\r", "1\n2\n", 2)]
    [Trait("Category", "Slow")]
    public async Task Send_SkipsBlankLines_AndKeepsTheOthersExactly(string input, string bodies, int count)
    {
        var queue = await CreateQueueAsync();

        Assert.Equal(count, (await _shell.RunAsync($"quorate queue send {queue}", input)).Succeeded().Count('\n'));

        Assert.Equal(bodies, (await _shell.RunAsync($"quorate queue consume {queue} --count {count} --exec cat")).Succeeded());
    }

    [LinuxTheory(Needs.Shell)]
    [InlineData("{\"cut\":", 64, "Line 5: The value is not valid JSON")]
    [InlineData("\u00EF\u00BB\u00BF{}", 64, "Line 5: The value is not valid JSON at byte 1. It begins with a byte")]
    [InlineData("{\"a\":1,\"a\":2}", 64, "Line 5: ")]
    public async Task Send_AtABadLine_StopsAndNamesIt(string latin1, int code, string cause)
    {
        var queue = await CreateQueueAsync();

        var outcome = await _shell.RunAsync($"quorate queue send {queue}", Encoding.Latin1.GetBytes($"1\n2\n\n4\n{latin1}\n6\n"));

        outcome.Failed(code, cause, "messages sent: 3");
        Assert.DoesNotContain("LineNumber", outcome.Errors);
        Assert.Equal(3, (await _cluster.Api.GetAsync(Routes.Queue(queue)))["ready"].GetInt32());
    }

    [LinuxFact(Needs.Shell)]
    public async Task Send_FromAnOpenPipe_SendsEachLineAsItArrives()
    {
        using var process = _shell.Start($"quorate queue send {await CreateQueueAsync()}");
        await process.StandardInput.WriteAsync("1\n");

        var id = await process.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2));

        process.StandardInput.Close();
        await process.WaitForExitAsync();
        Assert.Matches("^[0-9]+$", id);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Consume_WhenOutputOrCommandFails_ExitsWith1_AndLosesNothing()
    {
        var queue = await CreateQueueAsync("""{"maxDeliveries":1}""");
        (await _shell.RunAsync($"quorate queue send {queue}", "1\n2\n")).Succeeded();

        (await _shell.RunAsync($"quorate queue consume {queue} 1</dev/null")).Failed(1);
        Assert.Equal(2, (await _cluster.Api.GetAsync(Routes.Queue(queue)))["ready"].GetInt32());

        (await _shell.RunAsync($"quorate queue consume {queue} --count 1 --exec 'exit 3'")).Failed(1, "exited with 3");
    }

    [LinuxTheory(Needs.Shell)]
    [InlineData("utf-16", "\uFEFFTOKEN\r\n")]
    [InlineData("utf-16", "TOKEN\r\n")]
    [InlineData("utf-8", "\uFEFF# staging\r\nTOKEN\r\n\r\n")]
    public async Task TokenFileAndContexts_AreReadAsTheyWereSaved(string encoding, string token)
    {
        var contexts = $$"""{ // edited{{"\r\n"}} "current": "a", "all": { "a": { "url": "{{_shell.Url}}", "tokenFile": "token" }, } }""";
        await File.WriteAllTextAsync(Path.Combine(_shell.Home, "contexts.json"), contexts, Encoding.GetEncoding(encoding));
        await File.WriteAllBytesAsync(Path.Combine(_shell.Home, "token"), Encoding.GetEncoding(encoding).GetBytes(token.Replace("TOKEN", _cluster.Token)));

        Assert.Contains("NODE", (await _shell.RunAsync("unset QUORATE_URL QUORATE_TOKEN; quorate members")).Succeeded());
    }

    [LinuxTheory(Needs.Shell)]
    [InlineData("printf '{\\n\"all\": {}\\n\"current\": null}' > contexts.json; quorate context", 1, "contexts.json: Invalid JSON at line 3")]
    [InlineData("echo null > contexts.json; quorate context", 1, "must have the member 'all'")]
    [InlineData("QUORATE_TOKEN='“abc”' quorate status", 64, "QUORATE_TOKEN has characters that are not printable ASCII")]
    [InlineData("printf 'one\\ntwo\\n' | quorate login $QUORATE_URL", 64, "several lines")]
    [InlineData("quorate kv put k \"$(printf 'caf\\351')\"", 64, "not valid UTF-8")]
    public async Task UnusableText_IsRejected_WithItsCause(string script, int code, string cause) => (await _shell.RunAsync(script)).Failed(code, cause);

    [Theory]
    [InlineData("5m", 300_000)]
    [InlineData("5min", 300_000)]
    [InlineData("1m30s", 90_000)]
    [InlineData("30", 30_000)]
    [InlineData(".5", 500)]
    [InlineData("1m30", null)]
    [InlineData("-1s", null)]
    [InlineData("", null)]
    public void Duration_HasTheUnitsOfSettings_AndAPlainNumberIsSeconds(string text, int? milliseconds)
    {
        var option = Cli.Syntax.Duration("--ttl", "");

        var parsed = new System.CommandLine.Command("put") { option }.Parse(["--ttl", text]);

        Assert.Equal(milliseconds, parsed.Errors.Count > 0 ? null : (int?)parsed.GetValue(option)?.TotalMilliseconds);
    }

    private async Task<string> CreateQueueAsync(string settings = "{}")
    {
        var name = $"{Guid.NewGuid():N}";
        (await _cluster.Api.PutAsync(Routes.Queue(name), settings)).Ok();
        return name;
    }
}
