using System.Buffers;
using System.Reflection;
using Microsoft.AspNetCore.Http.Metadata;
using Quorate.Server.Platform.Permissions;

namespace Quorate.Server.Primitives.Transactions;

/// <summary>A <see cref="BatchRequest"/> read straight from the request's pipe.</summary>
internal sealed record BatchBody(IReadOnlyList<Operation> Operations) : IBindableFromHttpContext<BatchBody>, IEndpointParameterMetadataProvider
{
    public Batch Command => new([.. Operations.Select(operation => operation.Command)]);

    /// <exception cref="BadHttpRequestException">The body is not JSON, or an operation is not valid; the field names it.</exception>
    public static async ValueTask<BatchBody?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var table = context.RequestServices.GetRequiredService<OperationTable>();
        return await JsonBody.ParseAsync(context, (in ReadOnlySequence<byte> body) =>
            new BatchBody(Parse(body, context, context.Rights(), table)));
    }

    public static void PopulateMetadata(ParameterInfo parameter, EndpointBuilder builder) =>
        builder.Metadata.Add(new AcceptsMetadata([Answer.Json], typeof(BatchRequest)));

    private static List<Operation> Parse(in ReadOnlySequence<byte> body, HttpContext context, Rights rights, OperationTable table)
    {
        var reader = new Utf8JsonReader(body);
        JsonBody.ReadObjectStart(ref reader);

        List<Operation> operations = [];
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (reader.ValueTextEquals("operations"u8))
            {
                operations = OperationBody.ReadAll(ref reader, body, "operations", context, rights, Batch.MaxCommands, Count,
                    table.Read);
            }
            else
            {
                reader.Skip();
            }
        }

        // Nothing may follow the object: one more read finds the end, or throws.
        reader.Read();
        return operations.Count > 0 ? operations : throw Count();
    }

    private static InvalidArgumentException Count() => new("operations", $"A batch must have 1 to {Batch.MaxCommands} operations.");
}
