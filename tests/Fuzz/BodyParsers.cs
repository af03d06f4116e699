using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Quorate.Logs.Links;
using Quorate.Logs.Logs;
using Quorate.Server.Platform.Api.Input;
using Quorate.Server.Platform.Hosting;
using Quorate.Server.Platform.Http;
using Quorate.Server.Primitives.Kv;
using Quorate.Server.Primitives.Proposals;
using Quorate.Server.Primitives.Queues;
using Quorate.Server.Primitives.Transactions;
using Quorate.Server.Replication.Documents;
using Quorate.Server.Replication.Regions;

namespace Quorate.Fuzz;

/// <summary>The gateway's own JSON body readers, behind the checks that every JSON body passes.</summary>
internal static class BodyParsers
{
    private const string Message = """{"body":{"a":[1,"\u00e9"]},"priority":3,"delayMs":10,"dedupId":"d","headers":{"h":"v"}}""";

    private static readonly string[] Operations =
    [
        """{"op":"put","key":"k","value":7,"ttlMs":1000,"sessionId":"5"}""", """{"op":"delete","key":"k"}""", """{"op":"get","key":"k"}""",
        """{"op":"put","collection":"c","key":"k","value":{}}""", """{"op":"delete","collection":"c","key":"k"}""",
        """{"op":"put","cache":"k","value":1,"ttlMs":1000}""", """{"op":"add","counter":"c","delta":1,"min":0,"max":9}""",
        """{"op":"set","counter":"c","value":1}""", $$"""{"op":"enqueue","queue":"q","messages":[{{Message}}]}""",
        """{"op":"ack","queue":"q","receipts":["1-2"]}""", """{"op":"nack","queue":"q","receipts":["1-2"],"delayMs":5}""",
        """{"op":"release","lock":"l","owner":"o","fencingToken":3}""", """{"op":"publish","topic":"a.b","payload":null}""",
        """{"op":"transfer","id":"t","from":"a","to":"b","amount":5,"pending":true,"ttlMs":1000,"memo":"m"}""",
        """{"op":"post","id":"p","from":"a","amount":1}""", """{"op":"void","id":"v","from":"a"}""",
    ];

    private static readonly string[] OnlyInBatches =
    [
        """{"op":"dequeue","queue":"q","max":2,"visibilityMs":1000,"consumer":"c"}""", """{"op":"put","key":"k","value":7,"ifRevision":3}""",
        """{"op":"renew","lock":"l","owner":"o","fencingToken":3,"ttlMs":1000}""",
    ];

    private static readonly string[] OnlyInTransactions =
    [
        """{"op":"proclaim","election":"e","candidate":"c","fencingToken":3,"value":1}""", """{"op":"resign","election":"e","candidate":"c"}""",
    ];

    private static readonly string[] Conditions =
    [
        """{"key":"k","exists":false}""", """{"key":"k","revision":3}""", """{"key":"k","value":{"a":1}}""", """{"lock":"l","owner":"o","fencingToken":3}""",
        """{"queue":"q","ready":0}""", """{"election":"e","leader":"c"}""", """{"collection":"c","key":"k","exists":true}""", """{"counter":"c","value":1}""",
        """{"account":"a","available":1}""",
    ];

    private static readonly Lazy<IServiceProvider> Services = new(CreateServices);

    public static Parser[] All =>
    [
        Of<PutKeyBody>("key-body", ["""{"value":{"a":[1.5e3,true,null,"\ud83d\ude00"]},"ttlMs":1000,"sessionId":"5"}"""]),
        Of<EnqueueBody>("enqueue-body", [$$"""{"messages":[{{Message}},{"body":1}]}"""]),
        Of<BatchBody>("batch-body", Operations.Concat(OnlyInBatches).Select(operation => $$"""{"operations":[{{operation}}]}""")),
        Of<TransactionBody>("transaction-body", Operations.Concat(OnlyInTransactions).Select((operation, index) =>
            $$"""{"compare":[{{Conditions[index % Conditions.Length]}}],"then":[{{operation}}],"else":[]}""")),
        Of<PutDocumentBody>("document-body", ["""{"value":{"a":"b"},"rev":null}"""]),
        Of<ResolveConflictBody>("conflict-body", ["""{"value":{"a":1},"rev":"2-a"}""", """{"strategy":"lww","region":"eu"}"""]),
        Of<ProposalBody>("proposal-body", [$$"""{"subject":"s","voters":["a"],"quorum":1,"ttlMs":1000,"change":{"then":[{{Operations[0]}}]},"payload":1}"""]),
    ];

