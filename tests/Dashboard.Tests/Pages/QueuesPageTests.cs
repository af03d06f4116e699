using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Quorate.Dashboard.Components.Layout;
using Quorate.Dashboard.Components.Pages.Queues;
using Quorate.Dashboard.Live;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class QueuesPageTests : ConsoleContext
{
    private QueueView[] _queues = [];

    [Fact]
    public void Page_QueueGrows_ShowsTheNewDepthWithoutReload()
    {
        var page = Show("/queues", Examples.Queue("orders", ready: 3));

        _queues = [Examples.Queue("orders", ready: 1234)];
        Feed.Snapshot(ConsoleTopics.Queues, new RowsPayload<SystemQueue>([], [], [], 1, true, []));

        Eventually(page, () => Assert.Contains("1,234", Line(Find(page, "queue-row")).TextContent));
    }

    [Theory]
    [InlineData(28.0, null, "+28/s", "growing")]
    [InlineData(0.05, null, "+3/min", "growing")]
    [InlineData(-3.0, 413.0, "empty in 7min", "draining")]
    [InlineData(0.0, null, "steady", "healthy")]
    [InlineData(null, null, "–", "healthy")]
    public void Row_OfAnAttachedSystem_ShowsTheGatewaysTrend(double? growth, double? left, string words, string state)
    {
        var trend = new RowTrend(growth, left, null, null) { History = new(Examples.Now, 30, [1, null, 3, 4], []) };
        var projected = state.Replace("healthy", SystemStates.Ok);
        Gateway.Rows<SystemQueue>(() => [new("mail", "list", projected, 9, null) { System = "r", Trend = trend }]);

        var page = Open<QueuesPage>("/queues");

        Assert.Equal(words, Find(page, "row-trend").TextContent.Replace("\u202f", ""));
        Assert.Equal(state, Find(page, "row-state").TextContent.Trim());
        Assert.Equal(2, First(page, ".sparkline .line").GetAttribute("d")!.Count(letter => letter == 'M'));
    }

    [Fact]
    public void Page_InADemoWithoutRedis_SaysHowToGetJobQueues()
    {
        Assert.Empty(All(Show("/queues"), "demo-no-redis"));

        Services.GetRequiredService<IOptions<DashboardOptions>>().Value.DemoLacksRedis = true;

        Assert.Contains("apt install redis-server", Find(Show("/queues"), "demo-no-redis").TextContent);
    }

    [Fact]
    public void Cell_WithoutAValue_IsMarked_SoThatAPhoneOmitsIt()
    {
        var page = Show("/queues", Examples.Queue("idle"), Examples.Queue("orders", ready: 3, oldestSeconds: 60));

        Eventually(page, () => Assert.Equal(
            [true, false], Query(page, "td[data-label=Oldest]").Select(cell => cell.ClassList.Contains("unset"))));
    }

    [Fact]
    public void Column_WithoutAValue_IsLeftOut_UntilARowHasOne()
    {
        var page = Show("/queues", Examples.Queue("orders"));
        Eventually(page, () => Assert.Contains("blank", First(page, "th.column-oldestEnqueuedAt").ClassList));
        Assert.DoesNotContain("blank", First(page, "th.column-ready").ClassList);

        _queues = [Examples.Queue("orders", ready: 3, oldestSeconds: 60)];
        Feed.Snapshot(ConsoleTopics.Queues, new RowsPayload<SystemQueue>([], [], [], 1, true, []));

        Eventually(page, () => Assert.Empty(Query(page, "th.column-oldestEnqueuedAt.blank")));
    }

    [Fact]
    public void Page_QueueDeleted_Disappears()
    {
        var page = Show("/queues", Examples.Queue("a"), Examples.Queue("b"));

        _queues = [Examples.Queue("b")];
        Feed.Snapshot(ConsoleTopics.Queues, new RowsPayload<SystemQueue>([], [], [], 1, true, []));

        Eventually(page, () => Assert.Equal(["b"], Names(page)));
    }

    [Fact]
    public void Page_NoQueues_TeachesTheFirstStep()
    {
        var page = Show("/queues");

        Assert.Contains("curl -X PUT 'http://localhost/api/v1/queues/orders%2Fnew'", Find(page, "empty-state").TextContent);
    }

    [Fact]
    public void State_NobodyTakes_SaysSo()
    {
        var row = RowExamples.Of(Examples.Queue("orders", ready: 3, oldestSeconds: 60));
        Gateway.Rows(
            () => new[] { row with { State = SystemStates.Pending, Problems = [ProblemKinds.QueueUnattended] } });

        var page = Open<QueuesPage>("/queues");

        Assert.Contains("no consumer", Line(Find(page, "queue-row")).TextContent);
    }

    [Fact]
    public void Filter_Typed_FindsConsumers()
    {
        var page = Show("/queues", Examples.Queue("a", consumer: "worker-7"), Examples.Queue("b"));

        Type(page, "table-filter", "worker-7");

        Eventually(page, () => Assert.Equal(["a"], Names(page)));
    }

    [Fact]
    public void Create_NameTyped_PutsTheQueueAndOpensIt()
    {
        Gateway.Refuse("GET", "/api/v1/queues/orders%2Fnew", FakeGateway.Problem(404, ErrorCodes.QueueNotFound));
        Gateway.Answer("PUT", "/api/v1/queues/orders%2Fnew", new PutQueueResponse("orders/new", true, new QueueConfiguration()));
        var page = Show("/queues");
        Press(page, "queue-create");
        Type(page, "queue-form-name", "orders/new");
        Type(page, "queue-form-MaxLength", "500");
        Type(page, "queue-form-Visibility", "2 min");
        Assert.Contains(
            """{"maxDeliveries":null,"visibilityMs":120000,"maxLength":500,"maxBytes":null,"overflow":"reject",""",
            Find(page, "confirm-dialog").TextContent);

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/queues/detail?queue=orders%2Fnew", Address));
        Assert.Contains("\"maxLength\":500", Gateway.Requests.Single(request => request.Asked.StartsWith("PUT")).Body);
    }

    [Fact]
    public void Create_WithTheNameOfAQueue_DoesNotResetIt()
    {
        Gateway.Answer("GET", Routes.Queue("q"), new { name = "q" });
        var page = Show("/queues");
        Press(page, "queue-create");
        Type(page, "queue-form-name", "q");

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Contains("already exists", ErrorAt(page, "queue-form-name")));
    }

    [Fact]
    public void Create_LimitThatIsNoNumber_CannotBeSent()
    {
        var page = Show("/queues");
        Press(page, "queue-create");
        Type(page, "queue-form-name", "q");

        Type(page, "queue-form-MaxBytes", "many");
        Assert.Contains(
            "a limit as a whole number", Find(page, "queue-form-MaxBytes").Closest(".mud-input-control")!.TextContent);

        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
    }

    private IRenderedComponent<QueuesPage> Show(string address, params QueueView[] queues)
    {
        _queues = queues;
        Gateway.Rows(() => _queues.Select(RowExamples.Of));
        var page = Open<QueuesPage>(address);
        Find(page, queues.Length == 0 ? "empty-state" : "queue-row");
        return page;
    }

    private static IEnumerable<string?> Names(IRenderedComponent<QueuesPage> page) =>
        All(page, "queue-row").Select(row => row.GetAttribute("data-key"));
}
