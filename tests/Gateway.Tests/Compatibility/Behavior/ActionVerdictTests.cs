using System.Text.Json;
using System.Text.Json.Nodes;
using Quorate.Gateway.Api.Problems;
using Quorate.Gateway.Safeguards;

namespace Quorate.Gateway.Tests.Compatibility.Behavior;

/// <summary>
/// The file has the verdicts of a running gateway of version 0.4.0. Its first line has a value for each member. Each other line has an
/// action, a valid body, and the members that could be added to that body one at a time. Never change these lines.
/// </summary>
public sealed class ActionVerdictTests
{
    private static readonly string[][] Lines = Array.ConvertAll(
        File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Compatibility", "Behavior", "actions-0.4.tsv")), line => line.Split('\t'));

    private static readonly JsonObject Samples = JsonNode.Parse(Lines[0][1])!.AsObject();

    [Fact]
    public void RequestThatVersion040Accepted_IsAccepted()
    {
        var switches = Samples.Where(member => member.Value!.GetValueKind() == JsonValueKind.True).Select(member => member.Key);
        foreach (var line in Lines[1..])
        {
            Assert.Null(ErrorOf(line, null, null));
            Assert.All(AcceptedIn(line), member => Assert.Null(ErrorOf(line, member, Samples[member])));
            Assert.All(switches.Except(MembersOf(line)), member => Assert.Null(ErrorOf(line, member, false)));
        }
    }

    [Fact]
    public void MemberThatVersion040RejectedInEveryRequest_IsRejectedByName() => Assert.Empty(
        from lines in Lines[1..].GroupBy(line => line[0])
        from member in Samples.Select(each => each.Key).Except(lines.SelectMany(line => AcceptedIn(line).Concat(MembersOf(line))))
        where ErrorOf(lines.First(), member, Samples[member])?.Contains($"'{member}'", StringComparison.Ordinal) != true
        select $"{lines.Key} {member}");

    [Fact]
    public void All_KeepsItsOrder() => Assert.StartsWith(
        "reset-offsets release-lock replay publish failover create-topic add-partitions set-retention delete-group retry-jobs run-jobs "
        + "delete-jobs pause-queue resume-queue rerun-jobs add-job edit-job edit-key expire-key delete-key claim-entries ack-entries "
        + "delete-offsets create-key rename-key",
        string.Join(' ', SystemActions.All));

    private static string[] AcceptedIn(string[] line) => line.ElementAtOrDefault(2)?.Split(' ') ?? [];

    private static IEnumerable<string> MembersOf(string[] line) => JsonNode.Parse(line[1])!.AsObject().Select(member => member.Key);

    private static string? ErrorOf(string[] line, string? member, JsonNode? value)
    {
        var body = JsonNode.Parse(line[1])!.AsObject();
        if (member is not null)
        {
            body[member] = value!.DeepClone();
        }

        try
        {
            ActionRequests.Validate(ActionInfo.Of(line[0]), "t", body.Deserialize<SystemActionRequest>(ContractJson.Options)!);
            return null;
        }
        catch (InvalidArgumentException error)
        {
            return $"{line[0]} {body.ToJsonString()}: {error.Message}";
        }
    }
}
