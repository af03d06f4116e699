using Microsoft.OpenApi;
using Swashbuckle.AspNetCore.SwaggerGen;

namespace Quorate.Server.Platform.Api.OpenApi;

/// <summary>Describes once what many operations share: parameters, and the problems of a status.</summary>
internal sealed class SharedPartsFilter : IDocumentFilter
{
    public void Apply(OpenApiDocument document, DocumentFilterContext context)
    {
        var operations = document.Paths.Values.SelectMany(path => path.Operations!.Values).ToArray();
        ShareParameters(document, operations);
        ShareProblems(document, operations);
    }

    private static void ShareParameters(OpenApiDocument document, OpenApiOperation[] operations)
    {
        // Of those that have a name in common, the one that is used most.
        var shared = operations
            .SelectMany(operation => operation.Parameters ?? [])
            .GroupBy(parameter => (parameter.Name, parameter.In, parameter.Description, parameter.Required))
            .Where(same => same.Count() > 1)
            .GroupBy(same => same.Key.Name!)
            .ToDictionary(named => named.Key, named => named.MaxBy(same => same.Count())!);
        foreach (var (name, same) in shared.OrderBy(each => each.Key, StringComparer.Ordinal))
        {
            document.AddComponent(name, same.First());
        }

        foreach (var parameters in operations.Select(operation => operation.Parameters).OfType<IList<IOpenApiParameter>>())
        {
            for (var i = 0; i < parameters.Count; i++)
            {
                var parameter = parameters[i];
                if (shared.GetValueOrDefault(parameter.Name!)?.Key == (parameter.Name, parameter.In, parameter.Description, parameter.Required))
                {
                    parameters[i] = new OpenApiParameterReference(parameter.Name!, document);
                }
            }
        }
    }

    private static void ShareProblems(OpenApiDocument document, OpenApiOperation[] operations)
    {
        var shared = operations
            .SelectMany(operation => operation.Responses!.Values.OfType<ProblemResponse>())
            .GroupBy(response => response.Id)
            .Where(same => same.Count() > 1)
            .ToDictionary(same => same.Key, same => same.First());
        foreach (var (id, response) in shared.OrderBy(each => each.Key, StringComparer.Ordinal))
        {
            document.AddComponent(id, response);
        }

        foreach (var responses in operations.Select(operation => operation.Responses!))
        {
            foreach (var (status, response) in responses.ToArray())
            {
                if (response is ProblemResponse problem && shared.ContainsKey(problem.Id))
                {
                    responses[status] = new OpenApiResponseReference(problem.Id, document);
                }
            }
        }
    }
}
