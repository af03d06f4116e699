using System.Text;
using Quorate.Common.Hosting;
using Quorate.Node.Storage;

namespace Quorate.Cli;

/// <summary>A cluster, and who one is there.</summary>
/// <param name="TokenFile">Read at each call, in place of <paramref name="Token"/>. With neither it is QUORATE_TOKEN.</param>
internal sealed record Context(string Url, string? Token = null, string? TokenFile = null)
{
    /// <param name="variable">The environment variable with the token, if the context has none.</param>
    public QuorateClient Connect(string variable = "QUORATE_TOKEN")
    {
        var connection = QuorateConnection.Parse(Url);

        // Commands share standard error with the programs that they run, and report a lost lease or an outage themselves.
        var http = Transport.CreateHttpClient(connection);
        var file = FileFor(connection, variable);
        var token = TokenFor(file, connection, variable);
        var client = new QuorateClient(http, token).WithErrorHandler(_ => { });
        return file is null ? client : client.WithToken(_ => new(Renewed()));

        // A file that is being replaced can be missing or empty for a moment.
        string? Renewed()
        {
            token = File.Exists(file) && TokenFor(file, connection, variable) is [_, ..] current ? current : token;
            return token;
        }
    }

    /// <summary>Members that this version does not know. They are written back.</summary>
    public Dictionary<string, object?>? Other { get; set; }

    /// <summary>The file from which a command that keeps running renews its token; null if there is none.</summary>
    private string? FileFor(QuorateConnection connection, string variable)
    {
        if (File.Exists(TokenFile))
        {
            return TokenFile;
        }

        if ((Token ?? connection.Token) is not null)
        {
            return null;
        }

        var file = connection.TokenFile ?? Environment.GetEnvironmentVariable($"{variable}_FILE");
        if (string.IsNullOrEmpty(file))
        {
            return null;
        }

        return File.Exists(file) ? file : throw new ExitException(Exit.Usage, $"The token file {file} does not exist.");
    }

    private string? TokenFor(string? file, QuorateConnection connection, string variable)
    {
        var (text, source) = file is not null ? (File.ReadAllText(file), $"The token in {file}")
            : (Token ?? connection.Token) is { } given ? (given, "The token")
            : (Environment.GetEnvironmentVariable(variable), variable);
        return (text?.Trim() is var word && !word.AsSpan().ContainsAnyExceptInRange('!', '~') ? word : SecretText.Secret(text!)) switch
        {
            { } token when token.Contains('\n') => throw new ExitException(Exit.Usage, $"{source} has several lines. Comments must begin with '# '."),
            { } token when token.AsSpan().ContainsAnyExceptInRange(' ', '~') =>
                throw new ExitException(Exit.Usage, $"{source} has characters that are not printable ASCII. Copy it again, and save it as UTF-8."),
            var token => token,
        };
    }
}

/// <summary>The contexts of this user.</summary>
internal sealed record Contexts(string? Current, Dictionary<string, Context> All)
{
    private const int LockAttempts = 500;
    private const int LockPauseMs = 20;

    /// <summary>Members that this version does not know. They are written back.</summary>
    public Dictionary<string, object?>? Other { get; set; }

    public static string Home => Environment.GetEnvironmentVariable("QUORATE_HOME") ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".quorate");

    private static string FileName => Path.Combine(Home, "contexts.json");

    public static Contexts Load()
    {
        try
        {
            var text = File.Exists(FileName) ? SavedText.Read(FileName) : "";
            return string.IsNullOrWhiteSpace(text) ? new(null, []) : ContextsFormat.Parse(text);
        }
        catch (Exception error) when (error is JsonException or FormatException)
        {
            var cause = error is JsonException json ? $"Invalid JSON at {JsonText.PositionOf(json)}. {JsonText.CauseOf(json)}" : error.Message;
            throw new ExitException(Exit.Failed, $"{FileName}: {cause}");
        }
    }

    /// <summary>Loads, changes and saves the contexts under a file lock, so that concurrent commands keep each other's changes.</summary>
    public static async Task<Contexts> UpdateAsync(Func<Contexts, Contexts> change)
    {
        await using var held = await LockAsync();
        var changed = change(Load());
        await PrivateFile.WriteAsync(FileName, file => file.WriteAsync(Encoding.UTF8.GetBytes(ContextsFormat.Of(changed))).AsTask());
        return changed;
    }

    /// <param name="name">Null: the current one, or a gateway on this machine.</param>
    public Context Choose(string? name) => (name ?? Current) is not { } chosen
        ? new("http://localhost:5080")
        : All.GetValueOrDefault(chosen) ?? throw new ExitException(
            Exit.NotFound, $"There is no context '{chosen}'. List contexts with 'quorate context', or create one with 'quorate login'.");

    private static async Task<FileStream> LockAsync()
    {
        Disk.CreateDirectory(Home);
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return Disk.Lock(FileName + ".lock");
            }
            catch (IOException) when (attempt < LockAttempts && File.Exists(FileName + ".lock"))
            {
                await Task.Delay(LockPauseMs);
            }
        }
    }
}
