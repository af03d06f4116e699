using Quorate.Dashboard.Components.Pages.Queues;
using Quorate.Dashboard.Tests.Fakes;

namespace Quorate.Dashboard.Tests.Pages;

public class QueuePageTests : ConsoleContext
{
    [Fact]
    public void Page_OfAQueue_ShowsItsFiguresAndMessages()
    {
        Messages("ready", Examples.Message(17, """{"order":1}"""));

        var page = Show("/queues/detail?queue=orders", Examples.Queue("orders", ready: 1, delayed: 2, inFlight: 3, dead: 4));

        Assert.Equal(["1", "2", "3", "4"], new[] { "queue-ready", "queue-delayed", "queue-inflight", "queue-dead" }.Select(id => Find(page, id).TextContent));
        Eventually(page, () => Assert.Contains("""{"order":1}""", Line(Find(page, "queue-message")).TextContent));
        Assert.Contains("4 messages failed permanently, or reached the delivery limit (5)", Find(page, "queue-dead-notice").TextContent);
        AssertOrder(page, "queue-story", "queue-dead-notice", "queue-depth-chart", "queue-publish", "queue-ready");
    }

    [Fact]
    public void DeadLetters_OfAWave_OmitOlderOnes_AndOfferNoPurge()
    {
        var old = Examples.Message(1, "1") with { Since = Examples.Now.AddDays(-20) };
        Gateway.List(
            $"{Routes.Queue("orders")}/messages", () => new[] { old, old with { Id = 2, Since = Examples.Now } });
        var address = Dashboard.Model.JobPlaces.InWave("/queues/detail?queue=orders&view=dead", Examples.Now);

        var page = Show(address, Examples.Queue("orders", dead: 2));

        Eventually(page, () => Assert.Equal("2", Assert.Single(All(page, "queue-message")).GetAttribute("data-key")));
        Assert.Empty(All(page, "queue-purge"));
        Press(page, "queue-redrive");
        Eventually(page, () => Assert.Contains("Applies only to the messages", Find(page, "confirm-dialog").TextContent));
    }

    [Fact]
    public void Messages_ReadBeforeTheQueueEmptied_AreNotCountedAgainstNow()
    {
        Messages("ready", Examples.Message(17, "1"), Examples.Message(18, "2"));

        var page = Show("/queues/detail?queue=orders", Examples.Queue("orders"));

        Eventually(page, () => Assert.Equal("2 rows", Find(page, "row-count").TextContent));
        Assert.Contains("Updated", Find(page, "queue-messages-read").TextContent);
    }

    [Fact]
    public void Story_NobodyTakes_NamesWhatWaits()
    {
        Messages("ready");

        var page = Show("/queues/detail?queue=orders", Examples.Queue("orders", ready: 3, oldestSeconds: 90));

        Assert.Equal("stuck", Find(page, "queue-story").GetAttribute("data-mood"));
        Assert.Contains("3 ready; the oldest has waited 1\u202fmin\u202f30\u202fs", Find(page, "queue-story").TextContent);
    }