    private static Parser Of<T>(string name, IEnumerable<string> seeds)
        where T : class, IBindableFromHttpContext<T>, IEndpointParameterMetadataProvider
    {
        var endpoint = new Lazy<Endpoint>(() =>
        {
            var routes = new FakeRoutes();
            RequestDelegate bind = async context => await T.BindAsync(context, null!);
            InputCheck.ApplyTo(routes.MapGroup("")).MapPost("/", bind).Add(builder => T.PopulateMetadata(null!, builder));
            return routes.DataSources.Single().Endpoints.Single();
        });
        var pipeline = new JsonBodies(context => endpoint.Value.RequestDelegate!(context), rejectsRepeats: true);
        return new("json", name, Read, () => seeds.Select(Encoding.UTF8.GetBytes), typeof(BadHttpRequestException));

        void Read(byte[] input)
        {
            var context = new DefaultHttpContext { RequestServices = Services.Value, Request = { ContentType = "application/json" } };
            context.Features.Set<IRequestBodyPipeFeature>(new FakeBody(input));
            context.SetEndpoint(endpoint.Value);
            pipeline.InvokeAsync(context).GetAwaiter().GetResult();
        }
    }

    /// <summary>The cluster client is never started.</summary>
    private static ServiceProvider CreateServices()
    {
        var configuration = new ConfigurationManager { [GatewayConfiguration.ModeKey] = GatewayConfiguration.None };
        var operations = typeof(IOperations).Assembly.GetTypes().Where(type => type.IsClass && type.IsAssignableTo(typeof(IOperations)));
        var cluster = new LogLink(new MemoryEngine(), new LogLinkOptions("fuzz")).Cluster;
        return new ServiceCollection()
            .AddOptions()
            .AddSingleton<IConfiguration>(configuration)
            .AddSingleton(cluster)
            .AddSingleton(services => new OperationTable(operations.Select(type => (IOperations)ActivatorUtilities.CreateInstance(services, type)), cluster))
            .AddSingleton(new Region(ClusterOptions.Read(configuration, []), cluster, null))
            .BuildServiceProvider();
    }

    private sealed class FakeRoutes : IEndpointRouteBuilder
    {
        public IServiceProvider ServiceProvider => Services.Value;

        public ICollection<EndpointDataSource> DataSources { get; } = [];

        public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(ServiceProvider);
    }

    /// <summary>An input of odd length arrives in two buffers, as large bodies do.</summary>
    private sealed class FakeBody(byte[] input) : PipeReader, IRequestBodyPipeFeature
    {
        private ReadOnlySequence<byte> _unread = input.Length % 2 == 0 ? new(input) : Buffer.Halves(input);

        public PipeReader Reader => this;

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) => new(new ReadResult(_unread, false, true));

        public override void AdvanceTo(SequencePosition consumed) => _unread = _unread.Slice(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => AdvanceTo(consumed);

        public override bool TryRead(out ReadResult result) => throw new NotSupportedException();

        public override void CancelPendingRead() => throw new NotSupportedException();

        public override void Complete(Exception? exception = null) => throw new NotSupportedException();
    }

    private sealed class Buffer : ReadOnlySequenceSegment<byte>
    {
        public static ReadOnlySequence<byte> Halves(byte[] input)
        {
            var last = new Buffer { Memory = input.AsMemory(input.Length / 2), RunningIndex = input.Length / 2 };
            return new(new Buffer { Memory = input.AsMemory(0, input.Length / 2), Next = last }, 0, last, last.Memory.Length);
        }
    }
}
