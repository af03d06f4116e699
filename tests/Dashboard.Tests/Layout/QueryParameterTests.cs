using System.Reflection;
using Microsoft.AspNetCore.Components;
using Quorate.Dashboard.Components.Layout;

namespace Quorate.Dashboard.Tests.Layout;

public class QueryParameterTests
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly PropertyInfo[] Parameters =
    [
        .. typeof(MainLayout).Assembly.GetTypes().SelectMany(type => type.GetProperties(Declared))
            .Where(property => property.IsDefined(typeof(SupplyParameterFromQueryAttribute))),
    ];

    /// <summary>
    /// The framework renders the readers of the query while it enumerates them. If such a render creates or removes
    /// another reader, the circuit ends. A page therefore passes the values to its components.
    /// </summary>
    [Fact]
    public void Query_IsReadOnlyByPages() =>
        Assert.All(Parameters, parameter => Assert.True(parameter.DeclaringType!.IsDefined(typeof(RouteAttribute))));

    /// <summary>The framework fails the page if it cannot parse a value.</summary>
    [Fact]
    public void Query_IsReadAsText() =>
        Assert.All(Parameters, parameter => Assert.Equal(typeof(string), parameter.PropertyType));
}
