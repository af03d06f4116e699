using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Describes each group of operations.</summary>
internal sealed class TagFilter : IDocumentFilter
{
    public void Apply(OpenApiDocument document, DocumentFilterContext context)
    {
        var described = context.ApiDescriptions.SelectMany(api => api.ActionDescriptor.EndpointMetadata.OfType<TagDescription>()).ToList();
        foreach (var tag in document.Tags ?? Enumerable.Empty<OpenApiTag>())
        {
            tag.Description = described.Find(each => each.Name == tag.Name)?.Text;
        }
    }
}
