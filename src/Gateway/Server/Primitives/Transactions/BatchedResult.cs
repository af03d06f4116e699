using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>Answers a <see cref="BatchResponse"/>, with values copied as the bytes that are stored.</summary>
internal sealed class BatchedResult(IReadOnlyList<Operation> operations, IReadOnlyList<CommandResult> results, LeaseCalendar calendar) : IResult, IEndpointMetadataProvider
{
    private static readonly BatchResult Ok = new(Ok: true);

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(Answer.Produces<BatchResponse>());

    public async Task ExecuteAsync(HttpContext context)
    {
        var views = context.RequestServices.GetRequiredService<ResultViews>();
        context.Response.ContentType = Answer.Json;
        using var writer = ApiJson.WriterOn(context.Response.BodyWriter);
        writer.WriteStartObject();
        await ResultStream.WriteAsync(
            context, writer, results.Count, i => Write(writer, operations[i].Feature, results[i], views));
    }

    private void Write(Utf8JsonWriter writer, IOperations feature, CommandResult result, ResultViews views)
    {
        if (feature.ViewOf(Ok, result, calendar) is { } done)
        {
            JsonSerializer.Serialize(writer, (BatchResult)done, ApiJson.Options);
            return;
        }

        writer.WriteStartObject();
        if (!feature.TryWrite(writer, result, calendar))
        {
            WriteProblem(writer, feature.ProblemInBatch(result) ?? views.ProblemOf(result, calendar));
        }

        writer.WriteEndObject();
    }

    private static void WriteProblem(Utf8JsonWriter writer, ProblemResult problem)
    {
        writer.WriteBoolean("ok"u8, false);
        writer.WriteString("code"u8, problem.Kind.Code);
        writer.WriteString("detail"u8, problem.Detail);
        foreach (var (name, value) in problem.Extensions)
        {
            writer.WritePropertyName(name);
            JsonSerializer.Serialize(writer, value, ApiJson.Options);
        }
    }
}
