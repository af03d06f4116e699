using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Cli;
using Quorate.Cli.Config;
using Quorate.Gateway.Tests.Api.OpenApi;

namespace Quorate.Gateway.Tests.CliCommands.Config;

/// <summary>Reading and writing the file of <c>quorate config</c>, without a gateway.</summary>
public sealed class ConfigFileTests
{
    public static readonly string Sample =
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "CliCommands/Config/sample.yaml"));

    private static readonly Dictionary<string, string> Variables = new()
    {
        ["REDIS_PASSWORD"] = "p@ss/wö rd\r\n",
        ["REDIS_ADDRESS"] = "cache:6379",
        ["OPS_URL"] = "https://ops.example/hook?key=a%20b",
        ["P"] = "a@b",
        ["EMPTY"] = "",
    };

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void Sample_KeepsNamesAsText_WithAnyLineEnding(string ending)
    {
        var file = Read(Sample.ReplaceLineEndings(ending));

        Assert.Equal(
            "system cache, role no, account 007, account zoë, view shop, rule deep_queue, rule node_away, channel ops",
            string.Join(", ", file.Objects.Keys));
        Assert.Equal("007", (string?)file.Objects[new(ConfigSection.Roles, "no")]["grants"]![1]!["prefix"]);
        Assert.Equal(
            "Add consumers: see ${RUNBOOK}, 第3章.", (string?)file.Objects[new(ConfigSection.Rules, "deep_queue")]["advice"]);
        Assert.Equal(["redis://:p%40ss%2Fw%C3%B6%20rd@cache:6379?allow=get", Variables["OPS_URL"]], file.Secrets.Values);
        Assert.Equal(12, file.Errors.Lines["accounts.007.roles[1]"]);
    }

    [Theory]
    [InlineData("{\n\t// A comment\n\t\"$schema\": \"x\",\n\t\"accounts\": { \"a\": { \"roles\": [\"\\u0076iewer\",] } }\n}")]
    [InlineData("{ accounts: { a: { roles: [viewer] } } }")]
    [InlineData("%YAML 1.2\n---\naccounts:\n  a:\n    roles:\n    - !!str viewer # A comment\nroles:\n...\n---\n")]
    [InlineData("accounts:\n  b: &base { roles: [viewer] }\n  a:\n    <<: *base")]
    [InlineData("accounts:\n  b: &base { roles: [admin] }\n  a:\n    roles: [viewer]\n    <<: *base")]
    public void OtherSpellings_GiveTheSameObject(string text) =>
        Assert.Equal("""{"roles":["viewer"]}""", Read(text).Objects[new(ConfigSection.Accounts, "a")].ToJsonString());

    [Theory]
    [InlineData("roles:\n\uFEFFaccounts:\n  a: { roles: [viewer] }", "line 2: This line has a byte order mark")]
    [InlineData("# Nothing\n", "line 1: The file is empty")]
    [InlineData("- a", "line 1: Expected a mapping with the fields systems, roles")]
    [InlineData("roles: {}\nrole: {}", "line 2, role: Unknown field")]
    [InlineData("roles:\n  - name: a", "line 1, roles: Expected a mapping from names")]
    [InlineData("views:\n  a: {}\n  b: {}\n  'a': {}", "line 4, views.a: Duplicate key. It is also in line 2")]
    [InlineData("{\"views\": {},\n\"views\": {}}", "line 2, views: Duplicate key")]
    [InlineData("{\"views\": {\n\"a\": {}\n\"b\": {}}}", "line 3, views.a: Invalid JSON")]
    [InlineData("{\"views\": {\"\\ud800\": {}}}", "line 1, views: Invalid JSON")]
    [InlineData("views:\n\ta: {}", "line 2: Invalid YAML")]
    [InlineData("views:\n  a:\n    regions: []\n   systems: []", "line 4, views.a")]
    [InlineData("views:\n  a:\n    regions:\u00a0[]", "line 3: This line has a non-breaking space")]
    [InlineData("views:\n  a:\n    systems: [b\n", "views.a.systems")]
    [InlineData("views: {}\n---\nroles: {}", "line 2: Invalid YAML. A second document")]
    [InlineData("views:\n  ..: {}", "line 2, views...: A name cannot be")]
    [InlineData("accounts:\n  a:\n    roles: viewer", "line 3, accounts.a.roles: Expected a list")]
    [InlineData("accounts:\n  a:", "line 2, accounts.a.roles: This field is required")]
    [InlineData(
        "roles:\n  a:\n    grants:\n    - area: keys\n      level: all", "line 5, roles.a.grants[0].level: Expected one of read")]
    [InlineData("roles:\n  a:\n    grants:\n    - area: *\n", "Write * as \"*\"")]
    [InlineData("roles:\n  a:\n    grants:\n    - prefix: #1/", "line 4, roles.a.grants[0].prefix: The value is missing")]
    [InlineData("rules:\n  a:\n    forMs: 5m", "line 3, rules.a.forMs: Expected an integer")]
    [InlineData("overrides:\n  a object b:\n    threshold: 5k", "line 3, overrides.a object b.threshold: Expected a number")]
    [InlineData("overrides:\n  a b: {}", "line 2, overrides.a b: Expected a rule, 'object' or 'prefix', and a subject")]
    [InlineData("rules:\n  a:\n    forMs: 010", "line 3, rules.a.forMs: Expected an integer")]
    [InlineData("rules:\n  a:\n    enabled: 0", "line 3, rules.a.enabled: Expected true or false")]
    [InlineData("rules:\n  a:\n    advice: ${P}", "line 3, rules.a.advice: Only connectionString and address can use variables")]
    [InlineData("rules:\n  a:\n    advice: !secret x", "line 3, rules.a.advice: Invalid YAML. Tags are not supported")]
    [InlineData("systems:\n  a:\n    connectionString: ${A}${EMPTY}",
        "line 3, systems.a.connectionString: Environment variables that are not set or empty: A, EMPTY")]
    [InlineData(
        "systems:\n  a:\n    connectionString: ${P:-x}", "line 3, systems.a.connectionString: A reference must have the form")]
    [InlineData("channels:\n  a:\n    kind: chat\n    address: https://h/$P", "line 4, channels.a.address: Write a reference as")]
    [InlineData("systems:\n  a:\n    connectionString: h:1,password=x", "line 3, systems.a.connectionString: Expected a URL")]
    [InlineData("systems:\n  a:\n    connectionString: redis://h,password=x", "line 3, systems.a.connectionString: Expected a")]
    [InlineData("systems:\n  a:\n    connectionString: reddis://h", "line 3, systems.a.connectionString: Expected a URL")]
    [InlineData("views:\n<<<<<<< HEAD\n  a: {}\n=======\n  b: {}\n>>>>>>> other", "line 2: This line begins a merge conflict")]
    [InlineData("rules:\n  a:\n    severity: info\n    advice: Do: this", "line 4, rules.a.advice: Invalid YAML. ")]
    [InlineData("rules:\n  a:\n    severity: info\n    advice: @here", "line 4, rules.a.advice: Invalid YAML. ")]
    [InlineData("rules:\n  a:\n    advice: \"open\n  b: {}", "line 3, rules.a.advice: Invalid YAML. ")]
    [InlineData("rules:\n  a: {severity: info, advice: !x y}", "line 2, rules.a.advice: Invalid YAML. ")]
    [InlineData("roles:\n  a:\n    grants:\n    - area: keys\n    - area: *", "line 5, roles.a.grants[1].area: Invalid YAML. ")]
    [InlineData("rules:\n  a:\n    severity: info\n   advice: x", "line 4, rules.a.severity: Invalid YAML in or after this field")]
    [InlineData("rules:\n  a:\n    advice: Runbook: start a worker", "Put a value that contains ': ' in quotes")]
    public void Error_NamesItsLineAndField(string text, string expected)
    {
        var error = Assert.Throws<ExitException>(() => Read(text));

        Assert.Contains(expected, string.Join('\n', error.Details));
        Assert.Equal(Exit.Usage, error.Code);
    }

    [Theory]
    [InlineData("")]
    [InlineData("\n")]
    public void BlockScalarAtTheEnd_DoesNotDependOnTheFinalLineBreak(string ending) => Assert.Equal(
        "Look.\n", (string?)Read($"rules:\n  a:\n    advice: |\n      Look.{ending}").Objects.Values.Single()["advice"]);

    [Fact]
    public void AliasesOfALongText_AreAnError()
    {
        var text = $"a: &long {new string('x', 500_000)}\nb: [{string.Join(',', Enumerable.Repeat("*long ", 2000))}]";

        Assert.Contains("more than 16000000 characters", Assert.Throws<ExitException>(() => Read(text)).Details[0]);
    }

    [Fact]
    public void DeepNestingAndExpandingAliases_AreErrors()
    {
        var aliases = Enumerable.Range(1, 30).Select(level => $"a{level}: &a{level} [*a{level - 1}, *a{level - 1}]")
            .Prepend("a0: &a0 x");

        Assert.Contains("nested", Assert.Throws<ExitException>(() => Read("views: " + new string('[', 2000))).Details[0]);
        Assert.Contains("expand", Assert.Throws<ExitException>(() => Read(string.Join('\n', aliases))).Details[0]);
    }

    [Fact]
    public void ExportedStrings_AreReadBackUnchanged()
    {
        string[] texts =
        [
            "no", "007", "1e3", "null", "~", "<<", "*", "a: b", "a #b", "#", " a ", "'\"\\", "a\nb\r\n", "\t",
            "\u0085\u2028\uFEFF\u007F", "😀", "- a", "[",
            "{a}", "!a", "%", "@", "$a", "a:", "? a", "|", "---", new string('a', 300) + " b",
        ];
        var views =
            texts.Select(text => KeyValuePair.Create(text, (JsonNode?)new JsonObject { ["prefixes"] = new JsonArray(text) }));
        var document = new JsonObject { ["views"] = new JsonObject(views) };

        Assert.All([ConfigExport.Yaml(document), ConfigExport.Json(document)], written => Assert.Equal(
            texts.Select(text => (text, text)),
            Read(written).Objects.Select(each => (each.Key.Name, (string)each.Value["prefixes"]![0]!))));
        Assert.Contains("\"no\":\n    prefixes:\n      - \"no\"\n  \"007\":", ConfigExport.Yaml(document));
    }

    [Theory]
    [InlineData("redis://u:a%40b@h?locks=$${x}&sentinelPassword=a%40b", "SYSTEM_S_PASSWORD SYSTEM_S_SENTINEL_PASSWORD")]
    [InlineData("kafka://h?registry=https://u:a%40b@r&groups=***", "SYSTEM_S_REGISTRY_PASSWORD")]
    [InlineData("kafka://h?registry=https%3A%2F%2Fu%3Aa%2540b%40r", "SYSTEM_S_REGISTRY_PASSWORD")]
    [InlineData("kafka://h?registry=https://r&registryToken=a%40b", "SYSTEM_S_REGISTRY_TOKEN")]
    public void EachSecretOfAConnectionString_BecomesAVariable_ThatRestoresIt(string stored, string variables)
    {
        var id = new ObjectId(ConfigSection.Systems, "s");
        var template = SecretReferences.Name(new() { [id] = ConnectionText.MaskSecrets(stored) })[id];

        Assert.DoesNotContain("a%", template);
        Assert.Equal(stored, SecretReferences.Expand(template, name => variables.Split(' ').Contains(name) ? "a@b" : null));
    }

    [Fact]
    public void SimilarNames_DoNotShareAVariable()
    {
        string[] names = ["a-b", "a.b", "A_B", "c"];
        var variables = SecretReferences.Name(names.ToDictionary(name => new ObjectId(ConfigSection.Channels, name), _ => "***"))
            .Values;

        Assert.Equal(names.Length, variables.Distinct().Count());
        Assert.Contains("${CHANNEL_C_ADDRESS}", variables);
    }

    /// <summary>When this fails, add the new member or value to <c>src/Cli/Config/config.schema.json</c>.</summary>
    [Theory]
    [InlineData("systems", "PutSystemRequest")]
    [InlineData("roles", "PutRoleRequest")]
    [InlineData("accounts", "PutAccountRequest")]
    [InlineData("views", "PutSavedViewRequest")]
    [InlineData("rules", "PutAlertRuleRequest")]
    [InlineData("overrides", "PutAlertOverrideRequest")]
    [InlineData("channels", "PutAlertChannelRequest")]
    public void Schema_HasTheMembersTypesAndValuesOfTheApi(string section, string request)
    {
        var schemas = ApiDescription.Committed.Json.GetProperty("components").GetProperty("schemas");

        Assert.Equal(
            Describe(schemas.GetProperty(request)), Describe(ConfigSection.All.Single(each => each.Name == section).Schema));

        string Describe(JsonElement schema)
        {
            if (ConfigSchema.Keyword(schema, "$ref") is { } reference)
            {
                return Describe(schemas.GetProperty(reference.GetString()!.Split('/')[^1]));
            }

            var values = ConfigSchema.Strings(schema, "enum").Concat(ConfigSchema.Strings(schema, "x-extensible-enum"))
                .OfType<string>();
            var fields = ConfigSchema.FieldsOf(schema).Select(field => $"{field.Key}: {Describe(field.Value)}");
            var items = ConfigSchema.Keyword(schema, "items") is { } item ? Describe(item) : "";
            return $"{schema.GetProperty("type")}({string.Join(", ", values.Concat(fields).Order())}{items})";
        }
    }

    [Fact]
    public void Schema_HasOnlyKeywordsThatTheReaderEnforces()
    {
        string[] known =
            ["type", "properties", "additionalProperties", "required", "items", "enum", "minimum", "maximum", "default"];

        Assert.Empty(KeywordsOf(ConfigSchema.Root).Except([.. known, "$schema", "title", "description"]));
        Assert.Equal(ConfigSection.All.Select(section => section.Name), ConfigSchema.FieldsOf(ConfigSchema.Root).Keys.Skip(1));

        static IEnumerable<string> KeywordsOf(JsonElement schema) => schema.EnumerateObject().SelectMany(keyword => keyword switch
        {
            { Name: "properties" } => ConfigSchema.FieldsOf(schema).Values.SelectMany(KeywordsOf),
            { Value.ValueKind: JsonValueKind.Object } => KeywordsOf(keyword.Value),
            _ => [keyword.Name],
        });
    }

    private static ConfigFile Read(string text) => new("config.yaml", text, Variables.GetValueOrDefault);
}
