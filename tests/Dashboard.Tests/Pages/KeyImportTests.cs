using Microsoft.Extensions.DependencyInjection;
using Quorate.Dashboard.Components.Pages.Kv;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class KeyImportTests : ConsoleContext
{
    [Theory]
    [InlineData("", "文件为空")]
    [InlineData("[\n{]", "第 2 行第 2 个字节")]
    [InlineData("""[{"key":"a","value":1,"tll":5}]""", "第 1 项（a）含有未知字段 tll")]
    public void InvalidFile_IsExplainedInTheConsolesLanguage(string content, string message)
    {
        Services.GetRequiredService<Text>().Language = Text.Chinese;

        var page = Import(content);

        Eventually(page, () => Assert.Contains(message, Find(page, "kv-import-error").TextContent));
    }

    [Fact]
    public void PrefixThatAKeyLacks_MarksItsField_UntilItIsCorrected()
    {
        var page = Import("""{"app/a":1}""");

        Type(page, "kv-import-strip", "shop/");
        Eventually(page, () => Assert.Contains("does not begin with 'shop/'", ErrorAt(page, "kv-import-strip")));

        Type(page, "kv-import-strip", "app/");
        Eventually(page, () => Assert.Empty(ErrorAt(page, "kv-import-strip")));
    }

    [Fact]
    public void EtcdOutput_WithAKeyThatWouldBeRejected_CannotBeImported()
    {
        Gateway.Refuse("GET", Routes.Key("a"), FakeGateway.Problem(404, ErrorCodes.KeyNotFound));
        Gateway.Answer("POST", Routes.KvPreflight, new KeyPreflightResponse([new("a", ErrorCodes.Forbidden, "")], 1024, 0, new Dictionary<string, long>()));

        var page = Import("""{"header":{"revision":2},"kvs":[{"key":"YQ==","value":"MQ=="},{"key":"Yg==","lease":7}]}""");

        Eventually(page, () => Assert.Contains("The first is a.", Find(page, "kv-import-blocked").TextContent));
        Assert.Contains("lease or session: 1.", Find(page, "confirm-dialog").TextContent);
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));
    }

    private IRenderedComponent<KeyValuePage> Import(string content)
    {
        Gateway.List(Routes.Kv, () => (KeyView[])[]);
        var page = Open<KeyValuePage>("/kv");
        Press(page, "kv-import");
        Find(page, "kv-import-strip");
        ChooseFile(page, "keys.json", content);
        return page;
    }
}
