using Quorate.Dashboard.Model;
using Quorate.Dashboard.Resources;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Model;

public class IncidentStoryTests
{
    private static readonly AlertView Alert = IncidentExamples.Alert(ProblemKinds.DeadLetters, "mail");

    [Fact]
    public void Figure_HasTheTimeOfItsMeasurement()
    {
        var alert = Alert with { ResolvedAt = At(90), Peak = new(At(40), 9, null, "It has 9.") };

        var story = StoryOf(IncidentExamples.Of(alert), Entry("alert.fired", 0), Entry("alert.resolved", 90));

        Assert.Equal(["0 Began: mail had dead letters.", "40 Peak: It has 9.", "90 Ended: mail had dead letters."], story);
    }

    [Fact]
    public void Deliveries_OfOneMessage_AreOneEntry()
    {
        var details = IncidentExamples.Of(Alert) with
        {
            Deliveries = [Sent(1, "pager"), Sent(1, "pager"), Sent(2, "hook"), Sent(2, "pager"), Sent(20, "pager")],
        };

        Assert.Equal(["1 Sent to pager and hook.", "20 Sent to pager."], StoryOf(details));

        static IncidentDelivery Sent(int second, string channel) =>
            new(At(second), channel, AlertStates.Firing, ProblemSeverities.Warning, null);
    }

    [Fact]
    public void Change_ThatIsRepeated_IsOneEntry()
    {
        var edit = IncidentExamples.Entry(IncidentEntryKinds.Configuration, IncidentRelations.Incident, "Edited.");

        Assert.Equal(2, StoryOf(IncidentExamples.Of(Alert), edit, edit, edit with { Actor = "ann" }).Count);
    }

    private static DateTimeOffset At(int second) => Alert.Problem.Since.AddSeconds(second);

    private static IncidentEntry Entry(string code, int second) => new(
        IncidentEntryKinds.Alert, IncidentRelations.Incident, SystemView.Own, null,
        AlertMessages.Of(code, Alert.Problem).ToEvent(At(second), $"system.{code}", "info", "mail", Alert.Rule));

    private static List<string> StoryOf(IncidentDetails details, params IncidentEntry[] entries) =>
        IncidentStory.Of(details, new(At(0), At(100), entries, false, false, null), new Text())
            .ConvertAll(entry => $"{(entry.Event.At - At(0)).TotalSeconds} {entry.Event.Message}");
}
