using System.Reflection;
using System.Text.Json.Nodes;
using Quorate.Common.Actions;
using static Quorate.Cli.Syntax;

namespace Quorate.Cli;

/// <summary>
/// One option for each member of <see cref="SystemActionRequest"/>. The declarations in <see cref="SystemActions"/> decide which
/// action takes which option. The gateway validates the values.
/// </summary>
internal static class ActionOptions
{
    /// <summary>It can be a secret, or longer than an argument may be.</summary>
    private const string ReadFromInput = "value";

    private const string Strict = "strict";

    /// <summary>By the member's JSON name. The command itself sets the omitted members.</summary>
    private static readonly Dictionary<string, Option> ByMember = typeof(SystemActionRequest).GetProperties()
        .Where(member => member.Name is not (nameof(SystemActionRequest.Preview) or nameof(SystemActionRequest.ReportsCount)))
        .ToDictionary(JsonNameOf, Create);

    private static readonly Option<bool> Raw = Flag<bool>(
        "--raw", "For publish, replay. Write messages that do not fit the topic's subjects, as --strict false does.");

    public static IEnumerable<Option> All => ByMember.Values.Append(Raw);

    /// <summary>Such as <c>claim-entries PENDING-ENTRIES --group --to (--ids | --count) [--consumer]</c>.</summary>
    public static string UsageOf(ActionInfo action)
    {
        List<string> words = [action.Name, TargetOf(action), .. NamesOf(action.Required)];
        if (action.Alternatives is not [])
        {
            words.Add($"({string.Join(" | ", NamesOf(action.Alternatives))})");
        }

        words.AddRange(NamesOf(action.Members.Except(action.Required).Except(action.Alternatives)).Select(name => $"[{name}]"));
        return string.Join(' ', words);
    }

    /// <exception cref="ExitException">The action does not take one of the options, or needs another.</exception>
    public static async Task<SystemActionRequest> ReadAsync(Call call, ActionInfo action)
    {
        var given = ByMember.Keys.Where(member => call.Has(ByMember[member])).ToList();
        RequireMembers(action, given);
        var body = new JsonObject();
        foreach (var member in given)
        {
            body[member] = ValueOf(call, ByMember[member]);
        }

        if (call.Resets(Raw, ByMember[Strict]))
        {
            if (!action.Members.Contains(Strict))
            {
                throw new ExitException(Exit.Usage, $"{action.Name} does not accept --raw. Usage: {UsageOf(action)}");
            }

            body[Strict] = false;
        }

        if (body[ReadFromInput]?.ToString() == "-")
        {
            body[ReadFromInput] = await StandardStreams.ReadAllAsync(call.Stop);
        }

        return body.Deserialize(ClientJson.Of<SystemActionRequest>())!;
    }

    /// <summary>Stricter than the gateway, which still ignores the members that a release ignored.</summary>
    private static void RequireMembers(ActionInfo action, List<string> given)
    {
        if (NamesOf(given.Except(action.Members)) is [_, ..] unused)
        {
            throw Misuse($"does not accept {string.Join(" or ", unused)}");
        }

        if (NamesOf(action.Required.Except(given)) is [_, ..] missing)
        {
            throw Misuse($"requires {string.Join(" and ", missing)}");
        }

        if (action.Alternatives is not [] && !action.Alternatives.Any(given.Contains))
        {
            throw Misuse($"requires {string.Join(" or ", NamesOf(action.Alternatives))}");
        }

        ExitException Misuse(string fault) => new(Exit.Usage, $"{action.Name} {fault}. Usage: {UsageOf(action)}");
    }

    private static string[] NamesOf(IEnumerable<string> members) =>
        [.. members.Where(ByMember.ContainsKey).Select(member => ByMember[member].Name)];

    private static string TargetOf(ActionInfo action) => JsonNamingPolicy.KebabCaseUpper.ConvertName(action.About.ToString());

    private static string JsonNameOf(PropertyInfo member) => JsonNamingPolicy.CamelCase.ConvertName(member.Name);

    private static Option Create(PropertyInfo member)
    {
        var name = "--" + JsonNamingPolicy.KebabCaseLower.ConvertName(member.Name);
        var readers = ActionInfo.All.Where(action => action.Reads(JsonNameOf(member))).Select(action => action.Name);
        var use = $"For {string.Join(", ", readers)}.";
        return member.PropertyType switch
        {
            var type when type == typeof(bool?) => Flag<bool>(name, use),
            var type when type == typeof(int?) => Flag<int>(name, use),
            var type when type == typeof(long?) => Flag<long>(name, use),
            var type when type == typeof(DateTimeOffset?) =>
                Flag<DateTimeOffset>(name, $"{use} A time such as 2026-05-01T12:30:00Z."),
            var type when type == typeof(IReadOnlyList<string>) =>
                Flag<string[]>(name, $"{use} Repeat it for each item."),
            var type when type == typeof(IReadOnlyDictionary<string, string>) => Pairs(name, $"{use} Can be repeated."),
            _ when JsonNameOf(member) == ReadFromInput => Flag<string>(name, $"{use} With -, it is read from standard input."),
            _ => Flag<string>(name, use),
        };
    }

    private static Option<JsonObject> Pairs(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "name=value",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result =>
        {
            var pairs = new JsonObject();
            foreach (var token in result.Tokens)
            {
                if (token.Value.Split('=', 2) is [[_, ..] key, var text] && !pairs.ContainsKey(key))
                {
                    pairs[key] = text;
                }
                else
                {
                    result.AddError($"{name} must be name=value with a new name each time, but is '{token.Value}'.");
                }
            }

            return pairs;
        },
    };

    private static JsonNode? ValueOf(Call call, Option option) => option switch
    {
        Option<bool> flag => call.Get(flag),
        Option<int> number => call.Get(number),
        Option<long> number => call.Get(number),
        Option<DateTimeOffset> time => call.Get(time),
        Option<string[]> list => new JsonArray([.. call.Get(list)!.Select(item => JsonValue.Create(item))]),
        Option<JsonObject> pairs => call.Get(pairs),
        _ => call.Get((Option<string>)option),
    };
}
