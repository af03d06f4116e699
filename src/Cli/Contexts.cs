namespace Quorate.Cli;

/// <summary>A cluster, and who one is there.</summary>
/// <param name="TokenFile">Read at each call, in place of <paramref name="Token"/>. With neither it is QUORATE_TOKEN.</param>
internal sealed record Context(string Url, string? Token = null, string? TokenFile = null)
{
    public QuorateClient Connect()
    {
        var connection = QuorateConnection.Parse(Url);
        var http = connection.CreateHttpClient();
        http.DefaultRequestHeaders.Add("Prefer", "handling=strict");
        var token = File.Exists(TokenFile) ? File.ReadAllText(TokenFile) : Token ?? connection.Token ?? Environment.GetEnvironmentVariable("QUORATE_TOKEN");
        return new(http, token?.Trim());
    }
}

/// <summary>The contexts of this user.</summary>
internal sealed record Contexts(string? Current, SortedDictionary<string, Context> All)
{
    public static string Home => Environment.GetEnvironmentVariable("QUORATE_HOME") ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".quorate");

    private static string FileName => Path.Combine(Home, "contexts.json");

    public static Contexts Load() => File.Exists(FileName) ? JsonSerializer.Deserialize<Contexts>(File.ReadAllText(FileName), ContractJson.Options)! : new(null, []);

    public Task SaveAsync() => PrivateFile.WriteAsync(FileName, file => JsonSerializer.SerializeAsync(file, this, ContractJson.Options));

    /// <param name="name">Null: the current one, or a gateway on this machine.</param>
    public Context Choose(string? name) => (name ?? Current) is not { } chosen
        ? new("http://localhost:5080")
        : All.GetValueOrDefault(chosen) ?? throw new ExitException(Exit.NotFound, $"There is no context '{chosen}'. 'quorate context' lists them, and 'quorate login' makes one.");
}
