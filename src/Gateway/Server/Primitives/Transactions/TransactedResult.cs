using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>Writes a <see cref="TransactionResponse"/>. Only one of its values is parsed at a time.</summary>
internal sealed class TransactedResult(TransactionBody body, CommandResult.TransactionDone done, LeaseCalendar calendar)
    : IResult, IEndpointMetadataProvider
{
    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) =>
        builder.Metadata.Add(Answer.Produces<TransactionResponse>());

    public async Task ExecuteAsync(HttpContext context)
    {
        var operations = done.Succeeded ? body.Then : body.Else;
        context.Response.ContentType = Answer.Json;
        using var writer = ApiJson.WriterOn(context.Response.BodyWriter);
        writer.WriteStartObject();
        writer.WriteBoolean("succeeded"u8, done.Succeeded);
        writer.WriteNumber("revision"u8, done.Index);
        await ResultStream.WriteAsync(
            context, writer, done.Results.Count, i => Write(writer, operations[i], done.Results[i]));
    }

    private void Write(Utf8JsonWriter writer, Operation operation, CommandResult result)
    {
        var view = operation.Feature.ViewOf(new TransactionResult(operation.Op, operation.Key), result, calendar);
        JsonSerializer.Serialize(writer, (TransactionResult)view!, ApiJson.Options);
    }
}
