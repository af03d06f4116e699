using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Options;

namespace Quorate.Dashboard.Hosting;

/// <summary>Writes the command that does the same as a button, ready to paste into a POSIX shell.</summary>
public sealed class Curl(NavigationManager navigation, IOptions<DashboardOptions> options)
{
    private static readonly JsonSerializerOptions BodyJson = new(ContractJson.Options)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    private static readonly JsonSerializerOptions SettingsJson =
        new(BodyJson) { DefaultIgnoreCondition = JsonIgnoreCondition.Never };

    private string? _region;

    /// <summary>Commands for another region; null: for the one that is shown.</summary>
    public Curl In(string? region) => new(navigation, options) { _region = region };

    /// <summary>Where the operator's browser and shell reach the gateway.</summary>
    public Uri Address(string path) =>
        Routes.At(options.Value.PublicUrl() ?? new Uri(navigation.BaseUri), ShownRegion.Keep(path, _region ?? ShownRegion.FilterOf(navigation.Uri)));

    public string Get(string path) => Write("GET", path);

    /// <summary>Adds a condition to a command, unless it is another program's or the tag is null.</summary>
    internal static string IfMatch(string command, string? tag)
    {
        if (tag is null || !command.StartsWith("curl", StringComparison.Ordinal))
        {
            return command;
        }

        return $"{command} -H {Quote($"If-Match: {tag}")}";
    }

    /// <param name="body">A request, of which is left out what it does not say; or its text.</param>
    public string Write(string method, string path, object? body = null, string? reason = null, long? ifRevision = null)
    {
        var address = Address(path);
        var command = new StringBuilder("curl").Append(TokenFor(address));
        if (method != "GET")
        {
            command.Append(" -X ").Append(method);
        }

        command.Append(' ').Append(Quote(address.AbsoluteUri));
        if (ifRevision is { } revision)
        {
            command.Append(" -H ").Append(Quote($"If-Match: {revision}"));
        }

        command.Append(Because(reason));
        if (body is not null)
        {
            // Null resets a setting, as an empty field of a form does.
            var json = body as string
                ?? JsonSerializer.Serialize(body, body is IDefinitionSettings ? SettingsJson : BodyJson);
            command.Append(" -H ").Append(Quote("Content-Type: application/json")).Append(" -d ").Append(Quote(json));
        }

        return command.ToString();
    }

    /// <summary>Sends a file.</summary>
    public string Upload(string file, string path, string? reason = null) => $"curl{TokenFor(Address(path))} -T {Quote(file)} {Quote(Address(path).AbsoluteUri)}{Because(reason)}";

    /// <summary>Starts a read replica beside the gateway.</summary>
    public string Follower() =>
        $"dotnet run --project src/Gateway -- --follow {Address("/").AbsoluteUri.TrimEnd('/')} --follower f1 --data ./follower --urls http://127.0.0.1:5090"
        + (options.Value.TokenDirectory is { } directory ? $" --Replication:TokenFile {Quote(Path.Combine(directory, "admin-token"))}" : "");

    /// <summary>On the gateway's machine its file has a token. Elsewhere the operator puts his own into the variable.</summary>
    private string TokenFor(Uri address) =>
        options.Value.TokenDirectory is not { } directory ? ""
        : IsOnThisMachine(address) ? $" -K {Quote(Path.Combine(directory, "curlrc"))}"
        : " -H \"Authorization: Bearer $QUORATE_TOKEN\"";

    /// <summary>HTTPS on loopback is usually a port that is forwarded to a container or a pod.</summary>
    private static bool IsOnThisMachine(Uri address) => address.IsLoopback && address.Scheme == Uri.UriSchemeHttp;

    private static string Because(string? reason) => string.IsNullOrWhiteSpace(reason) ? "" : $" -H {Quote($"{Headers.Reason}: {reason}")}";

    internal static string Quote(string text) => $"'{text.Replace("'", "'\\''", StringComparison.Ordinal)}'";
}
