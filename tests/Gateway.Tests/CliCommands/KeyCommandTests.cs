using System.Text.Json;

namespace Quorate.Gateway.Tests.CliCommands;

[Collection(CommandGateway.Name)]
public sealed class KeyCommandTests(CommandGateway fixture) : CommandTestBase(fixture)
{
    [Fact]
    public async Task Rollback_UndoesTheLastChange_OrRestoresARevision()
    {
        var first = (await OutputOfAsync("kv put undone 1")).Trim();

        await OutputOfAsync("kv put undone 2\nkv put undone 3\nkv delete undone\nkv rollback undone");
        Assert.Equal("3\n", await OutputOfAsync("kv get undone"));

        await OutputOfAsync($"kv rollback undone {first}");
        Assert.Equal("1\n", await OutputOfAsync("kv get undone"));
        Assert.Matches($@"(?s)put .*rollback to revision {first} +1 .*deleted .*\n{first} +put ", await OutputOfAsync("kv history undone"));
    }

    [Fact]
    public async Task Rollback_OfAKeyThatWasCreatedAgain_RestoresItsLastEarlierValue()
    {
        await OutputOfAsync("kv put reused old\nkv delete reused\nkv put reused new");

        await OutputOfAsync("kv rollback reused");

        Assert.Equal("old\n", await OutputOfAsync("kv get reused"));
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Keys_WithoutAPrefix_AreImportedListedAndExported()
    {
        var outcome = await Shell.RunAsync("quorate kv import >&2; quorate kv export", """{"!all":[1],"~all":"z"}""");

        var exported = JsonElement.Parse(outcome.Succeeded()).EnumerateArray().Select(entry => entry.GetRawText()).ToList();
        Assert.Contains("""{"key":"!all","value":[1]}""", exported);
        Assert.Contains("""{"key":"~all","value":"z"}""", exported);
        Assert.Matches("""(?s)\n!all .* \[1\] .*\n~all .* "z" """, await OutputOfAsync("kv list"));
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Keys_ExportedAndImportedUnderAnotherPrefix_ArePreviewedFirst()
    {
        (await Api.PutAsync(Routes.Key("cli-from/é"), """{"value":{"b":12345678901234567890123,"a":"😀"}}""")).Ok();

        var outcome = await Shell.RunAsync("""
            quorate kv export cli-from/ --file keys.json
            quorate kv import keys.json --strip-prefix cli-from/ --add-prefix cli-to/ --dry-run
            quorate kv import --strip-prefix cli-from/ --add-prefix cli-to/ < keys.json
            quorate kv export cli-to/
            """);

        Assert.Matches("(?s)^Dry run: 1 to create, 0 to update, 0 unchanged.*\n1 created, 0 updated", outcome.Succeeded());
        Assert.EndsWith("[\n  {\"key\":\"cli-to/é\",\"value\":{\"b\":12345678901234567890123,\"a\":\"😀\"}}\n]\n", outcome.Output, StringComparison.Ordinal);
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Export_ToALinkOrPipe_WritesThroughIt()
    {
        var outcome = await Shell.RunAsync("""
            echo old > target.json
            ln -s target.json link.json
            quorate kv export cli-none/ --file link.json
            test -L link.json
            cat target.json
            quorate kv export cli-none/ --file /dev/fd/3 3>&1 | cat
            """);

        Assert.Equal("[]\n[]\n", outcome.Succeeded());
    }

    [LinuxFact(Needs.Shell)]
    [Trait("Category", "Slow")]
    public async Task Export_IsReadableOnlyByItsOwner_WhateverItReplaces()
    {
        var outcome = await Shell.RunAsync("""
            umask 022
            echo old > earlier.json
            touch empty.json
            for file in new.json earlier.json empty.json; do
                quorate kv export cli-none/ --file $file
                stat -c %a $file
            done
            """);

        Assert.Equal("600\n600\n600\n", outcome.Succeeded());
    }
}
