using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>A number from 1 that stands in the path.</summary>
internal sealed record NumberSegment(long Value) : IBindable<NumberSegment>
{
    /// <exception cref="InvalidArgumentException">The segment is no such number; the field is the parameter's name.</exception>
    public static async ValueTask<NumberSegment?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var segment = await SegmentName.BindAsync(context, parameter);
        return new NumberSegment(WriteHeaders.ReadSequence(parameter.Name!, segment!.Value));
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(parameter.Name!, ParameterLocation.Path,
            "A positive integer.") { Required = true, Type = JsonSchemaType.Integer, Minimum = 1 };
    }
}