    [Fact]
    public void Page_WhileItIsOpen_FollowsTheQueue()
    {
        ShowCluster(Examples.Cluster());
        var page = Show("/queues/detail?queue=orders&view=consumers", Examples.Queue("orders"));
        Assert.Equal("idle", Find(page, "queue-story").GetAttribute("data-mood"));

        var growing = Examples.Queue("orders", ready: 33) with { Rates = new QueueRates(20, 9, 9) };
        var row = new SystemQueue("orders", "queue", SystemStates.Ok, 33, null) { Trend = new(11, null, 20, 9) };
        Gateway.Rows<SystemQueue>(() => [row with { System = SystemView.Own, Queue = growing }]);
        Gateway.Answer("GET", Routes.Queue("orders"), growing);

        Eventually(page, () => Assert.StartsWith("Growing by 11", Find(page, "queue-story").TextContent));
        Assert.Equal("33", Find(page, "queue-ready").TextContent);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Page_WhileReadsFail_ShowsTheError_AndDoesNotDiagnoseTheLastValues()
    {
        ShowCluster(Examples.Cluster());
        var page = Show("/queues/detail?queue=orders&view=consumers", Examples.Queue("orders", ready: 3));

        Gateway.Refuse("GET", Routes.Queue("orders"), FakeGateway.Problem(500, ErrorCodes.Internal));

        Assert.Contains(ErrorCodes.Internal, Find(page, "queue-error").TextContent);
        Assert.Empty(All(page, "queue-story"));
        Assert.Equal("3", Find(page, "queue-ready").TextContent);

        Gateway.Answer("GET", Routes.Queue("orders"), Examples.Queue("orders"));

        Eventually(page, () => Assert.Empty(All(page, "queue-error")));
        Assert.Equal("idle", Find(page, "queue-story").GetAttribute("data-mood"));
    }

    [Fact]
    public void Page_NoSuchQueue_TeachesHowToCreateIt()
    {
        Gateway.Refuse("GET", "/api/v1/queues/none", FakeGateway.Problem(404, ErrorCodes.QueueNotFound));
        var page = Open<QueuePage>("/queues/detail?queue=none");

        Assert.Contains("curl -X PUT 'http://localhost/api/v1/queues/none'", Find(page, "empty-state").TextContent);
    }

    [Fact]
    public void Message_Selected_ShowsItsBodyAndHeaders()
    {
        Messages("dead", Examples.Message(9, """{"a":1}""") with { Headers = new Dictionary<string, string> { ["kind"] = "mail" } });

        var page = Show("/queues/detail?queue=orders&view=dead&message=9", Examples.Queue("orders", dead: 1));

        Eventually(page, () => Assert.Contains("\"a\": 1", Find(page, "queue-message-body").TextContent));
        Assert.Contains("mail", Find(page, "queue-message-panel").TextContent);
    }

    [Fact]
    public void Message_BeyondTheFirstPage_IsReadByItsId()
    {
        Messages("dead", Examples.Message(9, "1"));
        Gateway.Answer("GET", "/api/v1/queues/orders/messages/7000?state=dead", Examples.Message(7000, "42"));

        var page = Show("/queues/detail?queue=orders&view=dead&message=7000", Examples.Queue("orders", dead: 5000));

        Eventually(page, () => Assert.Equal("42", Find(page, "queue-message-body").TextContent));
    }

    [Fact]
    public void Redrive_OneMessage_SendsItsIdAndAsksForNoName()
    {
        Messages("dead", Examples.Message(9, "1"));
        Gateway.Answer("POST", "/api/v1/queues/orders/redrive?dryRun=true", new MoveResponse(1, 0));
        Gateway.Answer("POST", "/api/v1/queues/orders/redrive", new MoveResponse(1, 0));
        var page = Show("/queues/detail?queue=orders&view=dead&message=9", Examples.Queue("orders", dead: 1));
        Press(page, "queue-redrive-one");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        Assert.Equal("""{"ids":[9],"max":null}""", Request("redrive").Body);
    }

    [Fact]
    public void Purge_SomeAfterTypingTheName_SendsHowManyWithTheReason()
    {
        Messages("ready", Examples.Message(1, "1"));
        Gateway.Answer("POST", "/api/v1/queues/orders/purge?dryRun=true", new PurgeResponse(20, 0));
        Gateway.Answer("POST", "/api/v1/queues/orders/purge", new PurgeResponse(5, 15));
        var page = Show("/queues/detail?queue=orders", Examples.Queue("orders", ready: 20));
        Press(page, "queue-purge");
        Type(page, "queue-act-count", "5");
        Assert.Contains("""-d '{"state":"ready","max":5}'""", Find(page, "confirm-dialog").TextContent);
        Assert.True(Find(page, "confirm-submit").HasAttribute("disabled"));

        Type(page, "confirm-input", "orders");
        Type(page, "confirm-reason", "test data");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        Assert.Equal(("""{"state":"ready","max":5}""", "test data"), (Request("purge").Body, Request("purge").Headers["X-Reason"]));
    }

    [Fact]
    public void Purge_MoreThanOneRequestTakes_CannotBeSent()
    {
        Messages("ready");
        Gateway.Answer("POST", "/api/v1/queues/orders/purge?dryRun=true", new PurgeResponse(20, 0));
        var page = Show("/queues/detail?queue=orders", Examples.Queue("orders", ready: 20));
        Press(page, "queue-purge");
        Type(page, "confirm-input", "orders");
        Eventually(page, () => Assert.False(Find(page, "confirm-submit").HasAttribute("disabled")));

        Type(page, "queue-act-count", "100001");

        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
    }

    [Fact]
    public void Publish_TestMessage_Enqueues()
    {
        Messages("ready");
        Gateway.Answer("POST", "/api/v1/queues/orders/messages", new EnqueueResponse([new EnqueuedMessageView(1, false)]));
        var page = Show("/queues/detail?queue=orders", Examples.Queue("orders"));
        Press(page, "queue-publish");
        Type(page, "publish-body", "{ broken");
        Eventually(page, () => Assert.True(Find(page, "confirm-submit").HasAttribute("disabled")));
        Type(page, "publish-body", """{"a":1}""");
        Type(page, "publish-priority", "7");

        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Empty(All(page, "confirm-dialog")));
        Assert.Contains("""{"body":{"a":1},"priority":7""", Request("messages").Body);
    }

    [Fact]
    public void Consumers_Shown_NameTheirMessagesInFlight()
    {
        var page = Show("/queues/detail?queue=orders&view=consumers", Examples.Queue("orders", inFlight: 3, consumer: "worker-7"));

        Assert.Contains("worker-7", Line(Find(page, "queue-consumer")).TextContent);
    }

    [Fact]
    public void Delete_Confirmed_GoesBackToTheList()
    {
        Gateway.Answer("DELETE", "/api/v1/queues/orders", new DeleteQueueResponse("orders", 3));
        var page = Show("/queues/detail?queue=orders&view=configuration", Examples.Queue("orders"));
        Press(page, "queue-delete");

        Type(page, "confirm-input", "orders");
        Submit(page, "confirm-dialog");

        Eventually(page, () => Assert.Equal("/queues", Address));
    }

    private IRenderedComponent<QueuePage> Show(string address, QueueView queue)
    {
        Gateway.Answer("GET", $"/api/v1/queues/{queue.Name}/history", new QueueHistory(queue.Name, []));
        Gateway.Answer("GET", $"/api/v1/queues/{queue.Name}", queue);
        var page = Open<QueuePage>(address);
        Find(page, "queue-figures");
        return page;
    }

    private void Messages(string state, params QueueMessageView[] messages)
    {
        Gateway.Answer("GET", $"/api/v1/queues/orders/messages?state={state}&limit=50", new Page<QueueMessageView>(messages, null));
        foreach (var message in messages)
        {
            Gateway.Answer("GET", $"/api/v1/queues/orders/messages/{message.Id}?state={state}", message);
        }
    }

    private FakeGateway.Request Request(string action) => Gateway.Requests.Single(request => request.Asked == $"POST /api/v1/queues/orders/{action}");
}
