using System.Buffers;
using System.Reflection;
using System.Text;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Platform.Api.Binding;

/// <summary>A key or name that stands in the path as one percent-encoded segment: 1 to 512 bytes of UTF-8, any character but NUL.</summary>
/// <remarks>Reads and deletions also accept <see cref="Names.IsReserved">reserved names</see>; other writes only those that are stored.</remarks>
internal sealed class SegmentName : IBindable<SegmentName>
{
    /// <summary>Starts the segment of a reserved name, which follows encoded twice; see <see cref="Routes.Segment"/>.</summary>
    public const string ReservedMark = "%FF";

    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789ABCDEFabcdef");

    private SegmentName(string value) => Value = value;

    public string Value { get; }

    /// <exception cref="InvalidArgumentException">The segment is not valid; the field is the parameter's name.</exception>
    public static ValueTask<SegmentName?> BindAsync(HttpContext context, ParameterInfo parameter)
    {
        var (field, method) = (parameter.Name!, context.Request.Method);
        var name = Names.RequireReference(field, Decode((string)context.Request.RouteValues[field]!, field));
        return !Names.IsReserved(name) || HttpMethods.IsGet(method) || HttpMethods.IsHead(method) || HttpMethods.IsDelete(method)
            ? new(new SegmentName(name))
            : RequireStoredAsync(context, field, name);
    }

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(parameter.Name!, ParameterLocation.Path,
            "The name or id, percent-encoded as one path segment ('/' is %2F). 1 to 512 bytes of UTF-8; must not be '.' or '..'.")
        {
            Required = true,
        };
    }

    /// <summary>Decodes a percent-encoded path segment, once.</summary>
    public static string Decode(string segment, string field)
    {
        if (segment.StartsWith(ReservedMark, StringComparison.OrdinalIgnoreCase)
            && Unescape(Unescape(segment[ReservedMark.Length..], field), field) is var reserved && Names.IsReserved(reserved))
        {
            return reserved;
        }

        return Unescape(segment, field);
    }

    private static async ValueTask<SegmentName?> RequireStoredAsync(HttpContext context, string field, string name)
    {
        var parts = ((RouteEndpoint)context.GetEndpoint()!).RoutePattern.PathSegments.Select(segment => segment.Parts[0]);
        var kind = parts.TakeWhile(part => (part as RoutePatternParameterPart)?.Name != field).OfType<RoutePatternLiteralPart>().Last().Content;
        var collection = context.Request.RouteValues["collection"] is string segment ? Decode(segment, "collection") : null;
        var cluster = context.RequestServices.GetRequiredService<ClusterClient>();
        var isStored = await cluster.ReadAsync(state => StoredNames.Contains(state, kind, name, collection), context.RequestAborted);
        return new SegmentName(isStored ? name : Names.Require(field, name));
    }

    private static string Unescape(string segment, string field)
    {
        if (!segment.Contains('%'))
        {
            return segment;
        }

        var text = segment.AsSpan();
        var bytes = new ArrayBufferWriter<byte>(segment.Length);
        while (!text.IsEmpty)
        {
            var run = text.IndexOf('%') is var percent and >= 0 ? percent : text.Length;
            Encoding.UTF8.GetBytes(text[..run], bytes);
            text = text[run..];
            if (!text.IsEmpty)
            {
                bytes.Write([DecodeByte(text, field)]);
                text = text[3..];
            }
        }

        return Names.FromUtf8(field, bytes.WrittenSpan);
    }

    private static byte DecodeByte(ReadOnlySpan<char> escape, string field)
    {
        if (escape.Length < 3 || escape[1..3].ContainsAnyExcept(HexDigits))
        {
            throw new InvalidArgumentException(field, $"'{field}' is not valid percent-encoding: '%' must be followed by two hexadecimal digits, or be written %25.");
        }

        return byte.Parse(escape[1..3], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
    }
}
