using System.Reflection;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Quorate.Core.StateMachine;
using Quorate.Logs.Connections;
using Quorate.Logs.Links;
using Quorate.Node.Access;
using Quorate.Server.Cluster.Nodes;
using Quorate.Server.Platform.Api.Problems;
using Quorate.Server.Primitives.Locks;

namespace Quorate.Gateway.Tests.Api;

public sealed class ApiProblemsTests
{
    public static TheoryData<string> Codes() =>
        [.. typeof(ErrorCodes).GetFields(BindingFlags.Public | BindingFlags.Static).Select(field => (string)field.GetRawConstantValue()!)];

    /// <summary>Each code belongs to one feature, or to all of them.</summary>
    [Theory]
    [MemberData(nameof(Codes))]
    public void Kind_OfEveryCodeOfTheContract_IsDeclaredOnce(string code)
    {
        var kind = Assert.Single(Kinds, kind => kind.Code == code);

        Assert.InRange(kind.Status, 400, 599);
    }

    [Theory]
    [InlineData(typeof(NoQuorumException), ErrorCodes.NoQuorum, 503, "1")]
    [InlineData(typeof(OverloadedException), ErrorCodes.Overloaded, 429, "1")]
    [InlineData(typeof(DiskFullException), ErrorCodes.DiskFull, 507, null)]
    [InlineData(typeof(InvalidCastException), ErrorCodes.Internal, 500, null)]
    public async Task Exception_UnderApi_BecomesAProblem(Type type, string code, int status, string? retryAfter)
    {
        var error = type == typeof(NoQuorumException) ? new NoQuorumException(mayHaveHappened: true) : (Exception)Activator.CreateInstance(type)!;

        var (context, problem) = await RunAsync("/api/v1/kv/k", _ => throw error);

        Assert.Equal(status, context.Response.StatusCode);
        Assert.Equal(code, problem.Code);
        Assert.Equal(retryAfter, context.Response.Headers.RetryAfter.FirstOrDefault());
    }

    [Fact]
    public async Task Exception_Unexpected_IsLoggedAndNotShown()
    {
        var log = new List<Exception?>();

        var (_, problem) = await RunAsync("/api/v1/kv/k", _ => throw new InvalidCastException("secret"), new Recorder(log));

        Assert.DoesNotContain("secret", JsonSerializer.Serialize(problem), StringComparison.Ordinal);
        Assert.False(string.IsNullOrEmpty(problem.TraceId));
        Assert.Equal("secret", Assert.Single(log)!.Message);
    }

    [Fact]
    public async Task Disconnect_WhileTheBodyIsRead_IsNotLogged()
    {
        var (log, context) = (new List<Exception?>(), new DefaultHttpContext { Request = { Path = Routes.Batch } });
        var error = new IOException("The request stream was aborted.", new Microsoft.AspNetCore.Connections.ConnectionAbortedException());

        await new ProblemMiddleware(_ => throw error, new Recorder(log)).InvokeAsync(context);

        Assert.Equal(StatusCodes.Status499ClientClosedRequest, context.Response.StatusCode);
        Assert.Empty(log);
    }

    [Fact]
    public async Task Exception_ElsewhereThanUnderApi_IsNotTouched() =>
        await Assert.ThrowsAsync<InvalidCastException>(() => RunAsync("/page", _ => throw new InvalidCastException()));

    [Fact]
    public void Result_ThatIsNoRefusal_HasNoProblem() =>
        Assert.Throws<InvalidOperationException>(() => new ResultViews([]).ProblemOf(new CommandResult.KvDeleted(1), default));

    [Fact]
    public void LockQueueFull_IsOverload()
    {
        var problem = LockProblems.Of(new CommandResult.LockQueueFull(1024), default)!;

        Assert.Equal(ErrorCodes.Overloaded, problem.Kind.Code);
        Assert.True(problem.RetryAfterMs > 0);
    }

    [Fact]
    public void Command_ThatSomeNodeDoesNotUnderstandYet_IsNoOverload()
    {
        var problem = ClusterProblems.Of(new CommandResult.FormatTooNew(2, 1), default)!;

        Assert.Equal((ErrorCodes.ClusterUpgrading, StatusCodes.Status503ServiceUnavailable), (problem.Kind.Code, problem.Kind.Status));
        Assert.True(problem.RetryAfterMs > 0);
    }

    [Fact]
    public async Task NoQuorum_OnALogBackend_HasTheBackendsError_AndNoAdviceAboutMembers()
    {
        using var kafka = new Systems.StubKafka();
        var link = LogLink.Open(ConnectionString.Parse($"kafka://{kafka.Address}"), new("gateway"));
        await using var client = link.Cluster;
        await Eventually.HoldsAsync(() => link.Failure?.Contains("authoriz", StringComparison.OrdinalIgnoreCase) == true);

        var (_, problem) = await RunAsync("/api/v1/kv/a", _ => throw new NoQuorumException(false), services: new ServiceCollection().AddSingleton(client));

        Assert.Equal(ErrorCodes.NoQuorum, problem.Code);
        Assert.Matches("^The log backend is unavailable: .*uthoriz.* Nothing was changed.$", problem.Detail);
    }

    private static IEnumerable<ProblemKind> Kinds => GatewayAssemblies.Types
        .SelectMany(type => type.GetFields(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static))
        .Where(each => each.FieldType == typeof(ProblemKind))
        .Select(each => (ProblemKind)each.GetValue(null)!);

    private static async Task<(HttpContext Context, Problem Problem)> RunAsync(
        string path, RequestDelegate next, ILogger<ProblemMiddleware>? logger = null, IServiceCollection? services = null)
    {
        var context = new DefaultHttpContext { RequestServices = (services ?? new ServiceCollection()).BuildServiceProvider() };
        var body = new MemoryStream();
        context.Request.Path = path;
        context.Response.Body = body;
        await new ProblemMiddleware(next, logger ?? NullLogger<ProblemMiddleware>.Instance).InvokeAsync(context);
        return (context, JsonSerializer.Deserialize<Problem>(body.ToArray(), Contracts.ContractJson.Options)!);
    }

    private sealed class Recorder(List<Exception?> log) : ILogger<ProblemMiddleware>
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            log.Add(exception);
    }
}
