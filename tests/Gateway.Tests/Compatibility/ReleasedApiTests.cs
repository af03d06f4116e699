using System.IO.Compression;
using Quorate.Gateway.Tests.Api.OpenApi;
using Quorate.Node.Tests.Golden;

namespace Quorate.Gateway.Tests.Compatibility;

/// <summary>docs/openapi.json is replaced with every change of the API. The documents of the releases are never replaced.</summary>
public sealed class ReleasedApiTests
{
    private const string Document = "openapi.json.gz";

    public static TheoryData<string> Releases =>
        [.. GoldenData.Versions.Where(release => File.Exists(GoldenData.PathOf(release, Document)))];

    [Theory]
    [MemberData(nameof(Releases))]
    public void Document_BreaksNoClientOfTheRelease(string release)
    {
        using var released = new StreamReader(
            new GZipStream(File.OpenRead(GoldenData.PathOf(release, Document)), CompressionMode.Decompress));

        var breaking = ApiChanges.Breaking(new ApiDescription(released.ReadToEnd()), ApiDescription.Committed);

        Assert.True(breaking.Count == 0, string.Join('\n', breaking));
    }
}
