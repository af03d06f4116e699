using System.Reflection;
using Microsoft.OpenApi;
using Quorate.Server.Platform.Api.OpenApi;

namespace Quorate.Server.Replication.ReadReplicas;

/// <summary>Which follower asks.</summary>
internal sealed record FollowerQuery(string Value) : IBindable<FollowerQuery>
{
    private const string Field = "follower";

    /// <exception cref="InvalidArgumentException">It is missing or no name.</exception>
    public static ValueTask<FollowerQuery?> BindAsync(HttpContext context, ParameterInfo parameter) =>
        ValueTask.FromResult<FollowerQuery?>(new FollowerQuery(Names.RequireReference(Field, context.Request.Query[Field])));

    public static IEnumerable<ParameterDoc> Describe(ParameterInfo parameter)
    {
        yield return new ParameterDoc(Field, ParameterLocation.Query, "The id of the calling read replica, which must be registered.") { Required = true };
    }
}
