namespace Quorate.Server.Platform.Hosting.Settings;

/// <summary>The errors of <c>appsettings.json</c>, which the framework loads.</summary>
internal static class SettingsFile
{
    public const string Name = "appsettings.json";

    /// <summary>The framework would skip a directory, and replace the bytes that it cannot decode.</summary>
    /// <exception cref="StartupException">The file exists, but is not readable text.</exception>
    public static void RequireReadable(string path)
    {
        // A container runtime creates a directory when the file to mount does not exist.
        if (Directory.Exists(path))
        {
            throw new StartupException($"{path}: This is a directory, not a file.");
        }

        try
        {
            if (File.Exists(path))
            {
                SavedText.Read(path);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new StartupException($"{path}: {error.Message}");
        }
    }

    /// <summary>Reports only the position of a syntax error, because the parser's message can quote secrets.</summary>
    /// <param name="error">The framework's exception, which names the file.</param>
    public static StartupException Describe(InvalidDataException error)
    {
        var cause = error.GetBaseException();
        if (cause is JsonException json)
        {
            var position = $"Line {json.LineNumber + 1}, byte {json.BytePositionInLine + 1}";
            return new($"{error.Message} {position} is not valid JSON.");
        }

        return new($"{error.Message} {cause.Message}");
    }
}
